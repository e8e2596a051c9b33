using System.Text.Json;
using System.Text.Json.Serialization;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Groups;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(MoveRequest))]
[JsonSerializable(typeof(MovePlan))]
internal sealed partial class MoveJson : JsonSerializerContext;

/// <summary>The body of <c>POST groups/G/offsets</c>. The time is a text or a number.</summary>
internal sealed record MoveRequest(
    string? To,
    JsonElement Time,
    RequestNumber Count,
    RequestNumber Offset,
    IReadOnlyList<string?>? Topics,
    IReadOnlyList<RequestNumber>? Partitions);

internal sealed record MovePlan(int PartitionCount, IReadOnlyList<MovedPartition> Partitions) : PlanReply;

/// <summary>The note says why the new offset is not the one that was asked for.</summary>
internal sealed record MovedPartition(string Topic, int Partition, long? Old, long? New, long? Lag, string? Note);
