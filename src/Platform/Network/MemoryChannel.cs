using System.Buffers;
using System.IO.Pipelines;
using System.Net;

namespace Compat.Platform.Network;

/// <summary>
/// A connection without sockets: two channels, each the other's peer. For tests, and for clients in the same process.
/// </summary>
public sealed class MemoryChannel : IByteChannel
{
    /// <summary>The number of unreceived bytes at which sends start to wait, as on a socket.</summary>
    internal const int WindowBytes = 64 * 1024;

    private readonly PipeReader _incoming;
    private readonly PipeWriter _outgoing;
    private Task<FlushResult> _flushing = Task.FromResult<FlushResult>(default);
    private int _isAborted;

    private MemoryChannel(PipeReader incoming, PipeWriter outgoing, IPEndPoint local, IPEndPoint remote)
    {
        _incoming = incoming;
        _outgoing = outgoing;
        LocalEndPoint = local;
        RemoteEndPoint = remote;
    }

    /// <inheritdoc/>
    public IPEndPoint LocalEndPoint { get; }

    /// <inheritdoc/>
    public IPEndPoint RemoteEndPoint { get; }

    /// <summary>Two connected channels: the client's and the server's.</summary>
    public static (MemoryChannel Client, MemoryChannel Server) CreatePair(IPEndPoint client, IPEndPoint server)
    {
        var options = new PipeOptions(
            readerScheduler: PipeScheduler.ThreadPool,
            writerScheduler: PipeScheduler.ThreadPool,
            pauseWriterThreshold: WindowBytes,
            resumeWriterThreshold: WindowBytes / 2,
            useSynchronizationContext: false);
        var requests = new Pipe(options);
        var answers = new Pipe(options);
        return (
            new MemoryChannel(answers.Reader, requests.Writer, client, server),
            new MemoryChannel(requests.Reader, answers.Writer, server, client));
    }

    /// <inheritdoc/>
    public bool TryOpen() => true;

    /// <inheritdoc/>
    public async ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        // The pipe cancels only one read.
        if (Volatile.Read(ref _isAborted) != 0)
        {
            return IByteChannel.Failed;
        }

        try
        {
            ReadResult result = await _incoming.ReadAsync();
            if (result.IsCanceled)
            {
                return IByteChannel.Failed;
            }

            int count = (int)Math.Min(buffer.Length, result.Buffer.Length);
            result.Buffer.Slice(0, count).CopyTo(buffer.Span);
            _incoming.AdvanceTo(result.Buffer.GetPosition(count));
            return count;
        }
        catch (InvalidOperationException)
        {
            return IByteChannel.Failed;
        }
    }

    /// <inheritdoc/>
    public int TrySend(ReadOnlySpan<byte> bytes)
    {
        if (!_flushing.IsCompleted)
        {
            return 0;
        }

        // Accepts up to one window, regardless of the pipe's free space.
        int taken = Math.Min(bytes.Length, WindowBytes);
        byte[] copy = ArrayPool<byte>.Shared.Rent(taken);
        try
        {
            // The pipe copies this array under its lock, before the call returns. Writing directly into the pipe's memory is unsafe,
            // because a concurrent abort returns that memory to the pool.
            bytes[..taken].CopyTo(copy);
            _flushing = _outgoing.WriteAsync(copy.AsMemory(0, taken)).AsTask();
            return _flushing is { IsCompleted: true, Result.IsCompleted: true } ? IByteChannel.Failed : taken;
        }
        catch (InvalidOperationException)
        {
            return IByteChannel.Failed;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(copy);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments)
    {
        try
        {
            await _flushing;
            foreach (ReadOnlyMemory<byte> segment in segments)
            {
                FlushResult result = await _outgoing.WriteAsync(segment);
                if (result.IsCompleted || result.IsCanceled)
                {
                    return false;
                }
            }

            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Signals the end of the stream to the peer. Receiving continues.</summary>
    public void FinishSending() => _outgoing.Complete();

    /// <inheritdoc/>
    public void Abort()
    {
        if (Interlocked.Exchange(ref _isAborted, 1) == 0)
        {
            // The pipe cancels only one flush. In the other order, the woken sender could start another and wait for it forever.
            _outgoing.Complete();
            _outgoing.CancelPendingFlush();
            _incoming.CancelPendingRead();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Abort();
        _incoming.Complete();
    }
}
