using Compat.Platform;
using Compat.Platform.Files;

namespace Compat.Log.Segments;

/// <summary>Truncation, and the pins that keep it from changing bytes that a socket has yet to send.</summary>
internal sealed partial class RecordFile
{
    private int _cuts;
    private long _lowestCut = long.MaxValue;

    /// <summary>A number that grows with each truncation.</summary>
    public int Cuts => Volatile.Read(ref _cuts);

    /// <summary>Whether the file may have been truncated below a position since <see cref="Cuts"/> was <paramref name="cuts"/>.</summary>
    public bool IsTruncatedBelow(long position, int cuts) => Cuts != cuts && Volatile.Read(ref _lowestCut) < position;

    /// <summary>Truncates the file. Responses that include the removed bytes fail. The caller flushes the file and its directory.</summary>
    /// <param name="position">The new size.</param>
    /// <param name="isUncommitted">
    /// Whether the removed batches are above the high watermark, where consumers do not read. After a crash that offset can be too low, so a pinned
    /// file is still copied if the disk has room.
    /// </param>
    public void TruncateAt(int position, bool isUncommitted)
    {
        Size = position;
        _zeros?.Forget();
        using SharedFile file = Acquire();

        // Count the truncation first, because a later read may return other bytes.
        Volatile.Write(ref _lowestCut, Math.Min(position, _lowestCut));
        Interlocked.Increment(ref _cuts);
        try
        {
            if (HasPin() && (!isUncommitted || HasRoomForCopy()))
            {
                ReplaceWithCopy();
                return;
            }
        }
        catch (StorageFullException) when (isUncommitted)
        {
            // A quota or another writer has taken the room.
        }

        file.File.Truncate(position);
    }

    /// <summary>Whether a consumer's socket may refer to the file.</summary>
    public bool HasPin() => Capabilities.HasSendFile && files.Exists(LogFileNames.PinnedSuffix);

    /// <summary>Ensures that the batches in an open file never change, even after a restart. False if the caller has to copy them instead.</summary>
    public bool TryPin(SharedFile file)
    {
        if (file.IsPinned)
        {
            return true;
        }

        lock (files.Lock)
        {
            if (_isClosed)
            {
                return false;
            }

            try
            {
                // No flush is needed: a power failure also discards the sockets.
                files.OpenOrCreate(LogFileNames.PinnedSuffix).Dispose();
                file.IsPinned = true;
                return true;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // Consumers can still read from a full or read-only disk.
                return false;
            }
        }
    }

    // A copy that fills the disk would fail the appends of other logs, so it may take only half of the free space.
    private bool HasRoomForCopy()
    {
        string directory = Path.GetDirectoryName(files.PathOf(LogFileNames.LogSuffix))!;
        long usableBytes = context.Storage.Volume(directory).UsableBytes;
        return usableBytes < 0 || Size <= usableBytes / 2;
    }

    // Sockets keep the pages of the former file. A crash leaves either file complete, and the next start deletes an unfinished copy.
    private void ReplaceWithCopy()
    {
        string path = files.PathOf(LogFileNames.LogSuffix);
        string copy = path + StorageText.TemporarySuffix;
        try
        {
            CopyTo(copy, 0);
        }
        catch (StorageFullException)
        {
            context.Storage.DeleteFile(copy);
            throw;
        }

        lock (files.Lock)
        {
            context.Storage.Rename(copy, path);
            Reopen();

            // No socket refers to the copy, and the lock keeps readers from opening it until the pin is gone.
            files.Delete(LogFileNames.PinnedSuffix);
        }

        // A read that started during the copy has searched the former file.
        Interlocked.Increment(ref _cuts);
    }
}
