using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Log.States;
using Compat.Tools.Framework;
using Compat.Tools.Reading;
using Compat.Wire;

namespace Compat.Tools.Pulling;

/// <summary>Reads the source's topics, and the offsets to copy.</summary>
internal sealed class SourceCluster(ToolRun run, KafkaClient client, LogWatch watch)
{
    public SavedState State { get; } = new();

    /// <summary>The registry's topic if it is copied whole; otherwise null.</summary>
    public string? SchemasTopic { get; private set; }

    public async Task DescribeAsync(List<string> names, bool withSchemas)
    {
        SchemasTopic = withSchemas ? PulledSchemas.Topic : null;
        names = withSchemas && !names.Contains(PulledSchemas.Topic) ? [.. names, PulledSchemas.Topic] : names;
        if (names.Find(name => name is SourceGroups.OffsetsTopic or "__transaction_state" or "__share_group_state") is { } own)
        {
            throw new ToolException($"{own} is an internal topic and cannot be pulled; --group keeps the positions of a group");
        }

        await client.DescribeTopicsAsync(names, run.Interrupted);
        foreach (string name in names)
        {
            TopicMetadata topic = await client.FindTopicAsync(name, run.Interrupted)
                ?? throw new ToolException($"topic {name} does not exist{(name == SchemasTopic ? "; --schemas URL asks a registry instead" : "")}");
            var saved = new SavedTopic(name, Math.Max(1, topic.Partitions is [var first, ..] ? first.ReplicaNodes.Count : 1));
            saved.Partitions.AddRange(topic.Partitions.Select(_ => new SavedPartition()));
            State.Topics.Add(saved);
            watch.NoteTopic(topic);
        }
    }

    /// <summary>Notes the end of every partition, and returns the slices of the selected ones.</summary>
    public async Task<List<Slice>> SelectAsync(Selection selection)
    {
        List<Slice> all = [];
        foreach (SavedTopic topic in State.Topics)
        {
            for (int index = 0; index < topic.Partitions.Count; index++)
            {
                all.Add(new Slice(new TopicPartition(topic.Name, index), topic.Partitions[index]));
            }
        }

        List<Slice> slices = all.FindAll(slice => slice.Partition.Topic != SchemasTopic && selection.Includes(slice.Partition.Partition));
        foreach (int wanted in selection.Partitions)
        {
            _ = all.Find(slice => slice.Partition.Partition == wanted) ?? throw new ToolException($"no named topic has a partition {wanted}");
        }

        List<Slice> copied = [.. slices, .. all.FindAll(slice => slice.Partition.Topic == SchemasTopic)];
        await KeepEndsAsync([.. all.Except(copied)]);

        // The stable end is asked before the end, so it is never the greater one.
        await AskAsync(copied, OffsetRequests.Earliest, false, (slice, offset) => slice.Start = offset);
        await AskAsync(copied, OffsetRequests.Latest, true, (slice, offset) => slice.Limit = slice.End = offset);
        Dictionary<TopicPartition, long> ends = await watch.ReadEndsAsync(copied.Select(slice => slice.Partition), readCommitted: false);
        foreach (Slice slice in copied)
        {
            slice.Saved.End = Math.Max(ends[slice.Partition], slice.End);
        }

        await AskAsync(selection.Since is null ? [] : slices, selection.Since ?? 0, true, (slice, offset) => slice.Start = offset < 0 ? slice.End : offset);
        await AskAsync(selection.Before is null ? [] : slices, selection.Before ?? 0, true, (slice, offset) => slice.End = offset < 0 ? slice.End : offset + Slice.LateOffsets);
        foreach (Slice slice in slices)
        {
            slice.Limit = Math.Min(slice.Limit - 1, selection.LastOffset) + 1;
            slice.End = Math.Min(slice.End, slice.Limit);
            (slice.Start, slice.Last) = (Math.Min(Math.Max(slice.Start, selection.FirstOffset), slice.End), selection.Last);
        }

        return copied;
    }

    /// <summary>A partition that is not copied keeps only its end, so the pull does not depend on its leader.</summary>
    private async Task KeepEndsAsync(List<Slice> others)
    {
        IEnumerable<TopicPartition> partitions = others.Select(slice => slice.Partition);
        AvailableOffsets ends = await AvailableOffsets.ReadAsync(client, partitions, OffsetRequests.Latest, run.Interrupted);
        foreach (Slice slice in others)
        {
            slice.Saved.End = ends.Offsets.GetValueOrDefault(slice.Partition);
            slice.Saved.Start = slice.Saved.End;
            if (ends.Failures.TryGetValue(slice.Partition, out KafkaException? failure))
            {
                PullReport.Warn(run, $"the unselected partition {slice.Partition} ends at offset 0 in the file: {failure.Message}");
            }
        }
    }

    private async Task AskAsync(List<Slice> slices, long timestamp, bool readCommitted, Action<Slice, long> keep)
    {
        var results = await client.ListOffsetsAsync(slices.Select(slice => slice.Partition), timestamp, readCommitted, run.Interrupted);
        slices.ForEach(slice => keep(slice, results[slice.Partition].OrThrow().Offset));
    }
}
