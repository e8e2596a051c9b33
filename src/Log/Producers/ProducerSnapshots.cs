using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Producers;

/// <summary>
/// A partition's <c>.snapshot</c> files, by offset. There is one at each segment's base offset, so that recovery need not read earlier
/// segments, and one at the log end offset of the last close.
/// </summary>
/// <remarks>Not thread-safe; the log's lock guards it.</remarks>
internal sealed class ProducerSnapshots(IStorage storage, LogFolder folder)
{
    // Ascending; a log has about as many as it has segments.
    private readonly List<long> _offsets = [];

    /// <summary>The offset of the latest snapshot, or -1.</summary>
    public long Latest => _offsets.Count == 0 ? -1 : _offsets[^1];

    /// <summary>Registers an existing file.</summary>
    public void Add(long offset)
    {
        // Nearly always it is the last one.
        int index = _offsets.Count;
        while (index > 0 && _offsets[index - 1] > offset)
        {
            index--;
        }

        if (index == 0 || _offsets[index - 1] != offset)
        {
            _offsets.Insert(index, offset);
        }
    }

    /// <summary>Writes a snapshot unless there is one at that offset already.</summary>
    /// <param name="states">The producers; the snapshot is taken at their end offset.</param>
    /// <param name="flush">Whether to return only when it is durable.</param>
    public void Take(ProducerStates states, bool flush)
    {
        if (states.EndOffset <= Math.Max(Latest, 0))
        {
            return;
        }

        storage.WriteAllBytes(PathOf(states.EndOffset), ProducerSnapshot.Write(states.Producers), flush);
        Add(states.EndOffset);
    }

    /// <summary>Writes a durable snapshot at the state's end offset, and replaces any existing one. Without producers it only deletes.</summary>
    /// <returns>Whether a file was written, so that the directory has to be flushed.</returns>
    public bool Replace(ProducerStates states)
    {
        DeleteWhere(offset => offset == states.EndOffset);
        if (states.Count == 0)
        {
            return false;
        }

        storage.WriteAllBytes(PathOf(states.EndOffset), ProducerSnapshot.Write(states.Producers), flush: true);
        Add(states.EndOffset);
        return true;
    }

    /// <summary>
    /// Loads the latest usable snapshot at or before an offset, or else an empty state at <paramref name="fallback"/>. A corrupt snapshot
    /// is deleted and the previous one is used. The caller replays the rest from the log.
    /// </summary>
    public void LoadInto(ProducerStates states, long atMost, long fallback)
    {
        for (int index = _offsets.Count - 1; index >= 0; index--)
        {
            long offset = _offsets[index];
            if (offset > atMost || offset < fallback)
            {
                continue;
            }

            if (ProducerSnapshot.Read(storage.ReadAllBytes(PathOf(offset)) ?? []) is { } producers)
            {
                states.Load(producers, offset);
                return;
            }

            Delete(offset);
        }

        states.Reset(fallback);
    }

    /// <summary>Whether there is a snapshot at an offset that can be read.</summary>
    public bool IsWhole(long offset) =>
        _offsets.Contains(offset) && ProducerSnapshot.Read(storage.ReadAllBytes(PathOf(offset)) ?? []) is not null;

    /// <summary>Deletes the snapshots whose offset matches a predicate.</summary>
    public void DeleteWhere(Predicate<long> test)
    {
        foreach (long offset in _offsets.FindAll(test))
        {
            Delete(offset);
        }
    }

    /// <summary>Makes a snapshot durable if there is one at the offset. Retention may delete it at the same time.</summary>
    public void Flush(long offset)
    {
        using IStorageFile? file = storage.OpenIfExists(PathOf(offset));
        file?.Flush();
    }

    /// <summary>Writes the snapshots from an offset on again, because their flush may have failed.</summary>
    public void RewriteFrom(long offset) => _offsets.FindAll(each => each >= offset).ForEach(each => storage.Rewrite(PathOf(each)));

    private void Delete(long offset)
    {
        _offsets.Remove(offset);
        storage.DeleteFile(PathOf(offset));
    }

    private string PathOf(long offset) => folder.File(offset, LogFileNames.ProducerSnapshotSuffix);
}
