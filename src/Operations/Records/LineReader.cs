namespace Compat.Operations.Records;

/// <summary>Splits a stream into lines at LF, CR LF or CR, without decoding or copying them. The last line needs no end.</summary>
/// <param name="input">The stream.</param>
/// <param name="maxLineBytes">Longer lines are only counted, so that memory stays bounded.</param>
/// <param name="onLine">Receives each line, which is valid only during the call. It may block.</param>
/// <param name="onTooLong">Receives the length of a line above the limit.</param>
public sealed class LineReader(Stream input, int maxLineBytes, Action<ReadOnlyMemory<byte>> onLine, Action<long> onTooLong)
{
    private const int ChunkBytes = 256 * 1024;

    private readonly Lock _splitting = new();
    private byte[] _buffer = new byte[ChunkBytes];
    private int _pending;
    private long _dropped;
    private bool _endedWithReturn;

    /// <summary>Reads until the end of the stream. After a cancellation, it first passes on the lines that were already read.</summary>
    public async Task ReadAsync(CancellationToken cancellation)
    {
        // A read from a console or pipe blocks and cannot be cancelled, so it gets a thread that may be left behind.
        Task reading = RunOnThread(() => Read(cancellation));
        try
        {
            await reading.WaitAsync(cancellation);
        }
        catch (OperationCanceledException)
        {
            await RunOnThread(() => _splitting.EnterScope().Dispose());
            throw;
        }
    }

    /// <summary>Runs blocking work on a thread of its own.</summary>
    public static Task RunOnThread(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Read(CancellationToken cancellation)
    {
        for (int count = -1; count != 0;)
        {
            count = input.Read(_buffer, _pending, _buffer.Length - _pending);
            lock (_splitting)
            {
                cancellation.ThrowIfCancellationRequested();
                if (count > 0)
                {
                    Split(_pending + count);
                }
                else if (_pending + _dropped > 0)
                {
                    Emit(0, _pending);
                }
            }
        }
    }

    private void Split(int end)
    {
        int start = 0;
        int scanned = _pending;
        while (_buffer.AsSpan(scanned..end).IndexOfAny((byte)'\n', (byte)'\r') is >= 0 and var found)
        {
            int lineEnd = scanned + found;
            if (!(_endedWithReturn && lineEnd == start && _dropped == 0 && _buffer[lineEnd] == '\n'))
            {
                Emit(start, lineEnd - start);
            }

            _endedWithReturn = _buffer[lineEnd] == '\r';
            start = lineEnd + 1;
            scanned = start;
        }

        _pending = end - start;
        if (_pending > maxLineBytes)
        {
            _dropped += _pending;
            _pending = 0;
        }
        else if (start > 0)
        {
            _buffer.AsSpan(start, _pending).CopyTo(_buffer);
        }
        else if (_pending == _buffer.Length)
        {
            Array.Resize(ref _buffer, (int)Math.Min(2L * _pending, Array.MaxLength));
        }
    }

    private void Emit(int start, int length)
    {
        long total = _dropped + length;
        _dropped = 0;
        if (total > maxLineBytes)
        {
            onTooLong(total);
        }
        else
        {
            onLine(_buffer.AsMemory(start, length));
        }
    }
}
