using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Wire;

namespace Compat.Brokers.Transport;

/// <summary>
/// The responses to send, in order: bytes in memory and records in files. Records are read in slices sized to what the channel accepts, into a buffer
/// that is returned before any wait. A slow client's records therefore use no memory: they stay in the page cache, and unsent bytes are read again.
/// <see cref="ZeroCopyRecords"/> are not read at all if the channel can send files.
/// </summary>
internal sealed class ResponseQueue
{
    /// <summary>The largest slice. A typical response of one megabyte fits into it.</summary>
    internal const int MaxSliceBytes = 2 * 1024 * 1024;

    /// <summary>The smallest slice for a channel that takes little at a time.</summary>
    internal const int MinSliceBytes = 64 * 1024;

    /// <summary>The bytes kept in memory while the channel is full. Once they are sent, the channel can accept another slice.</summary>
    internal const int WaitingBytes = 512;

    // The pool keeps a slice for each concurrent sender, which a small heap cannot spare.
    private static readonly int LargestSliceBytes = (int)Math.Clamp(HostMachine.MemoryBytes / 1024, MinSliceBytes, MaxSliceBytes);

    private readonly List<ReadOnlyMemory<byte>> _pieces = [];

    // Each entry replaces the empty piece at its index.
    private readonly List<(int Place, IRecordsSource Source)> _records = [];
    private int _piece;
    private int _source;
    private int _offset;
    private int _sliceBytes = LargestSliceBytes;
    private bool _mayAvoidCopies;

    /// <summary>How many bytes are left to be sent.</summary>
    public long Bytes { get; private set; }

    /// <summary>Adds bytes that are valid until the queue is cleared.</summary>
    public void Add(ReadOnlyMemory<byte> bytes)
    {
        _pieces.Add(bytes);
        Bytes += bytes.Length;
    }

    /// <summary>Adds records that can be read until the queue is cleared.</summary>
    public void Add(IRecordsSource records)
    {
        if (records.Size > 0)
        {
            _records.Add((_pieces.Count, records));
            _pieces.Add(default);
            Bytes += records.Size;
            _mayAvoidCopies |= records is ZeroCopyRecords;
        }
    }

    /// <summary>Sends everything, or as much as the channel accepts before it is full. False if the channel has failed.</summary>
    public async ValueTask<bool> SendAsync(IByteChannel channel)
    {
        if (_records.Count == 0)
        {
            Bytes = 0;
            return await channel.SendAsync(_pieces);
        }

        while (Bytes > 0)
        {
            (int sent, int wanted) = SendNext(channel);
            if (sent < 0)
            {
                return false;
            }

            if (sent < wanted)
            {
                _sliceBytes = Math.Clamp(2 * sent, MinSliceBytes, LargestSliceBytes);
                return await SendWaitingAsync(channel);
            }
        }

        return true;
    }

    /// <summary>Empties the queue.</summary>
    public void Clear()
    {
        _pieces.Clear();
        _records.Clear();
        Bytes = _piece = _source = _offset = 0;
        _mayAvoidCopies = false;
    }

    private (int Sent, int Wanted) SendNext(IByteChannel channel)
    {
        int wanted = (int)Math.Min(Bytes, _sliceBytes);
        if (!_mayAvoidCopies || channel.FileSender is not { } files)
        {
            return (SendSlice(channel, wanted), wanted);
        }

        int before = BytesBeforeZeroCopy(wanted);
        if (before > 0)
        {
            return (SendSlice(channel, before, before < wanted ? files : null), before);
        }

        // This passes over empty pieces.
        Skip(0);
        var records = (ZeroCopyRecords)_records[_source].Source;
        wanted = records.Size - _offset;
        int sent = records.TrySend(files, _offset);
        if (sent < 0)
        {
            // The file or the socket has failed, or the file system cannot send files. The copy finds out which.
            _mayAvoidCopies = false;
            return SendNext(channel);
        }

        Skip(sent);
        return (sent, wanted);
    }

    private int BytesBeforeZeroCopy(int limit)
    {
        long bytes = -_offset;
        for (int piece = _piece, source = _source; bytes < limit; piece++)
        {
            IRecordsSource? records = IsRecords(piece, source) ? _records[source++].Source : null;
            if (records is ZeroCopyRecords)
            {
                return (int)Math.Max(bytes, 0);
            }

            bytes += records?.Size ?? _pieces[piece].Length;
        }

        return limit;
    }

    private int SendSlice(IByteChannel channel, int bytes, IFileSender? prefixOf = null)
    {
        byte[] slice = LastUsedPool.Shared.Rent(bytes);
        try
        {
            Read(slice.AsSpan(0, bytes));
            int sent = prefixOf?.TrySendPrefix(slice.AsSpan(0, bytes)) ?? channel.TrySend(slice.AsSpan(0, bytes));
            Skip(Math.Max(sent, 0));
            return sent;
        }
        finally
        {
            LastUsedPool.Shared.Return(slice);
        }
    }

    private async ValueTask<bool> SendWaitingAsync(IByteChannel channel)
    {
        byte[] waiting = new byte[(int)Math.Min(Bytes, WaitingBytes)];
        Read(waiting);
        Skip(waiting.Length);
        return await channel.SendAsync([waiting]);
    }

    // Copies the next bytes without advancing the position.
    private void Read(Span<byte> destination)
    {
        (int source, int offset) = (_source, _offset);
        for (int piece = _piece; !destination.IsEmpty; piece++, offset = 0)
        {
            int count;
            if (IsRecords(piece, source))
            {
                IRecordsSource records = _records[source++].Source;
                count = Math.Min(records.Size - offset, destination.Length);
                records.Read(offset, destination[..count]);
            }
            else
            {
                ReadOnlySpan<byte> bytes = _pieces[piece].Span[offset..];
                count = Math.Min(bytes.Length, destination.Length);
                bytes[..count].CopyTo(destination);
            }

            destination = destination[count..];
        }
    }

    private void Skip(int bytes)
    {
        Bytes -= bytes;
        _offset += bytes;
        while (_piece < _pieces.Count && _offset >= SizeOfPiece())
        {
            _offset -= SizeOfPiece();
            _source += IsRecords(_piece, _source) ? 1 : 0;
            _piece++;
        }
    }

    private int SizeOfPiece() => IsRecords(_piece, _source) ? _records[_source].Source.Size : _pieces[_piece].Length;

    private bool IsRecords(int piece, int source) => source < _records.Count && _records[source].Place == piece;
}
