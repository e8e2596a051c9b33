using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests;

/// <summary>The cluster's metadata as far as coordinators look at it: topics that come and go.</summary>
internal sealed class TestMetadata
{
    private const short PartitionVersion = 2;

    private long _end;

    private bool _mayEnd;

    public TestMetadata() => Loader = new(_ => { }, cause => Assert.True(_mayEnd, cause.Message));

    public MetadataLoader Loader { get; }

    /// <summary>Creates a topic; with a topic that exists, adds what partitions it lacks and gives all of them a leader epoch.</summary>
    public void Set(string name, Uuid id, int partitions, int leaderEpoch = 0, int leader = 1) => Commit(
    [
        new TopicRecord { Name = name, TopicId = id },
        .. Enumerable.Range(0, partitions).Select(index => new PartitionRecord
        {
            TopicId = id,
            PartitionId = index,
            Replicas = [1],
            Isr = [1],
            Leader = leader,
            LeaderEpoch = leaderEpoch,
            Directories = [DirectoryIds.Unassigned],
        }),
    ]);

    public void Delete(Uuid id) => Commit([new RemoveTopicRecord { TopicId = id }]);

    public void SetTransactionVersion(short level) => Commit([new FeatureLevelRecord { Name = FeatureCatalog.TransactionVersion, FeatureLevel = level }]);

    /// <summary>The broker follows the metadata no longer.</summary>
    public void End()
    {
        _mayEnd = true;
        Loader.OnFatal(new IOException("The log cannot be read."));
    }

    public void Commit(IMetadataRecord[] records)
    {
        MetadataRecord[] logged = [.. records.Select(record => new MetadataRecord(record, record is PartitionRecord ? PartitionVersion : (short)0))];
        Loader.OnCommitted([new CommittedBatch(_end, _end + logged.Length - 1, 1, 0, 100, logged)]);
        _end += logged.Length;
    }
}
