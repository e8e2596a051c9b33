using Compat.Log.Saving;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum;

/// <summary>Replays the metadata of a stopped node, without a quorum.</summary>
public static class StoredMetadata
{
    /// <summary>The image at the end of a metadata log.</summary>
    /// <param name="storage">The files.</param>
    /// <param name="directory">The directory of the log and its snapshots.</param>
    /// <param name="log">The log.</param>
    /// <exception cref="MetadataException">The log or its snapshot is damaged.</exception>
    public static MetadataImage Read(IStorage storage, string directory, FrozenLog log)
    {
        var loader = new MetadataLoader(_ => { }, _ => { });
        var snapshots = new MetadataSnapshots(storage, directory);
        snapshots.Load(log.StartOffset);
        long from = 0;
        if (snapshots.Latest is { } latest)
        {
            loader.OnSnapshot(snapshots.Read(latest).Snapshot);
            from = latest.Offset;
        }

        loader.OnCommitted(BatchesFrom(log, from));
        return log.IsDamaged ? throw new MetadataException($"The metadata log in {directory} is damaged.") : loader.Image;
    }

    private static IEnumerable<CommittedBatch> BatchesFrom(FrozenLog log, long offset)
    {
        foreach (RecordBatch batch in log.Batches())
        {
            if (batch.BaseOffset >= offset)
            {
                yield return MetadataBatchCodec.Decode(batch);
            }
        }
    }
}
