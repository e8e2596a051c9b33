using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Traffic;
using Compat.Client.Peers;
using Compat.Client.Reading;
using Compat.Schemas.Remote;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Checking.Observing;

/// <summary>Looks for the ids of inputs in the topics that the application writes, as <c>read_committed</c>.</summary>
internal sealed class TopicOutputs(
    TestKafka kafka, RecordCodec codec, ClientTraffic traffic, IReadOnlyList<string> deadLetters, Timeline timeline) : IOutputs
{
    private static readonly ReaderOptions Options = new() { ReadCommitted = true, MaxWaitMs = 0 };

    private readonly Dictionary<TopicPartition, long> _positions = [];
    private readonly List<Sighting> _sightings = [];
    private readonly Dictionary<string, int> _withoutId = [];

    // A share group's dead letters are written by the broker.
    private IEnumerable<TopicPartition> Partitions =>
        from topic in traffic.Profile.Facts.Writes.Union(deadLetters)
        from index in Enumerable.Range(0, kafka.PartitionsOf(topic))
        select new TopicPartition(topic, index);

    public async Task<string?> ReadAsync(bool isThorough)
    {
        string? problem = null;
        foreach (TopicPartition partition in Partitions.Where(each => isThorough || HasGrown(each)))
        {
            if (await ReadAsync(partition) is { } reason)
            {
                problem ??= $"{partition} could not be read to its end: {reason}";
            }
        }

        return problem;
    }

    public History AddTo(History history)
    {
        IEnumerable<Sighting> outputs =
            _sightings.Where(seen => !IsInput(seen, history)).Select(seen => seen with { IsPending = IsPending(seen) });
        return history with
        {
            Sightings = [.. history.Sightings, .. outputs],
            RecordsWithoutId = _withoutId.ToDictionary(),
            UnreadableDeadLetters = deadLetters.Distinct().Sum(topic => _withoutId.GetValueOrDefault(topic)),
        };
    }

    // An application may append its answers or retries to the input topic.
    private static bool IsInput(Sighting seen, History history) => seen.Place == history.InputTopic
        && history.Inputs.Any(input => input.Number == seen.Input && input.Partition == seen.Partition && input.Offset >= seen.Offset);

    private bool IsPending(Sighting seen) => traffic.Profile.Facts.Reads.Contains(seen.Place)
        && !History.IsChangelog(seen.Place)
        && traffic.Commits.StateOf(new TopicPartition(seen.Place, seen.Partition), seen.Offset) == InputState.Uncommitted;

    private bool HasGrown(TopicPartition partition) =>
        kafka.EndOf(partition.Topic, partition.Partition) > _positions.GetValueOrDefault(partition);

    private async Task<string?> ReadAsync(TopicPartition partition)
    {
        long? end = null;
        while (kafka.Client.Image.Topics.Partition(partition) is { Leader: >= 0 and var leader })
        {
            long start = kafka.LogsOf(partition.Topic)?[partition.Partition].LogStartOffset ?? 0;
            long position = Math.Max(start, _positions.GetValueOrDefault(partition));
            using PeerResult<FetchResponse> result =
                await kafka.Client.Requests.TrySendAsync(leader, Options.RequestFor(kafka.Client.Requests, partition, position));
            if (!result.IsAnswered || result.Response.Responses is not [{ Partitions: [{ ErrorCode: ErrorCode.None } data] }])
            {
                break;
            }

            var fetched = new FetchedRecords(partition, position, data);
            end ??= fetched.HighWatermark;
            if (Search(fetched) is { } problem)
            {
                return problem;
            }

            if (fetched.NextOffset >= end)
            {
                return null;
            }

            if (fetched.NextOffset == position)
            {
                return "a transaction is still open.";
            }
        }

        return "its leader is not available.";
    }

    private string? Search(FetchedRecords fetched)
    {
        TopicPartition partition = fetched.Partition;
        try
        {
            foreach (Record record in fetched)
            {
                HashSet<int> inputs = codec.FindInputs(record, partition.Topic);
                if (inputs.Count == 0)
                {
                    _withoutId[partition.Topic] = _withoutId.GetValueOrDefault(partition.Topic) + 1;
                }

                var answer = Answer.Of(codec.ValueOf(record, partition.Topic), inputs.Count, _sightings.Count);
                foreach (int input in inputs)
                {
                    _sightings.Add(new Sighting(input, partition.Topic, partition.Partition, record.Offset, timeline.Now) { Answer = answer });
                }

                _positions[partition] = record.Offset + 1;
                OutputReader.RequireRoom(_sightings.Count);
            }
        }
        catch (RegistryClientException e)
        {
            return e.Message;
        }

        _positions[partition] = fetched.NextOffset;
        return null;
    }
}
