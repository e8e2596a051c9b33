using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net;
using Compat.Brokers.Transport;
using Compat.Platform.Network;

namespace Compat.Brokers.Http;

/// <summary>An accepted channel as a pair of pipes. A pending read of a pipe can be cancelled, which an HTTP server needs for its timeouts.</summary>
public sealed class HttpConnection : IDuplexPipe
{
    // Readers continue on the writer's thread, which saves two thread switches for each request.
    private readonly Pipe _requests = new(new PipeOptions(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false));
    private readonly Pipe _responses;
    private readonly SendScheduler _sends = new();
    private readonly CancellationTokenSource _aborted = new();
    private readonly CancellationTokenSource _closed = new();
    private readonly IByteChannel _channel;
    private volatile bool _isBusy;

    internal HttpConnection(IByteChannel channel)
    {
        _channel = channel;
        _responses = new Pipe(new PipeOptions(readerScheduler: _sends, useSynchronizationContext: false));
    }

    /// <summary>A connection that a Kafka listener passes on, with the four bytes that it has read.</summary>
    internal HttpConnection(IByteChannel channel, ConnectionInfo listener, int firstBytes)
        : this(channel)
    {
        Listener = listener;
        IsTls = listener.Protocol is SecurityProtocol.Ssl or SecurityProtocol.SaslSsl;
        BinaryPrimitives.WriteInt32BigEndian(_requests.Writer.GetSpan(sizeof(int)), firstBytes);
        _requests.Writer.Advance(sizeof(int));
    }

    /// <summary>The Kafka listener that accepted it; null on a port for HTTP.</summary>
    public ConnectionInfo? Listener { get; }

    /// <inheritdoc/>
    public PipeReader Input => _requests.Reader;

    /// <inheritdoc/>
    public PipeWriter Output => _responses.Writer;

    /// <summary>The client's address.</summary>
    public IPEndPoint RemoteEndPoint => _channel.RemoteEndPoint;

    /// <summary>Whether the listener encrypts the connection. The pipes carry plain text either way.</summary>
    public bool IsTls { get; internal init; }

    /// <summary>The user of the client's certificate; anonymous without one.</summary>
    public Principal Principal { get; private set; } = Principal.Anonymous;

    /// <summary>Completes when the client has stopped sending.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>Cancelled when the connection fails or is aborted. A client that only closes its sending side still gets its responses.</summary>
    public CancellationToken Aborted => _aborted.Token;

    /// <summary>Also cancelled when the client only stops sending. A client that has disconnected looks the same until data is sent to it.</summary>
    public CancellationToken Closed => _closed.Token;

    /// <summary>Set by the server while it answers a request. A busy connection is not closed to admit a new one.</summary>
    public bool IsBusy
    {
        get => _isBusy;
        set => _isBusy = value;
    }

    /// <summary>Closes the connection at once. Safe to call from any thread, any number of times.</summary>
    public void Abort()
    {
        _channel.Abort();
        _ = _aborted.CancelAsync();
        _ = _closed.CancelAsync();
    }

    /// <summary>Waits for the first request, passes the connection to the server, and sends the remaining output.</summary>
    /// <param name="serve">Serves the connection.</param>
    /// <param name="timeout">The limit for the time before and after <paramref name="serve"/>, where the server's own timeouts do not apply.</param>
    /// <param name="time">The clock.</param>
    internal async Task RunAsync(Func<HttpConnection, Task> serve, TimeSpan timeout, TimeProvider time)
    {
        using ITimer deadline = time.CreateTimer(_ => Abort(), null, timeout, Timeout.InfiniteTimeSpan);
        if ((Listener?.Principal ?? await _channel.AuthenticateAsync()) is not { } principal)
        {
            return;
        }

        Principal = principal;
        Ended = ReceiveAsync();
        Task sending = SendAsync();
        try
        {
            // A probe that only checks whether the port is open does not start the server.
            ReadResult first = await Input.ReadAsync();
            bool hasRequest = !first.Buffer.IsEmpty;
            Input.AdvanceTo(first.Buffer.Start);
            deadline.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            await (hasRequest ? serve(this) : Task.CompletedTask);
        }
        finally
        {
            deadline.Change(timeout, Timeout.InfiniteTimeSpan);
            await Input.CompleteAsync();
            await Output.CompleteAsync();
            await sending;
            Abort();
            await Ended;
        }
    }

    private async Task ReceiveAsync()
    {
        PipeWriter writer = _requests.Writer;
        int received;
        do
        {
            received = await _channel.ReceiveAsync(writer.GetMemory());
            writer.Advance(Math.Max(received, 0));
        }
        while (received > 0 && !(await PassToServerAsync()).IsCompleted);

        if (received == IByteChannel.Failed)
        {
            Abort();
        }

        _ = _closed.CancelAsync();
        await writer.CompleteAsync();
    }

    private ValueTask<FlushResult> PassToServerAsync()
    {
        _sends.Hold();
        try
        {
            return _requests.Writer.FlushAsync();
        }
        finally
        {
            _sends.Release();
        }
    }

    private async Task SendAsync()
    {
        PipeReader reader = _responses.Reader;
        for (bool isOpen = true; isOpen;)
        {
            ReadResult result = await reader.ReadAsync();
            isOpen = !result.IsCompleted;
            if (!result.Buffer.IsEmpty && !await _channel.SendAsync([.. result.Buffer]))
            {
                Abort();
                break;
            }

            reader.AdvanceTo(result.Buffer.End);
        }

        await reader.CompleteAsync();
    }
}
