using System.Text.Json.Serialization;

namespace Compat.Web.Console.Why;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(WhyReply))]
internal sealed partial class WhyJson : JsonSerializerContext;

/// <summary>The reason for one group, or for any consumer. Times are milliseconds since 1970.</summary>
internal record GroupReason
{
    private readonly Reason _reason;

    internal GroupReason(Reason reason, GroupFacts? group)
    {
        _reason = reason;
        Group = group?.Id;
        if (group is { Share: { } share, Delivery.Count: > 0 })
        {
            Deliveries = group.Delivery.Count;
            DeliveryLimit = group.ShowsSettings ? share.Delivery.DeliveryCount : null;
        }
    }

    public string? Group { get; }

    public string Reason => _reason.Code;

    public string Message => _reason.Message;

    public string? Remedy => _reason.Remedy;

    public long? Until => JsonNumbers.Known(_reason.UntilMs);

    public string? Setting => _reason.Setting;

    public string? Link => _reason.Link;

    public long? Behind => JsonNumbers.Known(_reason.BehindOffset);

    public string? Member => _reason.Member?.Report.Id;

    public string? Client => _reason.Member?.Activity?.Link;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Deliveries { get; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? DeliveryLimit { get; }
}

/// <summary>The reason for the requested group. A request without a group also gets the reasons of the topic's groups.</summary>
internal sealed record WhyReply : GroupReason
{
    internal WhyReply(Reason reason, GroupFacts? group)
        : base(reason, group)
    {
    }

    public required string Topic { get; init; }

    public required int Partition { get; init; }

    public required long Offset { get; init; }

    public required long Now { get; init; }

    [JsonPropertyOrder(1)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BlockingTransaction? Transaction { get; init; }

    [JsonPropertyOrder(1)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? GroupCount { get; init; }

    [JsonPropertyOrder(1)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<GroupReason>? Groups { get; init; }
}

/// <summary>The open transaction that hides a record.</summary>
internal sealed record BlockingTransaction
{
    public required string? Id { get; init; }

    public required string ProducerId { get; init; }

    public required long FirstOffset { get; init; }

    public required string? State { get; init; }

    public required long? Started { get; init; }

    public required long? Ends { get; init; }

    public required string? ClientId { get; init; }

    /// <summary>The id of its client's page.</summary>
    public required string? Client { get; init; }
}
