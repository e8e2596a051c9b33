using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Operations.States;
using Compat.Wire;

namespace Compat.Operations.Pulling;

/// <summary>Reads the source's topics, and the offsets to copy.</summary>
internal sealed class SourceCluster(PullContext context, KafkaClient client, LogWatch watch)
{
    private const int MaxPolls = 20;

    private static readonly TimeSpan PollDelay = TimeSpan.FromMilliseconds(100);

    public SavedState State { get; } = new();

    /// <summary>The registry's topic if it is copied whole; otherwise null.</summary>
    public string? SchemasTopic { get; private set; }

    /// <summary>Whether selections and masks skip a topic, because they would damage its content.</summary>
    public bool IsCopiedWhole(string topic) => topic == SchemasTopic || topic == ProgressTopic.Name;

    public async Task DescribeAsync(List<string> names, bool withSchemas)
    {
        SchemasTopic = withSchemas ? PulledSchemas.Topic : null;
        if (withSchemas && !names.Contains(PulledSchemas.Topic))
        {
            names = [.. names, PulledSchemas.Topic];
        }

        if (names.Find(name => name is SourceGroups.OffsetsTopic or "__transaction_state" or "__share_group_state") is { } own)
        {
            throw new PullException($"{own} is an internal topic and cannot be pulled; --group keeps the positions of a group");
        }

        await client.DescribeTopicsAsync(names, context.Cancellation);
        foreach (string name in names)
        {
            if (name == ProgressTopic.Name && await client.FindTopicAsync(name, context.Cancellation) is null)
            {
                context.Warn($"there is no redrive progress to copy; the first redrive that sends a record creates {name}");
                continue;
            }

            string advice = name == SchemasTopic ? "; --schemas URL asks a registry instead" : "";
            TopicMetadata topic = await client.FindTopicAsync(name, context.Cancellation)
                ?? throw new PullException($"topic {name} does not exist{advice}");
            var saved = new SavedTopic(name, Math.Max(1, topic.Partitions is [var first, ..] ? first.ReplicaNodes.Count : 1));
            saved.Partitions.AddRange(topic.Partitions.Select(_ => new SavedPartition()));
            State.Topics.Add(saved);
            watch.NoteTopic(topic);
        }
    }

    /// <summary>Reports dead letters that are copied without their redrive progress. The topics must have their settings.</summary>
    public async Task ReportMissingProgressAsync()
    {
        List<string> names = [.. State.Topics.Where(ProgressTopic.IsNeededBy).Select(topic => topic.Name)];
        if (names.Count == 0 || State.Topics.Exists(topic => topic.Name == ProgressTopic.Name))
        {
            return;
        }

        string text = DescribeMissingProgress(names);
        List<TopicMetadata> described = await client.DescribeTopicsAsync([ProgressTopic.Name], context.Cancellation);
        if (described is [{ Error: ErrorCode.TopicAuthorizationFailed }])
        {
            context.Warn($"{text} if it exists, which you may not see");
        }
        else if (described is [{ Error: not ErrorCode.UnknownTopicOrPartition }])
        {
            context.Warn(text);
        }
    }

    /// <summary>The same for other dead-letter topics. It reads records.</summary>
    public async Task WarnOfOtherProgressAsync()
    {
        List<string> others = [.. State.Topics.Where(topic => !ProgressTopic.IsNeededBy(topic)).Select(topic => topic.Name)];
        if (!others.Contains(ProgressTopic.Name) && await RedrivenTopics.FindAsync(client, others, context.Cancellation) is [_, ..] names)
        {
            context.Warn(DescribeMissingProgress(names));
        }
    }

    private static string DescribeMissingProgress(List<string> names) =>
        $"the redrive progress of {string.Join(", ", names)} is left out, so a redrive in the copy may repeat records; "
        + $"also pull the topic {ProgressTopic.Name}";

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

        List<Slice> slices = all.FindAll(slice => !IsCopiedWhole(slice.Partition.Topic) && selection.Includes(slice.Partition.Partition));
        foreach (int wanted in selection.Partitions)
        {
            if (!all.Exists(slice => slice.Partition.Partition == wanted))
            {
                throw new PullException($"no named topic has a partition {wanted}");
            }
        }

        List<Slice> copied = [.. slices, .. all.FindAll(slice => IsCopiedWhole(slice.Partition.Topic))];
        await KeepEndsAsync([.. all.Except(copied)]);

        // The stable end is asked before the end, so it is never the greater one.
        await AskAsync(copied, OffsetRequests.Earliest, false, (slice, offset) => slice.Start = offset);
        await AskAsync(copied, OffsetRequests.Latest, true, (slice, offset) => slice.End = offset);
        Dictionary<TopicPartition, long> ends = await watch.ReadEndsAsync(copied.Select(slice => slice.Partition), readCommitted: false);
        foreach (Slice slice in copied)
        {
            slice.Saved.End = Math.Max(ends[slice.Partition], slice.End);
        }

        await ReportBlockedAsync(copied, selection);
        if (selection.Since is { } since)
        {
            await AskAsync(slices, since, true, (slice, offset) => slice.Start = offset < 0 ? slice.End : offset);
        }

        // Timestamps need not ascend, so a time does not end a slice.
        foreach (Slice slice in slices)
        {
            slice.End = Math.Min(slice.End - 1, selection.LastOffset) + 1;
            slice.Start = Math.Min(Math.Max(slice.Start, selection.FirstOffset), slice.End);
            slice.Last = selection.Last;
            slice.IsNamed = selection.HasRange;
        }

        return copied;
    }

    /// <summary>
    /// Reports the slices that an open transaction ends early. A busy topic always has one, so that matters only before a named end,
    /// or in a search.
    /// The stable end is read again, because new records also leave it behind the end.
    /// </summary>
    private async Task ReportBlockedAsync(List<Slice> slices, Selection selection)
    {
        List<Slice> blocked = slices.FindAll(IsBlocked);
        for (int poll = 0; poll < MaxPolls && blocked.Exists(slice => poll == 0 || NeedsEnd(slice)); poll++)
        {
            await Task.Delay(poll == 0 ? TimeSpan.Zero : PollDelay, context.Time, context.Cancellation);
            await AskAsync(blocked, OffsetRequests.Latest, true, (slice, end) => slice.End = Math.Clamp(end, slice.End, slice.Saved.End));
            blocked = blocked.FindAll(IsBlocked);
        }

        HashSet<Slice> pastTime = [];
        if (selection.Before is { } before && blocked.Count > 0)
        {
            await AskAsync(blocked, before, true, (slice, offset) => pastTime.UnionWith(offset >= 0 && !IsCopiedWhole(slice.Partition.Topic) ? [slice] : []));
        }

        foreach (Slice slice in blocked)
        {
            string text = $"the offsets {slice.End}-{slice.Saved.End - 1} of {slice.Partition} are left out, because an open "
                + "transaction begins there; pull again when it has ended, or find it with compat transactions";
            context.ReportOmission(text, wereAskedFor: NeedsEnd(slice) && !pastTime.Contains(slice));
        }

        bool IsBlocked(Slice slice) => slice.End < slice.Saved.End && (IsCopiedWhole(slice.Partition.Topic) || selection.LastOffset >= slice.End);

        bool NeedsEnd(Slice slice) => selection.HasEnd || selection.IsSearch || IsCopiedWhole(slice.Partition.Topic);
    }

    /// <summary>A partition that is not copied keeps only its end, so the pull does not depend on its leader.</summary>
    private async Task KeepEndsAsync(List<Slice> others)
    {
        IEnumerable<TopicPartition> partitions = others.Select(slice => slice.Partition);
        AvailableOffsets ends = await AvailableOffsets.ReadAsync(client, partitions, OffsetRequests.Latest, context.Cancellation);
        foreach (Slice slice in others)
        {
            slice.Saved.End = ends.Offsets.GetValueOrDefault(slice.Partition);
            slice.Saved.Start = slice.Saved.End;
            if (ends.Failures.TryGetValue(slice.Partition, out KafkaException? failure))
            {
                context.Warn($"the unselected partition {slice.Partition} ends at offset 0 in the file: {failure.Message}");
            }
        }
    }

    private async Task AskAsync(List<Slice> slices, long timestamp, bool readCommitted, Action<Slice, long> keep)
    {
        var results = await client.ListOffsetsAsync(
            slices.Select(slice => slice.Partition), timestamp, readCommitted, context.Cancellation);
        slices.ForEach(slice => keep(slice, results[slice.Partition].OrThrow().Offset));
    }
}
