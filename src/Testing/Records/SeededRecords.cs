using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Testing.Records;

/// <summary>The end of each partition after the last load of seed data or a state file. The records before it are the test's own.</summary>
internal sealed class SeededRecords
{
    private volatile Dictionary<(Uuid Topic, int Partition), long> _ends = [];

    /// <summary>Call it before clients can connect.</summary>
    public void NoteLoad(TestKafka kafka)
    {
        Dictionary<(Uuid Topic, int Partition), long> ends = [];
        foreach (KafkaBroker broker in kafka.Brokers)
        {
            IEnumerable<(Uuid, int)> partitions = broker.Broker.Parts.Image.Topics.ById.Values
                .SelectMany(topic => Enumerable.Range(0, topic.Partitions.Length).Select(index => (topic.Id, index)));
            foreach ((Uuid id, int partition) in partitions)
            {
                if (broker.Broker.Parts.Partitions.TryGet(id, partition, out Partition? replica))
                {
                    ends[(id, partition)] = Math.Max(ends.GetValueOrDefault((id, partition)), replica.Log.LogEndOffset);
                }
            }
        }

        _ends = ends;
    }

    public long EndOf(TestKafka kafka, TopicPartition partition) =>
        kafka.Client.LatestImage is { } image && image.Topics.TryGet(partition.Topic, out TopicImage? topic)
            ? _ends.GetValueOrDefault((topic.Id, partition.Partition))
            : 0;
}
