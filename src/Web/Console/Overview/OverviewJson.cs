using System.Text.Json.Serialization;
using Compat.Web.Console.Groups;
using Compat.Web.Console.Problems;

namespace Compat.Web.Console.Overview;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(OverviewReply))]
[JsonSerializable(typeof(ThroughputReply))]
[JsonSerializable(typeof(FlowReply))]
internal sealed partial class OverviewJson : JsonSerializerContext;

/// <summary>The cluster's totals and problems.</summary>
internal sealed record OverviewReply
{
    public required string Bootstrap { get; init; }

    /// <summary>The unfenced brokers. Without a quorum nobody fences a broker, so only those that answer count.</summary>
    public required int Brokers { get; init; }

    public required int RegisteredBrokers { get; init; }

    public required int Topics { get; init; }

    public required int Groups { get; init; }

    public required long Lag { get; init; }

    /// <summary>Includes the problems beyond the limit of the list.</summary>
    public required int ProblemCount { get; init; }

    public required IReadOnlyList<Problem> Problems { get; init; }
}

/// <summary>The records that were written in each step. It is incomplete if only the busiest topics are counted.</summary>
internal sealed record ThroughputReply(long From, long StepMs, IReadOnlyList<long> Records, bool Complete, IReadOnlyList<string> Missing);

/// <summary>Some topics with their producers and groups. Rates are records per second, and null while they are unknown.</summary>
internal sealed record FlowReply
{
    public required IReadOnlyList<FlowProducer> Producers { get; init; }

    public required IReadOnlyList<FlowTopic> Topics { get; init; }

    public required IReadOnlyList<FlowGroup> Groups { get; init; }

    /// <summary>All producers of the listed topics.</summary>
    public required int ProducerCount { get; init; }

    /// <summary>All topics that match the filter.</summary>
    public required int TopicCount { get; init; }

    /// <summary>All groups of the listed topics.</summary>
    public required int GroupCount { get; init; }

    public required IReadOnlyList<string> Missing { get; init; }
}

internal sealed record FlowProducer(string Name, string Link, int Clients, bool Connected, IReadOnlyList<FlowWrite> Writes);

internal sealed record FlowWrite(string Topic, double? Rate);

internal sealed record FlowTopic(string Name, double? Rate, int UnavailablePartitions);

internal sealed record FlowGroup(string Id, int Members, IReadOnlyList<FlowRead> Reads);

/// <summary>The rate is that at which the group's committed offsets advance.</summary>
internal sealed record FlowRead(string Topic, double? Rate, long? Lag, LagAccuracy LagAccuracy, bool Growing);
