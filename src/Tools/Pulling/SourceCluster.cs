using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Log.States;
using Compat.Tools.Configs;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Pulling;

/// <summary>Reads everything from the source except the records: topics, settings, group positions and offsets.</summary>
internal sealed class SourceCluster(ToolRun run, KafkaClient client)
{
    private const string OffsetsTopic = "__consumer_offsets";
    private const sbyte TopicSource = 1;

    private readonly Dictionary<string, SavedTopic> _topics = [];

    public SavedState State { get; } = new();

    /// <summary>The registry's topic if it is copied whole; otherwise null.</summary>
    public string? SchemasTopic { get; private set; }

    public async Task DescribeAsync(List<string> names, bool withSchemas)
    {
        SchemasTopic = withSchemas ? PulledSchemas.Topic : null;
        names = withSchemas && !names.Contains(PulledSchemas.Topic) ? [.. names, PulledSchemas.Topic] : names;
        if (names.Find(name => name is OffsetsTopic or "__transaction_state" or "__share_group_state") is { } own)
        {
            throw new ToolException($"{own} is an internal topic and cannot be pulled; --group keeps the positions of a group");
        }

        await client.DescribeTopicsAsync(names, run.Interrupted);
        foreach (string name in names)
        {
            TopicMetadata topic = await client.FindTopicAsync(name, run.Interrupted)
                ?? throw new ToolException($"topic {name} does not exist{(name == SchemasTopic ? "; --schemas URL asks a registry instead" : "")}");
            State.Topics.Add(_topics[name] = new SavedTopic(name, Math.Max(1, topic.Partitions is [var first, ..] ? first.ReplicaNodes.Count : 1)));
            _topics[name].Partitions.AddRange(topic.Partitions.Select(_ => new SavedPartition()));
        }

        // Version 1 is the first that tells a topic's own settings from the broker's.
        (await client.SendAsync(Destination.Any, client.Request(ConfigRequests.OfTopics(names), minVersion: 1), errorOf: null, run.Interrupted)).Results.ForEach(KeepSettings);
    }

    public async Task ReadGroupsAsync(IReadOnlyList<string> groups)
    {
        // FindCoordinator would create the topic. A user who may not see it asks each broker instead, which creates nothing.
        ErrorCode offsetsTopic = groups.Count > 0 && await client.DescribeTopicsAsync([OffsetsTopic], run.Interrupted) is [var topic] ? topic.Error : ErrorCode.UnknownTopicOrPartition;
        foreach (string id in groups.Distinct())
        {
            Dictionary<TopicPartition, long> offsets = offsetsTopic == ErrorCode.None ? await client.CommittedOffsetsAsync(id, run.Interrupted) : [];
            foreach (int broker in offsetsTopic is ErrorCode.None or ErrorCode.UnknownTopicOrPartition ? [] : client.Metadata.Brokers.Keys.ToArray())
            {
                try
                {
                    offsets = offsets.Count > 0 ? offsets : await client.CommittedOffsetsAsync(id, new Destination.Broker(broker), run.Interrupted);
                }
                catch (KafkaException e) when (e.Error is ErrorCode.NotCoordinator or ErrorCode.GroupIdNotFound)
                {
                    // Another broker has the group, or none.
                }
            }

            KeepPositions(id, offsets);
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

        // The stable end is asked before the end, so it is never the greater one.
        await AskAsync(all, OffsetRequests.Earliest, false, (slice, offset) => slice.Start = offset);
        await AskAsync(all, OffsetRequests.Latest, true, (slice, offset) => slice.Limit = slice.End = offset);
        await AskAsync(all, OffsetRequests.Latest, false, (slice, offset) => slice.Saved.Start = slice.Saved.End = Math.Max(offset, slice.End));
        await AskAsync(selection.Since is null ? [] : slices, selection.Since ?? 0, true, (slice, offset) => slice.Start = offset < 0 ? slice.End : offset);
        await AskAsync(selection.Before is null ? [] : slices, selection.Before ?? 0, true, (slice, offset) => slice.End = offset < 0 ? slice.End : offset + Slice.LateOffsets);
        foreach (Slice slice in slices)
        {
            slice.Limit = Math.Min(slice.Limit - 1, selection.LastOffset) + 1;
            slice.End = Math.Min(slice.End, slice.Limit);
            (slice.Start, slice.Last) = (Math.Min(Math.Max(slice.Start, selection.FirstOffset), slice.End), selection.Last);
        }

        return [.. slices, .. all.FindAll(slice => slice.Partition.Topic == SchemasTopic)];
    }

    /// <summary>Moves each position into its slice. A client would otherwise reset it, and by default skip to the end.</summary>
    public void MovePositions()
    {
        foreach (SavedGroup group in State.Groups)
        {
            for (int i = 0; i < group.Positions.Count; i++)
            {
                SavedPosition position = group.Positions[i];
                SavedPartition partition = _topics[position.Topic].Partitions[position.Partition];
                group.Positions[i] = new SavedPosition(position.Topic, position.Partition, Math.Clamp(position.Offset, partition.Start, partition.End));
            }
        }
    }

    private async Task AskAsync(List<Slice> slices, long timestamp, bool readCommitted, Action<Slice, long> keep)
    {
        var results = await client.ListOffsetsAsync(slices.Select(slice => slice.Partition), timestamp, readCommitted, run.Interrupted);
        slices.ForEach(slice => keep(slice, results[slice.Partition].OrThrow().Offset));
    }

    private void KeepSettings(DescribeConfigsResponse.DescribeConfigsResult result)
    {
        if (result.ErrorCode != ErrorCode.None)
        {
            // The right to read a topic does not include this one.
            PullReport.Warn(run, $"the settings of {result.ResourceName} are left out, because DescribeConfigs failed: {result.ErrorCode.Message()}");
        }

        foreach (DescribeConfigsResponse.DescribeConfigsResourceResult setting in result.Configs)
        {
            // Throttles name the source's nodes.
            if (setting is { ConfigSource: TopicSource, IsSensitive: false, Value: { } value } && !setting.Name.EndsWith(".throttled.replicas", StringComparison.Ordinal))
            {
                _topics.GetValueOrDefault(result.ResourceName)?.Settings[setting.Name] = value;
            }
        }
    }

    private void KeepPositions(string id, Dictionary<TopicPartition, long> offsets)
    {
        var group = new SavedGroup(id);
        foreach ((TopicPartition partition, long offset) in offsets)
        {
            if (partition.Partition < _topics.GetValueOrDefault(partition.Topic)?.Partitions.Count)
            {
                group.Positions.Add(new SavedPosition(partition.Topic, partition.Partition, offset));
            }
        }

        if (group.Positions.Count > 0)
        {
            State.Groups.Add(group);
        }
        else
        {
            PullReport.Warn(run, $"group {id} has no position in these topics");
        }
    }
}
