using Compat.Coordination.Groups.Streams;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Streams;

/// <summary>Topologies as applications send them.</summary>
internal static class TopologyBuilder
{
    /// <summary>Counts words: reads "in", groups by value over a repartition topic, and keeps a state.</summary>
    public static StreamsGroupHeartbeatRequest.TopologyData Counting(int epoch = 0, string source = "in") => Of(
        epoch,
        Part("0", sources: [source], sinks: ["app-by-value-repartition"]),
        Part("1", repartition: [InternalTopic("app-by-value-repartition")], changelogs: ["app-counts-changelog"]));

    public static StreamsGroupHeartbeatRequest.TopologyData Of(int epoch, params StreamsGroupHeartbeatRequest.Subtopology[] parts) =>
        new() { Epoch = epoch, Subtopologies = [.. parts] };

    public static StreamsGroupHeartbeatRequest.Subtopology Part(
        string id,
        string[]? sources = null,
        string[]? sinks = null,
        StreamsGroupHeartbeatRequest.TopicInfo[]? repartition = null,
        string[]? changelogs = null,
        (short[] Sources, short[] Repartition)? together = null) => new()
        {
            SubtopologyId = id,
            SourceTopics = [.. sources ?? []],
            RepartitionSinkTopics = [.. sinks ?? []],
            RepartitionSourceTopics = [.. repartition ?? []],
            StateChangelogTopics = [.. (changelogs ?? []).Select(name => InternalTopic(name))],
            CopartitionGroups = together is not { } group ? [] :
                [new StreamsGroupHeartbeatRequest.CopartitionGroup { SourceTopics = [.. group.Sources], RepartitionSourceTopics = [.. group.Repartition] }],
        };

    public static StreamsGroupHeartbeatRequest.TopicInfo InternalTopic(string name, int partitions = 0) => new()
    {
        Name = name,
        Partitions = partitions,
        ReplicationFactor = -1,
        TopicConfigs = [new StreamsGroupHeartbeatRequest.KeyValue { Key = "cleanup.policy", Value = "compact" }],
    };

    public static ConfiguredTopology Configure(TestMetadata metadata, params StreamsGroupHeartbeatRequest.Subtopology[] parts) =>
        TopologyConfigurator.Configure(Topology.From(Of(0, parts)), metadata.Loader.Image.Topics);
}
