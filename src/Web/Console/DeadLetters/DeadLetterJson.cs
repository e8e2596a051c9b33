using System.Text.Json;
using System.Text.Json.Serialization;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.DeadLetters;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(DeadLetterList))]
[JsonSerializable(typeof(ProbeReply))]
[JsonSerializable(typeof(RedriveRequest))]
[JsonSerializable(typeof(RedrivePlan))]
internal sealed partial class DeadLetterJson : JsonSerializerContext;

internal sealed record DeadLetterList(IReadOnlyList<DeadLetterTopic> Topics, IReadOnlyList<string> Missing)
{
    /// <summary>Only the reply to <c>frameworks=true</c> has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<FrameworkTopic>? Frameworks { get; init; }
}

/// <summary>Whether a framework's dead letters are found so far. False does not prove that there are none.</summary>
internal sealed record ProbeReply(bool Found);

/// <summary>A topic with the dead letters of a framework, and the value of <c>headers</c> that reads them.</summary>
internal sealed record FrameworkTopic(string Topic, string Headers);

internal sealed record DeadLetterTopic(string Topic, long Waiting, long SentBack, bool Complete, IReadOnlyList<DeadLetterCause> Causes)
{
    /// <summary>What could not be counted. Only the reply for a single topic has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Missing { get; init; }
}

/// <summary>The dead letters with one group, source and reason. Their delivery counts are from MinDeliveries to Deliveries.</summary>
internal sealed record DeadLetterCause(string Group, string Source, string Reason, int MinDeliveries, int Deliveries, long Count, long Newest);

/// <summary>The options of <c>compat redrive</c>. Each is a text, a number or a flag, and DropHeader may be an array.</summary>
internal sealed record RedriveRequest(
    JsonElement Source,
    JsonElement Partition,
    JsonElement Offsets,
    JsonElement Group,
    JsonElement Reason,
    JsonElement Since,
    JsonElement Before,
    JsonElement Limit,
    JsonElement Headers,
    JsonElement To,
    JsonElement TopicFrom,
    JsonElement KeyFrom,
    JsonElement KeyAs,
    JsonElement ValueFrom,
    JsonElement ValueAs,
    JsonElement HeadersFrom,
    JsonElement HeadersAs,
    JsonElement Partitioner,
    JsonElement Copies,
    JsonElement Allow,
    JsonElement AllowCompacted,
    JsonElement DropHeader,
    JsonElement Where,
    JsonElement Ends,
    JsonElement Again);

internal sealed record RedrivePlan(
    long Count, IReadOnlyList<RedriveTarget> Partitions, IReadOnlyList<LeftLetters> Left, IReadOnlyList<ListedLetter> Letters) : PlanReply
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>A sentence for each term of <c>where</c>, on how it was read.</summary>
    public IReadOnlyList<string> Terms { get; init; } = [];

    /// <summary>The end offsets that were read, separated by commas.</summary>
    public string Ends { get; init; } = "";
}

internal sealed record RedriveTarget(string Topic, int Partition, long Count);

internal sealed record LeftLetters(string Reason, int Count);

internal sealed record ListedLetter(
    int Partition,
    string Offset,
    string Source,
    int SourcePartition,
    string SourceOffset,
    string Group,
    string Reason,
    int Deliveries,
    long Timestamp,
    string? Problem,
    string? Destination,
    int? DestinationPartition)
{
    /// <summary>The start of the key that is sent.</summary>
    public string? Key { get; init; }

    /// <summary>The start of the value that is sent.</summary>
    public string? Value { get; init; }
}
