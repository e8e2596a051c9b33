using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Repeating;
using Compat.Operations.Tracing;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Producing;

/// <summary>Finds out where the inputs without an output went, after a load has failed. It is used once.</summary>
internal sealed class MissingInputs(KafkaClient client, OutputLedger ledger, SampleCycle samples, OutputText text)
{
    private const int MaxGaps = 3;
    private const int MaxNames = 5;
    private const int MaxReasonLength = 300;

    private readonly Dictionary<string, Sightings> _topics = [];
    private readonly List<string> _lines = [];

    /// <summary>Lines for the user. A failure of the search is one of them, so that it does not replace that of the load.</summary>
    /// <param name="inputEnds">The offset after the last input in each partition.</param>
    /// <param name="outputs">The topics that lack the outputs.</param>
    /// <param name="interrupted">Ends the search.</param>
    public async Task<List<string>> FindAsync(
        Dictionary<TopicPartition, long> inputEnds, IEnumerable<string> outputs, CancellationToken interrupted)
    {
        HashSet<string> skipped = [.. outputs, .. inputEnds.Keys.Select(partition => partition.Topic)];
        using var reader = new TailReader(client, TailLimits.AfterFailure, interrupted);
        await reader.GuardAsync(stop => DescribeGroupsAsync(inputEnds, stop));
        await reader.ReadTailsAsync(await reader.ListAsync(topic => !skipped.Contains(topic)), (in record, partition, in _) =>
        {
            Examine(record, partition);
            return true;
        });

        IEnumerable<Sightings> found = _topics.Values.OrderByDescending(topic => topic.Inputs.Count).Take(MaxNames);
        _lines.InsertRange(0, found.Select(topic => topic.Describe()));
        if (reader.Gaps.Count > 0)
        {
            _lines.Add($"The search for the missing inputs is incomplete: {reader.Gaps.Describe(MaxGaps)}.");
        }
        else if (_topics.Count == 0)
        {
            _lines.Add("No other topic has the id of a missing input.");
        }

        return _lines.ConvertAll(line => OutputWriter.Escape(line));
    }

    private static string DescribeGroup(GroupView group, Dictionary<TopicPartition, long> inputEnds)
    {
        foreach ((TopicPartition partition, long end) in inputEnds)
        {
            long committed = group.Offsets.FirstOrDefault(offset => offset.Partition == partition)?.Offset ?? -1;
            if (committed < end)
            {
                string progress = committed < 0 ? "nothing" : $"only offset {committed}";
                return $"Group {group.Id} has committed {progress} in {partition}, where the inputs end at {end}.";
            }
        }

        return $"Group {group.Id} has committed all inputs, so it will not read them again.";
    }

    private async Task DescribeGroupsAsync(Dictionary<TopicPartition, long> inputEnds, CancellationToken cancellation)
    {
        List<GroupView> groups = await client.ListGroupViewsAsync().WaitAsync(cancellation);
        groups = await client.WithOffsetsAsync(groups).WaitAsync(cancellation);
        IEnumerable<GroupView> readers = groups.Where(group => group.Offsets.Any(offset => inputEnds.ContainsKey(offset.Partition)));
        _lines.AddRange(readers.Take(MaxNames)
            .Select(group => DescribeGroup(group, inputEnds))
            .DefaultIfEmpty("No group is known to have a commit in the partitions of the inputs."));
    }

    private void Examine(in Record record, TopicPartition partition)
    {
        string topic = partition.Topic;
        List<long> missing = [.. samples.FindSent(text.Of(record, topic), ledger.Inputs).Where(ledger.IsMissing)];
        if (missing.Count == 0)
        {
            return;
        }

        if (!_topics.ContainsKey(topic))
        {
            string reason = AnyLetter.TryRead(partition.Partition, record)?.Reason ?? "";
            _topics[topic] = new Sightings(partition, record.Offset, reason[..Math.Min(reason.Length, MaxReasonLength)]);
        }

        _topics[topic].Inputs.UnionWith(missing);
    }

    /// <summary>The missing inputs in one topic, with the place and the reason of the first.</summary>
    private sealed record Sightings(TopicPartition Partition, long Offset, string Reason)
    {
        public HashSet<long> Inputs { get; } = [];

        public string Describe() => $"{Partition.Topic} has {Inputs.Count} of the missing inputs, such as {Partition} offset {Offset}."
            + (Reason.Length > 0 ? $" The dead letter's reason: {Reason}" : "");
    }
}
