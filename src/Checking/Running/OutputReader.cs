using Compat.Checking.Applications;
using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Setup;
using Compat.Client.Peers;
using Compat.Client.Reading;
using Compat.Schemas.Remote;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Checking.Running;

/// <summary>
/// Looks for the ids of inputs in topics, as <c>read_committed</c>, and in the results. It knows when a reading is incomplete.
/// </summary>
internal sealed class OutputReader(TestKafka kafka, RecordCodec codec, ShellCommands commands, string? resultsCommand, Timeline timeline)
{
    private const int MaxSightings = 100_000;

    private static readonly ReaderOptions Options = new() { ReadCommitted = true, MaxWaitMs = 0 };
    private static readonly TimeSpan QueryPause = TimeSpan.FromMilliseconds(200);

    private readonly Dictionary<TopicPartition, long> _positions = [];
    private readonly List<Sighting> _inTopics = [];
    private readonly Dictionary<int, TimeSpan> _firstInResults = [];
    private List<Sighting> _inResults = [];
    private TimeSpan _nextQuery;

    public IEnumerable<Sighting> Sightings => _inTopics.Concat(_inResults);

    /// <summary>Why the last run of the results command failed; null if it did not.</summary>
    public string? ResultsProblem { get; private set; }

    /// <summary>Reads what is new. The results command gets at most half of the time.</summary>
    public async Task PollAsync(IEnumerable<string> topics)
    {
        foreach (TopicPartition partition in PartitionsOf(topics))
        {
            if (kafka.EndOf(partition.Topic, partition.Partition) > _positions.GetValueOrDefault(partition))
            {
                await ReadAsync(partition);
            }
        }

        if (timeline.Now >= _nextQuery)
        {
            await QueryAsync();
        }
    }

    /// <summary>Reads everything. Returns why that was not possible, or null.</summary>
    public async Task<string?> ReadAllAsync(IEnumerable<string> topics)
    {
        foreach (TopicPartition partition in PartitionsOf(topics))
        {
            if (await ReadAsync(partition) is { } reason)
            {
                return $"{partition} could not be read to its end: {reason}";
            }
        }

        await QueryAsync();
        return ResultsProblem;
    }

    private static void RequireRoom(List<Sighting> sightings)
    {
        if (sightings.Count > MaxSightings)
        {
            throw new CheckException($"The application wrote more than {MaxSightings} outputs, which is the check's limit.");
        }
    }

    private IEnumerable<TopicPartition> PartitionsOf(IEnumerable<string> topics) =>
        topics.SelectMany(topic => Enumerable.Range(0, kafka.PartitionsOf(topic)).Select(index => new TopicPartition(topic, index)));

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
                foreach (int input in codec.FindInputs(record, partition.Topic))
                {
                    _inTopics.Add(new Sighting(input, partition.Topic, partition.Partition, record.Offset, timeline.Now));
                }

                _positions[partition] = record.Offset + 1;
                RequireRoom(_inTopics);
            }
        }
        catch (RegistryClientException e)
        {
            return e.Message;
        }

        _positions[partition] = fetched.NextOffset;
        return null;
    }

    private async Task QueryAsync()
    {
        if (resultsCommand is null)
        {
            return;
        }

        TimeSpan start = timeline.Now;
        try
        {
            _inResults = SearchLines(await commands.QueryAsync("--results", resultsCommand));
            ResultsProblem = null;
        }
        catch (CheckException e)
        {
            // The table may not exist yet, or be locked. Only the last reading must succeed.
            ResultsProblem = e.Message;
        }

        _nextQuery = timeline.Now + Durations.Longest(QueryPause, timeline.Now - start);
    }

    private List<Sighting> SearchLines(string text)
    {
        List<Sighting> found = [];
        using var lines = new StringReader(text);
        for (long number = 1; lines.ReadLine() is { } line; number++)
        {
            foreach (int input in codec.Ids.FindIn(line))
            {
                _firstInResults.TryAdd(input, timeline.Now);
                found.Add(new Sighting(input, History.Results, 0, number, _firstInResults[input]));
            }

            RequireRoom(found);
        }

        return found;
    }
}
