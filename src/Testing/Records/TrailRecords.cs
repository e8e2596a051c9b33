using Compat.Client.Reading;
using Compat.Operations.Tracing;
using Compat.Testing.Traffic;
using Compat.Wire;

namespace Compat.Testing.Records;

/// <summary>Picks the test's inputs and the related records from what a <see cref="TailReader"/> reads after a failed wait.</summary>
internal sealed class TrailRecords(TestKafka kafka, TailReader reader, WantedRecord wanted)
{
    private const int MaxSightingsPerTopic = 2;

    private readonly Dictionary<string, RecordDecoding> _decodings = [];

    /// <summary>The stored records of inputs, in the same order. Retention or a reset may have removed some.</summary>
    public async Task<List<KafkaRecord>> ReadInputsAsync(List<TestInput> inputs, List<PartitionRange> stored)
    {
        HashSet<(TopicPartition Partition, long Offset)> places = [.. inputs.Select(PlaceOf)];
        ILookup<TopicPartition, long> offsets = places.ToLookup(place => place.Partition, place => place.Offset);
        IEnumerable<PartitionRange> ranges = stored.Where(range => offsets.Contains(range.Partition)).Select(range => range with
        {
            Start = Math.Max(range.Start, offsets[range.Partition].Min()),
            End = Math.Min(range.End, offsets[range.Partition].Max() + 1),
        });
        Dictionary<(TopicPartition, long), KafkaRecord> found = [];
        await reader.ReadAsync(ranges, (in record, partition, in _) =>
        {
            if (places.Contains((partition, record.Offset)))
            {
                found[(partition, record.Offset)] = DecodingOf(partition.Topic).Decode(partition.Partition, record);
            }

            return true;
        });
        return [.. inputs.Select(PlaceOf).Distinct().Where(found.ContainsKey).Select(place => found[place])];
    }

    /// <summary>The best sightings of each topic, the best first.</summary>
    public async Task<List<Sighting>> FindAsync(IEnumerable<PartitionRange> ranges, TrailClues clues)
    {
        HashSet<(TopicPartition, long, long)> own = kafka.OwnRecords.ToSet();
        Dictionary<string, List<Sighting>> best = [];
        await reader.ReadTailsAsync(ranges, (in stored, partition, in _) =>
        {
            string topic = partition.Topic;
            KafkaRecord record = DecodingOf(topic).Decode(partition.Partition, stored);
            bool isOwn = own.Contains((partition, record.Offset, record.Timestamp.ToUnixTimeMilliseconds()));
            if (!isOwn && clues.Examine(record) is { } sighting && sighting.Input?.Topic != topic)
            {
                best[topic] = [.. best.GetValueOrDefault(topic, []).Append(sighting).OrderByDescending(each => each.Rank).Take(MaxSightingsPerTopic)];
            }

            return true;
        });
        return [.. best.Values.SelectMany(ofTopic => ofTopic).OrderByDescending(sighting => sighting.Rank)];
    }

    private static (TopicPartition, long) PlaceOf(TestInput input) => (input.Partition, input.Offset.GetValueOrDefault());

    private RecordDecoding DecodingOf(string topic)
    {
        if (!_decodings.TryGetValue(topic, out RecordDecoding? decoding))
        {
            // The ends were listed before, so the registry has the schema of every record up to them.
            decoding = new RecordDecoding(kafka, topic, wanted.Key?.Format, values: null);
            decoding.UpdateSchemas();
            _decodings[topic] = decoding;
        }

        return decoding;
    }
}
