using System.Runtime.CompilerServices;
using Compat.Platform.Network;

namespace Compat.Security.Tls;

/// <summary>
/// Adapts a channel to the stream that <see cref="System.Net.Security.SslStream"/> needs. Its synchronous writes are only buffered here, so
/// they never block, and <see cref="TlsChannel"/> sends the bytes. An idle connection holds no buffer. For a large request, many TLS
/// records are read ahead into a buffer that is held only while a thread decrypts it, never while waiting for a slow client. A read that
/// waits for bytes does not count as a user of TLS meanwhile.
/// </summary>
internal sealed class ChannelStream(IByteChannel channel, TlsUse use) : Stream
{
    private const int SmallestBuffer = 20 * 1024;

    /// <summary>The maximum read-ahead of encrypted bytes.</summary>
    internal const int AheadBytes = 128 * 1024;

    /// <summary>The margin for a partly received TLS record, whose bytes still count as announced. TLS 1.2 allows 18 KiB and a header.</summary>
    private const int RecordBytes = 20 * 1024;

    /// <summary>A smaller read-ahead is not worth a buffer.</summary>
    private const int MinAheadBytes = 16 * 1024;

    // Enough for the header of a record.
    private readonly byte[] _first = new byte[5];
    private readonly Lock _lock = new();
    private int _firstStart;
    private int _firstEnd;
    private byte[]? _ahead;
    private int _aheadStart;
    private int _aheadEnd;
    private bool _hasEnded;
    private bool _isDrained = true;
    private bool _isHandshakeOver;
    private volatile bool _isSending;
    private byte[]? _held;
    private int _heldStart;
    private int _heldEnd;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>The number of plaintext bytes that the client has announced and that are still outstanding.</summary>
    public int AnnouncedBytes { get; set; }

    /// <summary>Called before each part of the handshake is sent.</summary>
    public Action? SendingHandshake { get; set; }

    /// <summary>Whether read-ahead bytes are waiting to be decrypted.</summary>
    public bool HasAhead => _ahead is not null;

    /// <summary>Whether no output is buffered or being sent. Output moves in that order, so the checks do too.</summary>
    public bool IsQuiet => HeldBytes == 0 && !_isSending;

    /// <summary>How many encrypted bytes wait to be sent.</summary>
    public int HeldBytes
    {
        get
        {
            lock (_lock)
            {
                return _heldEnd - _heldStart;
            }
        }
    }

    /// <summary>Whether the handshake offers HTTP as its application protocol (ALPN), which no Kafka client does. Only used in an error message.</summary>
    public bool OffersHttp { get; private set; }

    /// <summary>The client's first byte, which is not consumed; null if the client disconnects without one.</summary>
    public async ValueTask<byte?> PeekAsync()
    {
        await WaitAsync();
        return _firstEnd > _firstStart ? _first[_firstStart] : null;
    }

    /// <summary>From now on, only <see cref="SendHeldAsync"/> and <see cref="TrySendHeld"/> send bytes.</summary>
    public void EndHandshake() => _isHandshakeOver = true;

    /// <summary>Sends the buffered output without waiting. True if nothing is left.</summary>
    /// <exception cref="IOException">The channel has failed.</exception>
    public bool TrySendHeld()
    {
        lock (_lock)
        {
            while (_held is not null)
            {
                int sent = channel.TrySend(_held.AsSpan(_heldStart, _heldEnd - _heldStart));
                if (sent < 0)
                {
                    throw new IOException("the connection has failed");
                }

                if (sent == 0)
                {
                    return false;
                }

                _heldStart += sent;
                ReleaseIfSent();
            }

            return true;
        }
    }

    /// <summary>Sends the buffered output. False if the channel has failed.</summary>
    public async ValueTask<bool> SendHeldAsync()
    {
        byte[]? held;
        int start;
        int end;
        lock (_lock)
        {
            (held, start, end) = (_held, _heldStart, _heldEnd);
            _isSending = held is not null;
            _held = null;
            _heldStart = _heldEnd = 0;
        }

        if (held is null)
        {
            return true;
        }

        try
        {
            return await channel.SendAsync([held.AsMemory(start, end - start)]);
        }
        finally
        {
            _isSending = false;
            LastUsedPool.Shared.Return(held);
        }
    }

    /// <summary>Discards unsent output and undecrypted input. Called when no operation is in progress.</summary>
    public void Drop()
    {
        ReleaseAhead();
        lock (_lock)
        {
            _heldStart = _heldEnd;
            ReleaseIfSent();
        }
    }

    /// <summary>A zero-byte read waits until data is available, so that the caller needs no buffer while it waits.</summary>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty)
        {
            return WaitAsync();
        }

        int first = Math.Min(_firstEnd - _firstStart, buffer.Length);
        if (first > 0)
        {
            _first.AsSpan(_firstStart, first).CopyTo(buffer.Span);
            _firstStart += first;
            return new ValueTask<int>(first);
        }

        return TryReceiveAhead() ? new ValueTask<int>(TakeAhead(buffer.Span)) : _hasEnded ? new ValueTask<int>(0) : ReceiveAsync(buffer);
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_isHandshakeOver)
        {
            Write(buffer.Span);
            return;
        }

        SendingHandshake?.Invoke();
        if (!await channel.SendAsync([buffer.ToArray()]))
        {
            throw new IOException("the connection has failed");
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        lock (_lock)
        {
            int needed = _heldEnd + buffer.Length;
            if (_held is null || needed > _held.Length)
            {
                byte[] larger = LastUsedPool.Shared.Rent(Math.Max(needed, SmallestBuffer));
                if (_held is not null)
                {
                    _held.AsSpan(0, _heldEnd).CopyTo(larger);
                    LastUsedPool.Shared.Return(_held);
                }

                _held = larger;
            }

            buffer.CopyTo(_held.AsSpan(_heldEnd));
            _heldEnd += buffer.Length;
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException("A connection is only read without blocking.");

    public override void Flush()
    {
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        int received = await ReceiveFromChannelAsync(buffer);
        _isDrained = received < buffer.Length;
        return received >= 0 ? received : throw new IOException("the connection has failed");
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReceiveFromChannelAsync(Memory<byte> buffer)
    {
        if (!_isHandshakeOver)
        {
            int received = await channel.ReceiveAsync(buffer);
            OffersHttp |= received > 0 && buffer.Span[..received].IndexOf("\bhttp/1.1"u8) >= 0;
            return received;
        }

        use.Leave();
        try
        {
            return await channel.ReceiveAsync(buffer);
        }
        finally
        {
            use.Enter();
        }
    }

    // A receive that filled its buffer has probably left more data, so no wait is needed.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> WaitAsync()
    {
        if (_firstStart == _firstEnd && !TryReceiveAhead() && _isDrained && !_hasEnded)
        {
            _firstStart = _firstEnd = 0;
            int received = await ReceiveFromChannelAsync(_first);
            _firstEnd = Math.Max(received, 0);
            _hasEnded = received <= 0;
        }

        return 0;
    }

    /// <summary>
    /// Reads ahead and returns whether bytes are buffered. It reads only as much as is sure to be decrypted before the next wait, so that a
    /// stalled client holds no buffer.
    /// </summary>
    private bool TryReceiveAhead()
    {
        int most = Math.Min(AnnouncedBytes - RecordBytes, AheadBytes);
        if (_ahead is null && most >= MinAheadBytes)
        {
            byte[] ahead = LastUsedPool.Shared.Rent(AheadBytes);
            int received = channel.TryReceiveAnnounced(ahead.AsSpan(0, most));
            if (received > 0)
            {
                (_ahead, _aheadStart, _aheadEnd) = (ahead, 0, received);
                _isDrained = received < most;
            }
            else
            {
                LastUsedPool.Shared.Return(ahead);
            }
        }

        return _ahead is not null;
    }

    private int TakeAhead(Span<byte> buffer)
    {
        int taken = Math.Min(buffer.Length, _aheadEnd - _aheadStart);
        _ahead.AsSpan(_aheadStart, taken).CopyTo(buffer);
        _aheadStart += taken;
        if (_aheadStart == _aheadEnd)
        {
            ReleaseAhead();
        }

        return taken;
    }

    private void ReleaseAhead()
    {
        if (_ahead is not null)
        {
            LastUsedPool.Shared.Return(_ahead);
            _ahead = null;
        }
    }

    private void ReleaseIfSent()
    {
        if (_held is not null && _heldStart == _heldEnd)
        {
            LastUsedPool.Shared.Return(_held);
            _held = null;
            _heldStart = _heldEnd = 0;
        }
    }
}
