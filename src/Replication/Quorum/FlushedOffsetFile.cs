using Compat.Log.Files;
using Compat.Platform.Files;

namespace Compat.Replication.Quorum;

/// <summary>
/// The file <c>flushed-offset</c> has an offset below which the metadata log is committed and flushed. Recovery writes only the later records
/// again. The file needs no flush, because an older or missing value only costs time.
/// </summary>
internal sealed class FlushedOffsetFile
{
    /// <summary>Writing fewer records again costs less than storing the offset after every flush.</summary>
    internal const int MinStep = 1_000;

    private readonly Lock _lock = new();
    private readonly IStorage _storage;
    private readonly string _directory;

    public FlushedOffsetFile(IStorage storage, string directory)
    {
        _storage = storage;
        _directory = directory;
        Offset = LogFiles.FlushedOffset.ReadNumber(storage, directory) ?? 0;
    }

    /// <summary>The stored offset, or 0.</summary>
    public long Offset { get; private set; }

    /// <summary>Stores an offset if it is far enough above the stored one.</summary>
    public void Advance(long offset)
    {
        using Lock.Scope scope = _lock.EnterScope();
        if (offset - Offset < MinStep)
        {
            return;
        }

        try
        {
            Offset = offset;
            LogFiles.FlushedOffset.WriteNumber(_storage, _directory, offset);
        }
        catch (StorageFullException)
        {
            // The next recovery writes more records again.
        }
    }

    /// <summary>Deletes the file if the log ends below its offset, because other records will get those offsets.</summary>
    public void LimitTo(long endOffset)
    {
        using Lock.Scope scope = _lock.EnterScope();
        if (endOffset < Offset)
        {
            _storage.DeleteFile(Path.Combine(_directory, LogFiles.FlushedOffset.Name));
            Offset = 0;
        }
    }
}
