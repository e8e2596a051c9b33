using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum;

/// <summary>
/// A node's initial voters and the first records of a new cluster. A new directory gets a bootstrap snapshot. With configured voters, kraft.version is 0 and the log does
/// not store them. Otherwise the node starts its own quorum with kraft.version 1, as if it had been formatted as standalone.
/// </summary>
internal sealed class QuorumFormatting(
    MetadataQuorumOptions options, MetadataLog log, VoterSet bootstrapVoters, IReadOnlyList<MetadataRecord> records)
{
    /// <summary>
    /// Where <c>kafka-storage format</c> of Kafka 3.3 to 4.3 leaves the records of a new cluster: beside the metadata log. Their bootstrap
    /// snapshot has only the voters, if there is one at all.
    /// </summary>
    private const string RecordsBesideTheLog = "bootstrap.checkpoint";

    /// <summary>The records that a new cluster begins with.</summary>
    public IReadOnlyList<MetadataRecord> BootstrapRecords { get; } = records.Count > 0 ? records : options.BootstrapRecords;

    /// <summary>Reads the bootstrap snapshot, or writes it if the directory is new.</summary>
    public static QuorumFormatting Of(MetadataQuorumOptions options, MetadataLog log, LogContext context)
    {
        VoterSet voters = !options.Voters.IsEmpty ? new VoterSet(0, options.Voters)
            : options.HasUnknownVoters ? VoterSet.Empty
            : new VoterSet(1, [options.AsVoter]);
        if (log.Snapshots.HasBootstrap)
        {
            (MetadataSnapshot bootstrap, VoterSet found) = log.Snapshots.Read(OffsetAndEpoch.Bootstrap);
            MetadataRecord[] records = [.. bootstrap.Records];
            VoterSet before = found.KRaftVersion == 0 ? voters with { KRaftVersion = 0 } : found.Voters.IsEmpty ? voters : found;
            return new QuorumFormatting(options, log, before, records.Length > 0 ? records : ReadBesideTheLog(options, context));
        }
        IReadOnlyList<MetadataRecord> given = ReadBesideTheLog(options, context);
        if (log.EndOffset > 0 || log.Snapshots.Latest is not null || !options.CanBeVoter || voters.Voters.IsEmpty)
        {
            return new QuorumFormatting(options, log, voters with { KRaftVersion = 0 }, given);
        }
        var formatting = new QuorumFormatting(options, log, voters, given);
        using SnapshotFileWriter writer = log.CreateSnapshot(
            OffsetAndEpoch.Bootstrap, context.Time.GetUtcNow().ToUnixTimeMilliseconds(), voters, _ => { });
        writer.Append(formatting.BootstrapRecords);
        writer.Freeze();
        return formatting;
    }

    /// <summary>The voters of snapshot and log.</summary>
    /// <exception cref="MetadataException">The configuration contradicts the log, so there could be two leaders or none.</exception>
    public VoterHistory Voters()
    {
        VoterSet before = bootstrapVoters;
        bool isRecorded = false;
        if (log.Snapshots.Latest is { } latest && log.Snapshots.Read(latest).Voters is { KRaftVersion: > 0 } recorded)
        {
            (before, isRecorded) = (recorded, true);
        }
        var history = new VoterHistory(before, isRecorded);
        IReadOnlyList<int>? named = null;
        OffsetAndEpoch? end = null;
        foreach (RecordBatch batch in log.ReadBatches(log.StartOffset))
        {
            // The checksum covers neither the offset nor the epoch.
            if (end is { } previous && (batch.BaseOffset != previous.Offset || batch.PartitionLeaderEpoch < previous.Epoch))
            {
                throw MetadataException.OfDamage($"The metadata log in {log.DirectoryPath} has a batch with a wrong offset or epoch at offset {previous.Offset}.");
            }
            end = new OffsetAndEpoch(batch.NextOffset, batch.PartitionLeaderEpoch);
            if (batch.IsControl)
            {
                MetadataBatchCodec.ThrowIfDamaged(batch);
                history.Add(batch.BaseOffset, ControlRecords.Apply(history.Last, batch));
                named = ControlRecords.VotersOfLeader(batch) ?? named;
            }
        }
        Check(history.Last, named ?? []);
        return history;
    }

    private static IReadOnlyList<MetadataRecord> ReadBesideTheLog(MetadataQuorumOptions options, LogContext context)
    {
        string path = Path.Combine(options.LogDirectory, RecordsBesideTheLog);
        return context.Storage.FileExists(path) ? [.. new SnapshotFileReader(context.Storage, path).Records()] : [];
    }

    /// <summary>Compares the log's voters with the configuration.</summary>
    /// <param name="voters">The last voters of log and snapshots.</param>
    /// <param name="named">The voters in the last leader change record, which is their only trace in a log of kraft.version 0.</param>
    private void Check(VoterSet voters, IReadOnlyList<int> named)
    {
        if (!options.CanBeVoter)
        {
            return;
        }
        if (!options.Voters.IsEmpty)
        {
            ThrowIfOthersCouldElect(voters);
        }
        else if (voters.KRaftVersion == 0 && options.HasUnknownVoters)
        {
            ThrowIfVotersWereStatic(named);
        }
        else if (voters.KRaftVersion == 0 || !options.HasOtherNodes)
        {
            ThrowIfOthersVote(voters.KRaftVersion == 0 ? named : [.. voters.NodeIds]);
        }
    }

    /// <summary>
    /// The log's voters apply, and controller.quorum.voters may be outdated. But nodes with new disks know only that setting. If a majority of its entries is missing
    /// from the log, they could elect their own leader.
    /// </summary>
    private void ThrowIfOthersCouldElect(VoterSet recorded)
    {
        int[] unrecorded = [.. options.Voters.Select(voter => voter.NodeId).Where(id => recorded.Find(id) is null).Order()];
        if (recorded.KRaftVersion > 0 && unrecorded.Length > options.Voters.Length / 2)
        {
            throw new MetadataException(
                $"The metadata log in {log.DirectoryPath} belongs to a quorum with the voters {string.Join(", ", recorded.NodeIds.Order())}, and "
                + $"controller.quorum.voters also names {string.Join(", ", unrecorded)}, which could elect a leader of their own. Set controller.quorum.bootstrap.servers instead on "
                + "every node, and add controllers to the running quorum with kafka-metadata-quorum add-controller.");
        }
    }

    private void ThrowIfVotersWereStatic(IReadOnlyList<int> voters)
    {
        if (voters.Contains(options.NodeId))
        {
            throw new MetadataException(
                $"The metadata log in {log.DirectoryPath} belongs to a quorum whose voters, {string.Join(", ", voters)}, are defined only by controller.quorum.voters: set it as before.");
        }
    }

    private void ThrowIfOthersVote(IEnumerable<int> voters)
    {
        int[] others = [.. voters.Where(voter => voter != options.NodeId)];
        if (others.Length > 0)
        {
            throw new MetadataException(
                $"The metadata log in {log.DirectoryPath} belongs to a quorum with the voters {string.Join(", ", voters)}; node {options.NodeId} cannot lead it alone. "
                + "Set controller.quorum.bootstrap.servers, or controller.quorum.voters if that was set before.");
        }
    }
}
