using Compat.Brokers.Logging;
using Compat.Client.Reading;
using Compat.Operations.Tracing;
using Compat.Platform.Processes;
using Compat.Testing.Traffic;
using Compat.Wire;

namespace Compat.Testing.Records;

/// <summary>The lines of a failed wait that say where its record went. Nothing here runs before a failure.</summary>
internal sealed class TrailReport
{
    private const string Incomplete = "The search in other topics is incomplete";
    private const int MaxSightings = 5;
    private const int MaxInputs = 3;
    private const int MaxGaps = 3;
    private const int MaxGroups = 5;
    private const int MaxLineLength = 1000;

    // The search ends by itself, unless a broker stops answering.
    private static readonly TimeSpan HangLimit = 2 * TailLimits.AfterFailure.Time;

    private readonly TestKafka _kafka;
    private readonly string? _awaitedTopic;
    private readonly IReadOnlyList<KafkaRequest> _traffic;
    private readonly List<string> _lines = [];

    private TrailReport(TestKafka kafka, string? awaitedTopic)
    {
        _kafka = kafka;
        _awaitedTopic = awaitedTopic;
        _traffic = kafka.Traffic;
    }

    /// <summary>Returns whole lines, or nothing if there is no evidence. It never throws.</summary>
    /// <param name="kafka">The cluster.</param>
    /// <param name="awaitedTopic">The topic that lacks the record; null for a wait of another kind.</param>
    /// <param name="wanted">The record.</param>
    public static async Task<string> CreateAsync(TestKafka kafka, string? awaitedTopic, WantedRecord wanted)
    {
        try
        {
            var report = new TrailReport(kafka, awaitedTopic);
            await report.WriteAsync(wanted).WaitAsync(HangLimit, HostMachine.RunningTime);
            return string.Concat(report._lines.Select(ToLine));
        }
        catch (Exception e)
        {
            // No failure of the search may replace that of the wait.
            return ToLine($"{Incomplete}: {e.Message}");
        }
    }

    // Records, reasons and group names come from the application, and must not forge a line or control a terminal.
    private static string ToLine(string text) => LogText.Escape(text.Length > MaxLineLength ? $"{text[..MaxLineLength]}..." : text) + "\n";

    private static TopicPartition PartitionOf(KafkaRecord record) => new(record.Topic, record.Partition);

    private static string Explain(Sighting sighting)
    {
        string input = sighting.Input is { } sent ? $"the test's record at {PartitionOf(sent)} offset {sent.Offset}" : "";
        return sighting.Clue switch
        {
            Clue.AwaitedKey => "It has the awaited key.",
            Clue.AwaitedHeaders => "It has the awaited headers.",
            Clue.InputPlace => $"It is the dead letter of {input}.",
            Clue.InputKey => $"It has the key of {input}.",
            Clue.InputValue => $"It contains the value of {input}.",
            _ => $"It has the headers of {input}.",
        };
    }

    private async Task WriteAsync(WantedRecord wanted)
    {
        if (_kafka.Client.LatestImage is null)
        {
            return;
        }

        // The latest writes are searched first, in case the limits end the search.
        IEnumerable<KafkaRequest> writes = _traffic.Where(request => request is { Api: Api.Produce, Errors.Count: 0 }).Reverse();
        List<string> written = [.. writes.SelectMany(request => request.Topics).Distinct().Where(IsOther)];
        List<TestInput> inputs = _kafka.Consumers.Inputs.ListRecentBeside(_awaitedTopic);
        _kafka.Memory.MakeRoom();
        using var reader = new TailReader(_kafka.Client.Requests, TailLimits.AfterFailure, CancellationToken.None);
        List<PartitionRange> stored = await reader.ListAsync(topic => IsOther(topic) || inputs.Exists(input => input.Partition.Topic == topic));
        ILookup<string, PartitionRange> byTopic = stored.ToLookup(range => range.Partition.Topic);
        IEnumerable<PartitionRange> others = written.Union(byTopic.Select(topic => topic.Key).Where(IsOther)).SelectMany(topic => byTopic[topic]);
        var records = new TrailRecords(_kafka, reader, wanted);
        var clues = new TrailClues(wanted, await records.ReadInputsAsync(inputs, stored));
        bool hasClues = clues.Suspects.Count > 0 || wanted.Key is not null || wanted.Headers.Count > 0;
        List<Sighting> sightings = hasClues ? [.. (await records.FindAsync(others, clues)).Take(MaxSightings)] : [];

        await WriteSightingsAsync(sightings);
        await WriteInputsAsync(clues.Suspects, inputs);
        if (reader.Gaps.Count > 0)
        {
            _lines.Add($"{Incomplete}: {reader.Gaps.Describe(MaxGaps)}.");
        }
        else if (sightings.Count == 0 && clues.Suspects.Count > 0)
        {
            _lines.Add("No other topic has a related record.");
        }

        // A report without an awaited topic lists all topics itself.
        string[] unrelated = [.. written.Except(sightings.Select(sighting => sighting.Record.Topic)).Take(Report.MaxLines)];
        if (unrelated.Length > 0 && _awaitedTopic is not null)
        {
            _lines.Add($"Clients have also written to {string.Join(", ", unrelated)}.");
        }
    }

    private bool IsOther(string topic) => topic != _awaitedTopic
        && !topic.StartsWith("__", StringComparison.Ordinal)
        && _kafka.Consumers.Inputs.IsInReach(topic, _awaitedTopic);

    private async Task WriteSightingsAsync(List<Sighting> sightings)
    {
        if (sightings.Count > 0)
        {
            _lines.Add("Other topics have related records:");
        }

        foreach (Sighting sighting in sightings)
        {
            _lines.Add($"  {sighting.Record}");
            _lines.Add($"    {Explain(sighting)}");
            if (sighting.Reason.Length > 0)
            {
                _lines.Add($"    The dead letter's reason: {sighting.Reason}");
            }

            _lines.AddRange((await DescribeGroupsAsync(sighting.Record)).Select(line => $"    {line}"));
        }
    }

    private async Task WriteInputsAsync(List<KafkaRecord> suspects, List<TestInput> inputs)
    {
        if (suspects.Count > 0)
        {
            _lines.Add(suspects.Count > MaxInputs ? $"The last {MaxInputs} records that the test has sent:" : "The test has sent:");
        }

        foreach (KafkaRecord record in suspects.Take(MaxInputs).Reverse())
        {
            _lines.Add($"  {record}");
            TestInput input = inputs.First(each => each.Partition == PartitionOf(record) && each.Offset == record.Offset);
            if (_kafka.Consumers.Inputs.WasFetched(input) is { } wasFetched)
            {
                _lines.Add(wasFetched ? "    A client has fetched it." : "    No client has fetched it.");
            }

            List<string> groups = await DescribeGroupsAsync(record);
            _lines.AddRange(groups.DefaultIfEmpty($"No group is known to read {input.Partition}.").Select(line => $"    {line}"));
        }
    }

    private async Task<List<string>> DescribeGroupsAsync(KafkaRecord record)
    {
        TopicPartition partition = PartitionOf(record);
        List<string> assigned = _kafka.Consumers.FindGroupsOf(partition);

        // A consumer that has stopped, or that assigns its partitions itself, has asked for the topic's offsets.
        IEnumerable<KafkaRequest> requests = _traffic.Where(request => request.Topics.Contains(record.Topic));
        IEnumerable<string> askers = requests.Select(request => request.Group).OfType<string>();
        List<string> lines = [];
        foreach (string group in assigned.Union(askers).Take(MaxGroups))
        {
            lines.Add(await _kafka.Group(group).DescribeProgressAsync(partition, record.Offset));
        }

        return lines;
    }
}
