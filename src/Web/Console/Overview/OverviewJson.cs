using System.Text.Json.Serialization;
using Compat.Web.Console.Problems;

namespace Compat.Web.Console.Overview;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(OverviewReply))]
[JsonSerializable(typeof(ThroughputReply))]
internal sealed partial class OverviewJson : JsonSerializerContext;

/// <summary>The cluster's totals and problems.</summary>
internal sealed record OverviewReply
{
    public required string Bootstrap { get; init; }

    public required int Brokers { get; init; }

    public required int Topics { get; init; }

    public required int Groups { get; init; }

    public required long Lag { get; init; }

    /// <summary>Includes the problems beyond the limit of the list.</summary>
    public required int ProblemCount { get; init; }

    public required IReadOnlyList<Problem> Problems { get; init; }
}

/// <summary>The records that were written in each step. It is incomplete if only the busiest topics are counted.</summary>
internal sealed record ThroughputReply(long From, long StepMs, IReadOnlyList<long> Records, bool Complete, IReadOnlyList<string> Missing);
