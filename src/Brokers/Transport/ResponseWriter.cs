using System.Buffers;
using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Brokers.Transport;

/// <summary>
/// The outgoing side of a connection. Responses are encoded directly into pooled segments and sent together. Records stay in
/// their files until they are sent (<see cref="ResponseQueue"/>). The writer holds no memory between sends. Segments never move, so
/// a length written earlier can be patched until the send.
/// </summary>
internal sealed class ResponseWriter(IByteChannel channel) : IBufferWriter<byte>, IRecordsOutput
{
    /// <summary>The minimum segment size. A typical burst of small responses fits into one segment.</summary>
    internal const int SegmentBytes = 8 * 1024;

    private readonly ResponseQueue _answers = new();
    private readonly List<byte[]> _rented = [];
    private readonly List<IDisposable> _resources = [];
    private byte[]? _segment;
    private int _segmentStart;
    private int _segmentEnd;

    /// <summary>Bytes that were written and not sent, those of records included.</summary>
    public long UnsentBytes => _answers.Bytes + (_segmentEnd - _segmentStart);

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        EnsureCapacity(sizeHint);
        return _segment.AsMemory(_segmentEnd);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        EnsureCapacity(sizeHint);
        return _segment.AsSpan(_segmentEnd);
    }

    /// <inheritdoc/>
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        if (_segment is null || count > _segment.Length - _segmentEnd)
        {
            throw new InvalidOperationException("Cannot advance past the end of the segment.");
        }

        _segmentEnd += count;
    }

    /// <inheritdoc/>
    public void Append(IRecordsSource records)
    {
        CloseSegment();
        _answers.Add(records);
    }

    /// <summary>Keeps a resource, such as open files, until the responses written so far are sent or dropped.</summary>
    public void KeepUntilSent(IDisposable resource) => _resources.Add(resource);

    /// <summary>
    /// Sends the written bytes. For a slow client it sends only a part, and <see cref="UnsentBytes"/> has the rest. Returns false
    /// and drops the bytes if the channel has failed.
    /// </summary>
    public async ValueTask<bool> SendAsync()
    {
        CloseSegment();
        bool isSent = false;
        try
        {
            isSent = await _answers.SendAsync(channel);
        }
        finally
        {
            if (!isSent || _answers.Bytes == 0)
            {
                Drop();
            }
        }

        return isSent;
    }

    /// <summary>Discards all unsent bytes.</summary>
    public void Drop()
    {
        foreach (byte[] array in _rented)
        {
            LastUsedPool.Shared.Return(array);
        }

        foreach (IDisposable resource in _resources)
        {
            resource.Dispose();
        }

        _rented.Clear();
        _resources.Clear();
        _answers.Clear();
        _segment = null;
        _segmentStart = _segmentEnd = 0;
    }

    private void EnsureCapacity(int sizeHint)
    {
        int needed = Math.Max(sizeHint, 1);
        if (_segment is not null && _segment.Length - _segmentEnd >= needed)
        {
            return;
        }

        CloseSegment();
        byte[] segment = LastUsedPool.Shared.Rent(Math.Max(needed, SegmentBytes));
        _rented.Add(segment);
        _segment = segment;
        _segmentStart = _segmentEnd = 0;
    }

    private void CloseSegment()
    {
        if (_segmentEnd > _segmentStart)
        {
            _answers.Add(_segment.AsMemory(_segmentStart, _segmentEnd - _segmentStart));
            _segmentStart = _segmentEnd;
        }
    }
}
