using System.Buffers.Binary;
using Compat.Wire;

namespace Compat.Platform.Network;

/// <summary>The result of a receive.</summary>
public enum ReceiveStatus
{
    /// <summary>Bytes arrived.</summary>
    Received,

    /// <summary>The client has finished sending.</summary>
    Ended,

    /// <summary>The stream failed.</summary>
    Failed,
}

/// <summary>
/// Splits a byte stream into frames: a four-byte big-endian length, then that many bytes. An idle connection holds only the length bytes
/// and no buffer. Small frames share one read, and a large frame is received directly into its own contiguous buffer. The declared size is
/// not trusted: the buffer starts at the largest size that this connection has delivered, and doubles as it fills. A large frame also
/// reserves its size in the <see cref="RequestMemory"/>, and gets only a small buffer until then.
/// </summary>
/// <param name="channel">The channel.</param>
/// <param name="memory">The limit that large frames count against; null for none.</param>
/// <param name="provenLimitBytes">The maximum size of a frame's first buffer, regardless of earlier frames.</param>
public sealed class FrameReader(IByteChannel channel, RequestMemory? memory = null, int provenLimitBytes = FrameReader.ProvenLimitBytes)
{
    /// <summary>Frames up to this size share a buffer of this size.</summary>
    public const int SharedReadBytes = 8 * 1024;

    /// <summary>The first buffer of a large frame on a connection that has not sent one before.</summary>
    internal const int UnprovenBytes = SharedReadBytes;

    /// <summary>The largest first buffer for a client's requests.</summary>
    internal const int ProvenLimitBytes = 2 * 1024 * 1024;

    private const int LengthBytes = 4;
    private const int NoFrame = -1;

    private readonly byte[] _length = new byte[LengthBytes];
    private int _lengthFilled;
    private FrameBuffer? _buffer;
    private int _start;
    private int _end;
    private int _frameBytes = NoFrame;
    private int _provenBytes = UnprovenBytes;
    private RequestMemory? _takenFrom;
    private int _takenBytes;
    private long _takenAt;
    private RequestMemory.Wait? _wait;
    private volatile bool _isAborted;

    /// <summary>Whether a frame reserved memory before the given time and is still incomplete.</summary>
    public bool HoldsMemorySince(long timestamp) =>
        Volatile.Read(ref _takenBytes) > 0 && Volatile.Read(ref _takenAt) < timestamp && Volatile.Read(ref _end) - Volatile.Read(ref _start) < _frameBytes;

    /// <summary>Whether the next frame's length is still incomplete, as of the last <see cref="TryPeek"/>.</summary>
    public bool IsBetweenFrames => _frameBytes == NoFrame;

    /// <summary>The size that the client declared, when <see cref="TryRead"/> has refused it; otherwise null.</summary>
    public int? RefusedBytes { get; private set; }

    /// <summary>
    /// Takes the next complete frame. False if more bytes are needed, or if the declared size is outside
    /// 1..<paramref name="maxFrameBytes"/>, which sets <see cref="RefusedBytes"/>.
    /// </summary>
    public bool TryRead(int maxFrameBytes, out Frame frame)
    {
        frame = default;
        if (!TryPeek(maxFrameBytes, out _))
        {
            return false;
        }

        _buffer!.AddReference();
        frame = new Frame(_buffer, _buffer.Array.AsMemory(_start, _frameBytes));
        _provenBytes = Math.Clamp(_frameBytes, _provenBytes, provenLimitBytes);
        if (_takenBytes > 0)
        {
            // A large frame is alone in its buffer, so its reservation is released with the buffer.
            _buffer.ReturnsTo(_takenFrom!, _takenBytes);
            _takenBytes = 0;
        }

        _start += _frameBytes;
        _frameBytes = NoFrame;
        _lengthFilled = 0;
        return true;
    }

    /// <summary>Waits for the next frame. Null when the stream ends or the declared size is refused (<see cref="RefusedBytes"/>).</summary>
    public async ValueTask<Frame?> ReadAsync(int maxFrameBytes)
    {
        Frame frame;
        while (!TryRead(maxFrameBytes, out frame))
        {
            if (RefusedBytes is not null || await ReceiveAsync() != ReceiveStatus.Received)
            {
                return null;
            }
        }

        return frame;
    }

    /// <summary>Returns the next complete frame without consuming it.</summary>
    public bool TryPeek(int maxFrameBytes, out ReadOnlySpan<byte> frame)
    {
        bool isComplete = (_frameBytes != NoFrame || TryReadLength(maxFrameBytes)) && _end - _start >= _frameBytes;
        frame = isComplete ? _buffer!.Array.AsSpan(_start, _frameBytes) : default;
        return isComplete;
    }

    /// <summary>Receives once: the length if it is missing, otherwise as much as fits into the buffer.</summary>
    public async ValueTask<ReceiveStatus> ReceiveAsync()
    {
        int received;
        if (_frameBytes == NoFrame)
        {
            ReleaseBuffer();
            received = await channel.ReceiveAsync(_length.AsMemory(_lengthFilled));
            _lengthFilled += Math.Max(received, 0);
        }
        else if (!MayGrow() && !await TakeMemoryAsync())
        {
            return ReceiveStatus.Failed;
        }
        else
        {
            Memory<byte> room = GetFreeSpace();
            received = await (room.Length <= _frameBytes - (_end - _start) ? channel.ReceiveAnnouncedAsync(room) : channel.ReceiveAsync(room));
            _end += Math.Max(received, 0);
        }

        return received > 0 ? ReceiveStatus.Received : received == 0 ? ReceiveStatus.Ended : ReceiveStatus.Failed;
    }

    /// <summary>Cancels the current and all future waits for memory. Aborting the channel ends the other waits.</summary>
    public void Abort()
    {
        _isAborted = true;
        Volatile.Read(ref _wait)?.TrySetResult(false);
    }

    /// <summary>Releases the buffer if all its frames were consumed. Call it before a long wait.</summary>
    public void ReleaseEmptyBuffer()
    {
        if (_frameBytes == NoFrame && _start == _end)
        {
            ReleaseBuffer();
        }
    }

    /// <summary>Releases the buffer and the reserved memory.</summary>
    public void ReleaseBuffer()
    {
        if (_takenBytes > 0)
        {
            _takenFrom!.Return(_takenBytes);
            _takenBytes = 0;
        }

        _buffer?.Release();
        _buffer = null;
        _start = _end = 0;
    }

    private bool TryReadLength(int maxFrameBytes)
    {
        int taken = Math.Min(LengthBytes - _lengthFilled, _end - _start);
        if (taken > 0)
        {
            _buffer!.Array.AsSpan(_start, taken).CopyTo(_length.AsSpan(_lengthFilled));
            _start += taken;
            _lengthFilled += taken;
        }

        if (_lengthFilled < LengthBytes || RefusedBytes is not null)
        {
            return false;
        }

        int declared = BinaryPrimitives.ReadInt32BigEndian(_length);
        if (declared < 1 || declared > maxFrameBytes)
        {
            RefusedBytes = declared;
            return false;
        }

        _frameBytes = declared;
        return true;
    }

    /// <summary>Whether the current frame has the memory for the next receive, or can reserve it without waiting.</summary>
    private bool MayGrow()
    {
        if (memory is null || _takenBytes > 0 || _frameBytes <= SharedReadBytes)
        {
            return true;
        }

        // A frame that is no larger than an earlier one reserves at once. For a larger frame, or when memory is short, the first piece must arrive first.
        if (_frameBytes <= _provenBytes && memory.TryTake(_frameBytes))
        {
            NoteTaken(memory);
            return true;
        }

        return _end - _start < UnprovenBytes;
    }

    private async ValueTask<bool> TakeMemoryAsync()
    {
        bool isProduce = BinaryPrimitives.ReadInt16BigEndian(_buffer!.Array.AsSpan(_start)) == (short)ApiKey.Produce;
        if (!isProduce && memory!.TryTake(_frameBytes))
        {
            NoteTaken(memory);
            return true;
        }

        RequestMemory source = isProduce ? memory! : memory!.WithoutRecords;
        RequestMemory.Wait wait = source.Take(_frameBytes);
        Volatile.Write(ref _wait, wait);
        if (_isAborted)
        {
            wait.TrySetResult(false);
        }

        bool isTaken = await wait.Task;
        _wait = null;
        if (isTaken)
        {
            NoteTaken(source);
        }

        return isTaken;
    }

    private void NoteTaken(RequestMemory source)
    {
        _takenFrom = source;
        _takenAt = source.Timestamp;
        Volatile.Write(ref _takenBytes, _frameBytes);
    }

    /// <summary>Returns free space for the current frame, and rents or grows the buffer if necessary.</summary>
    private Memory<byte> GetFreeSpace()
    {
        // Until it has reserved memory, a large frame uses a buffer of the shared size.
        bool isShared = _frameBytes <= SharedReadBytes;
        bool isSmall = isShared || (memory is not null && _takenBytes == 0);
        if (_buffer is null)
        {
            _buffer = FrameBuffer.Rent(isSmall ? SharedReadBytes : Math.Min(_frameBytes, _provenBytes));
        }
        else if (_end == _buffer.Capacity || (isShared ? _start + _frameBytes > _buffer.Capacity : _start > 0))
        {
            Move(isSmall ? SharedReadBytes : GrownBytes(_end - _start));
        }

        // A receive never reads past the end of a large frame, so that the next frame starts in its own buffer.
        int limit = isShared ? _buffer.Capacity : Math.Min(_buffer.Capacity, _start + _frameBytes);
        return _buffer.Array.AsMemory(_end, limit - _end);
    }

    private int GrownBytes(int arrived) =>
        (int)Math.Min(_frameBytes, Math.Max(2L * arrived, _provenBytes));

    private void Move(int capacity)
    {
        FrameBuffer larger = FrameBuffer.Rent(Math.Max(capacity, _end - _start));
        _buffer!.Array.AsSpan(_start, _end - _start).CopyTo(larger.Array);
        _buffer.Release();
        _buffer = larger;
        _end -= _start;
        _start = 0;
    }
}
