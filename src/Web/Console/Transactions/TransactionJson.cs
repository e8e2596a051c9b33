using System.Text.Json.Serialization;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Transactions;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(TransactionListReply))]
[JsonSerializable(typeof(AbortRequest))]
[JsonSerializable(typeof(AbortPlan))]
internal sealed partial class TransactionJson : JsonSerializerContext;

/// <summary>The list is restricted if the caller may not describe every transactional id.</summary>
internal sealed record TransactionListReply(IReadOnlyList<ListedTransaction> Transactions, int Total, IReadOnlyList<string> Missing, bool Restricted);

/// <summary>The start time keeps the request from aborting a later transaction of the same id.</summary>
internal sealed record AbortRequest(RequestNumber Started);

internal sealed record TransactionPartition(
    string Topic,
    int Partition,
    string? FirstOffset,
    long? Hidden,
    bool HiddenIsEstimate,
    IReadOnlyList<string> Groups);

/// <summary>An open transaction. Producer ids and offsets are strings, because JavaScript's numbers cannot hold 64 bits.</summary>
internal abstract record TransactionDescription
{
    private readonly OpenTransaction _open;

    protected TransactionDescription(OpenTransaction open) => _open = open;

    public string Id => _open.Id;

    public string State => _open.State;

    public string ProducerId => $"{_open.ProducerId}";

    public int ProducerEpoch => _open.ProducerEpoch;

    public long Started => _open.StartedMs;

    public long AgeMs => _open.AgeMs;

    public int TimeoutMs => _open.TimeoutMs;

    public long LeftMs => _open.LeftMs;

    public string Effect => _open.Effect;

    public string? Client => _open.Client?.Id;

    public string? ClientName => _open.Client?.Name;

    public bool Disconnected => _open.IsDisconnected;

    public bool CommitsOffsets => _open.CommitsOffsets;

    public int PartitionCount => _open.PartitionCount;

    public IReadOnlyList<TransactionPartition> Partitions => _open.Partitions.ConvertAll(held => new TransactionPartition(
        held.Partition.Topic,
        held.Partition.Partition,
        held.FirstOffset < 0 ? null : $"{held.FirstOffset}",
        JsonNumbers.Known(held.Hidden),
        held.IsEstimate,
        held.Groups));
}

internal sealed record ListedTransaction : TransactionDescription
{
    internal ListedTransaction(OpenTransaction open, bool mayAbort)
        : base(open) => MayAbort = mayAbort;

    [JsonPropertyOrder(1)]
    public bool MayAbort { get; }
}

/// <summary>The members of a <see cref="PlanReply"/> and of its transaction, in one object.</summary>
internal sealed record AbortPlan : TransactionDescription
{
    internal AbortPlan(OpenTransaction open)
        : base(open)
    {
    }

    public required bool DryRun { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PlanId { get; init; }

    public required string Plan { get; init; }

    public required string? Command { get; init; }
}
