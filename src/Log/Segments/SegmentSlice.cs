using Compat.Platform.Network;

namespace Compat.Log.Segments;

/// <summary>
/// Batches of a segment that are read when they are sent. They stay readable until the slice is disposed, even when the
/// segment is deleted meanwhile.
/// </summary>
/// <param name="file">The segment's file, where <see cref="RecordFile.AddResponse"/> has registered the slice.</param>
/// <param name="cuts">The file's truncation count (<see cref="RecordFile.Cuts"/>) when the batches were found.</param>
/// <param name="position">Where the batches begin.</param>
/// <param name="size">Their bytes.</param>
internal sealed class SegmentSlice(RecordFile file, int cuts, int position, int size) : IFileRecords, IDisposable
{
    private int _released;

    public int Size => size;

    public void Read(int offset, Span<byte> destination)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _released) != 0, this);
        try
        {
            int read = file.ReadForResponse(destination, position + offset);
            ThrowIfTruncated(isShort: read < destination.Length);
        }
        catch (IOException) when (file.Cuts == cuts)
        {
            // No truncation explains the failure.
            file.ReportUnreadable();
            throw;
        }
    }

    public int TrySend(IFileSender sender, int offset)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _released) != 0, this);
        int sent = file.TrySendForResponse(sender, position + offset, size - offset);
        ThrowIfTruncated(isShort: false);
        return sent;
    }

    public int TrySendPinned(IFileSender sender, int offset)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _released) != 0, this);
        using SharedFile shared = file.AcquireForResponse();
        if (shared.File.Handle is not { } handle || !file.TryPin(shared))
        {
            return IByteChannel.Failed;
        }

        // A truncation either was counted before this check, or finds the pin and leaves this file unchanged.
        ThrowIfTruncated(isShort: false);
        return sender.TrySend(handle, position + offset, size - offset);
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _released, 1) == 0)
        {
            file.RemoveResponse();
        }
    }

    // Without a pin, call it after the transfer, because truncated batches may have been replaced before it.
    private void ThrowIfTruncated(bool isShort)
    {
        if (isShort || file.IsTruncatedBelow(position + size, cuts))
        {
            throw new RecordsGoneException("a segment was truncated while a part of it was being sent");
        }
    }
}
