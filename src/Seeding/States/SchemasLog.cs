using System.Buffers;
using Compat.Brokers.Configuration;
using Compat.Log;
using Compat.Replication.Controller;
using Compat.Replication.Partitions;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Merging;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Seeding.States;

/// <summary>Reads and extends the topic <c>_schemas</c> of brokers that serve no client yet.</summary>
internal static class SchemasLog
{
    /// <summary>
    /// The schemas in the leader's log, or in the longest one while there is no leader. A damaged log gives way to the next. Empty without the topic.
    /// </summary>
    /// <exception cref="SeedException">Every replica here is damaged, and another one may be whole.</exception>
    public static SchemaSet Read(SeedTarget target)
    {
        LogDamagedException? damage = null;
        foreach (Partition replica in target.ReplicasOf(SchemasTopic.Name, 0).OrderByDescending(replica => (replica.IsLeader, replica.Log.LogEndOffset)))
        {
            try
            {
                return SchemaSet.Read(onLost =>
                    replica.Log.ReplayBatches(replica.Log.LogStartOffset, lost => onLost(new LostRecords(lost.From, lost.KnownTo, lost.IsCertain))));
            }
            catch (LogDamagedException e)
            {
                damage = e;
            }
        }

        return damage is null
            ? new SchemaSet()
            : throw new SeedException($"{damage.Message} Start the brokers without seed data or a restore, and try again when the log is healed.");
    }

    /// <summary>Appends records, and returns when they are durable. It creates the topic if that is missing.</summary>
    public static async Task AppendAsync(SeedTarget target, List<RegistryRecord> records, CancellationToken cancellation)
    {
        if (records.Count == 0)
        {
            return;
        }

        if (!target.Image.Topics.ByName.ContainsKey(SchemasTopic.Name))
        {
            await CreateAsync(target, cancellation);
        }

        await target.RepeatAsync(
            $"The topic {SchemasTopic.Name} has no leader",
            host => Task.FromResult(host.FindReplica(SchemasTopic.Name, 0) is { IsLeader: true }),
            cancellation);
        PartitionFiller filler = target.CreateFiller(SchemasTopic.Name, 0);
        long nowMs = target.Context.Time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (RegistryRecord record in records)
        {
            filler.AppendAtEnd(Encode([record], nowMs));
        }

        await filler.CommitAsync(SeedTarget.Patience, cancellation);
        if (!target.Brokers[0].Options.IsEphemeral)
        {
            PartitionFiller.Flush([filler]);
        }
    }

    /// <summary>One batch for each record.</summary>
    public static byte[] Encode(List<RegistryRecord> records, long timestamp)
    {
        var batches = new ArrayBufferWriter<byte>();
        foreach (RegistryRecord record in records)
        {
            using var batch = new RecordBatchBuilder();
            batch.Append(timestamp, record.Key, record.Value);
            batch.BuildTo(batches);
        }

        return batches.WrittenSpan.ToArray();
    }

    /// <summary>Replays the whole batches at the start of some bytes.</summary>
    public static void Replay(ReadOnlyMemory<byte> batches, SchemaSet set)
    {
        while (RecordBatch.TryReadSize(batches.Span, out int size) && size <= batches.Length)
        {
            set.Apply(new RecordBatch(batches));
            batches = batches[size..];
        }
    }

    private static Task CreateAsync(SeedTarget target, CancellationToken cancellation)
    {
        var topic = new DeclaredTopic(SchemasTopic.Name, "the schema registry")
        {
            Partitions = 1,
            Replicas = target.Context.Config.Groups.OffsetsTopicReplicationFactor ?? InternalTopic.MaxDefaultReplicas,
            Configs = SchemasTopic.Settings(),
        };

        // The user has not chosen the number of replicas, so a lower one needs no log line.
        return new TopicApplier([topic], target.Context with { Logger = NullLogger.Instance }).ApplyAsync(target, [], cancellation);
    }
}
