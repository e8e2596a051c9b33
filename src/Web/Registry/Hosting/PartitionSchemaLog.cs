using System.Buffers;
using System.Runtime.InteropServices;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Replication.Partitions;
using Compat.Schemas.Registry;
using Compat.Schemas.Storage;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Registry.Hosting;

/// <summary>The partition of <c>_schemas</c> on its leader, in one leader epoch.</summary>
internal sealed class PartitionSchemaLog(Partition partition, int epoch) : ISchemaLog
{
    /// <summary>Longer than the default broker.session.timeout.ms, after which a hanging follower no longer delays commits.</summary>
    public const int CommitTimeoutSeconds = 10;

    private const short AllInSync = -1;

    /// <summary>A record's length, attributes, deltas, key and value lengths, and header count.</summary>
    private const int RecordOverheadBytes = 32;

    /// <inheritdoc/>
    /// <remarks>While too few replicas are in sync, nothing can be committed. Reads then continue on the committed records.</remarks>
    public long EndOffset => partition.HasEnoughInSync ? partition.Log.LogEndOffset : Math.Max(partition.HighWatermark, partition.LeaderStartOffset);

    /// <summary>Throws if the topic would lose what is written.</summary>
    public static void CheckRetention(LogConfig config)
    {
        if (config.CleanupDelete && (config.RetentionMs >= 0 || config.RetentionBytes >= 0))
        {
            throw StoreErrors.Failed("The topic _schemas would delete old schemas, so the registry does not write to it. "
                + "Run: kafka-configs --bootstrap-server HOST:PORT --alter --topic _schemas --add-config cleanup.policy=compact");
        }
    }

    /// <summary>Whether this object is for the partition's current epoch.</summary>
    public bool IsOf(Partition current) => current == partition && current.LeaderEpoch == epoch;

    /// <inheritdoc/>
    public IEnumerable<RecordBatch> Read(long offset, Action<LostRecords> onLost) => partition.Log.ReplayBatches(
        Math.Max(offset, partition.Log.LogStartOffset), lost => onLost(new LostRecords(lost.From, lost.KnownTo, lost.IsCertain)));

    /// <inheritdoc/>
    public bool TryAppend(long offset, IReadOnlyList<RegistryRecord> records, long timestamp)
    {
        LogConfig config = partition.Log.Config;
        CheckRetention(config);

        // With this origin, the log accepts batches only at the offset and in the epoch that they name.
        AppendResult result = partition.AppendAsLeader(Encode(offset, records, timestamp, config.MaxMessageBytes), AllInSync, AppendOrigin.RaftLeader, epoch);
        return result.ErrorCode switch
        {
            ErrorCode.None => true,
            ErrorCode.InvalidRecord => false,
            _ => throw StoreErrors.Failed($"Writing to the topic _schemas failed: {result.ErrorMessage ?? result.ErrorCode.Message()}"),
        };
    }

    /// <inheritdoc/>
    public ValueTask WaitUntilCommittedAsync(long offset, CancellationToken cancellation) =>
        partition.HighWatermarkIn(epoch) >= offset ? ValueTask.CompletedTask : new(WaitAsync(offset, cancellation));

    private async Task WaitAsync(long offset, CancellationToken cancellation)
    {
        ErrorCode error = await partition.WaitUntilCommittedAsync(offset, epoch, TimeSpan.FromSeconds(CommitTimeoutSeconds), cancellation);
        if (error != ErrorCode.None)
        {
            throw error == ErrorCode.RequestTimedOut
                ? StoreErrors.TimedOut($"The replicas of the topic _schemas did not confirm its latest records within {CommitTimeoutSeconds} s. A change may still take effect.")
                : StoreErrors.Failed($"The latest records of the topic _schemas are not committed: {error.Message()}");
        }
    }

    private Memory<byte> Encode(long offset, IReadOnlyList<RegistryRecord> records, long timestamp, int maxBatchBytes)
    {
        var batches = new ArrayBufferWriter<byte>();
        for (int next = 0; next < records.Count;)
        {
            using var batch = new RecordBatchBuilder { BaseOffset = offset + next, PartitionLeaderEpoch = epoch };
            for (; next < records.Count && batch.UncompressedSize + SizeOf(records[next]) <= maxBatchBytes; next++)
            {
                batch.Append(timestamp, records[next].Key, records[next].Value);
            }

            if (batch.Count == 0)
            {
                throw new RegistryException(422, 42209,
                    $"The schema is too large: it needs {RecordBatch.HeaderSize + SizeOf(records[next])} bytes, and max.message.bytes of the topic _schemas is {maxBatchBytes}.");
            }

            batch.BuildTo(batches);
        }

        return MemoryMarshal.AsMemory(batches.WrittenMemory);
    }

    private static int SizeOf(RegistryRecord record) => record.Key.Length + (record.Value?.Length ?? 0) + RecordOverheadBytes;
}
