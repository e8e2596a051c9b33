using System.Globalization;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Coordination.Shares;
using Compat.Coordination.Transactions;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Coordination;

/// <summary>
/// Makes the internal topics flush the records that concern a topic with <c>flush.messages=1</c>. The decision uses only the record and
/// the metadata, so followers reach it too.
/// </summary>
public sealed class DurableTopics
{
    private volatile Selection? _selection;

    /// <summary>Applies the rule to a log, if it belongs to an internal topic.</summary>
    /// <param name="log">A log that has just been opened.</param>
    /// <param name="image">The source of the newest metadata.</param>
    public void Attach(PartitionLog log, Func<MetadataImage> image)
    {
        string topic = log.TopicPartition.Topic;
        if (!TopicName.IsInternal(topic))
        {
            return;
        }

        log.RequiresFlush = batch => RequiresFlush(topic, batch, image());
        if (NamesIn(image()).Count > 0)
        {
            // A killed process may have left such records unflushed.
            log.RequireFlushOfAll();
        }
    }

    private static CoordinatorRecord? Read(string topic, Record record)
    {
        byte[] key = record.Key.ToArray();
        ReadOnlyMemory<byte>? value = null;
        if (!record.IsValueNull)
        {
            value = record.Value.ToArray();
        }

        return topic switch
        {
            TopicName.ConsumerOffsets => GroupRecords.Read(key, value),
            TopicName.TransactionState => TransactionRecord.Read(key, value),
            _ => ShareStateRecord.Read(key, value),
        };
    }

    private static bool Concerns(CoordinatorRecord? record, HashSet<string> durable, MetadataImage image) => record switch
    {
        OffsetCommitRecord commit => durable.Contains(commit.Key.Topic),
        ShareStateRecord share => image.Topics.TryGet(share.Id.TopicId, out TopicImage? topic) && durable.Contains(topic.Name),

        // A share group that has lost this record would initialize its state again.
        GroupRecord { Value: ShareGroupStatePartitionMetadataValue state } =>
            state.InitializingTopics.Concat(state.InitializedTopics).Any(topic => durable.Contains(topic.TopicName))
            || state.DeletingTopics.Any(topic => durable.Contains(topic.TopicName)),

        // A new epoch fences the previous producer, and the topics of both are unknown.
        TransactionRecord { State.Status: TransactionStatus.Empty } => true,
        TransactionRecord { State: { } state } => state.Partitions.Any(partition => durable.Contains(partition.Topic)),
        _ => false,
    };

    private static bool FlushesEachRecord(IReadOnlyDictionary<string, string> settings) =>
        long.TryParse(settings.GetValueOrDefault("flush.messages"), CultureInfo.InvariantCulture, out long messages) && messages == 1;

    private bool RequiresFlush(string topic, RecordBatch batch, MetadataImage image)
    {
        HashSet<string> durable = NamesIn(image);
        if (durable.Count == 0)
        {
            return false;
        }

        try
        {
            foreach (Record record in batch.Records())
            {
                if (Concerns(Read(topic, record), durable, image))
                {
                    return true;
                }
            }

            return false;
        }
        catch (Exception)
        {
            // The batch is already written, so the append must not fail. An unreadable record may concern any topic.
            return true;
        }
    }

    private HashSet<string> NamesIn(MetadataImage image)
    {
        if (_selection is { } known && ReferenceEquals(known.Configs, image.Configs))
        {
            return known.Names;
        }

        HashSet<string> names = [];
        foreach (ConfigResource resource in image.Configs.ByResource.Keys)
        {
            if (resource.Type == ConfigResourceType.Topic && FlushesEachRecord(image.Configs.Of(resource)))
            {
                names.Add(resource.Name);
            }
        }

        _selection = new Selection(image.Configs, names);
        return names;
    }

    private sealed record Selection(ConfigurationsImage Configs, HashSet<string> Names);
}
