using Compat.Wire;

namespace Compat.Operations.Tracing;

/// <summary>A record of a trace. The members are the JSON of <c>compat trace</c> and of the console. Texts are untrusted.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The offset.</param>
/// <param name="Timestamp">Milliseconds since 1970; negative if the record has none.</param>
/// <param name="Key">The start of the key.</param>
/// <param name="Value">The start of the value.</param>
/// <param name="Link">Why it belongs to the trace.</param>
internal sealed record Hop(string Topic, int Partition, long Offset, long Timestamp, string? Key, string? Value, HopLink Link)
{
    /// <summary>The time since the previous hop; null for the first one, or without timestamps.</summary>
    public long? DelayMs { get; set; }

    /// <summary>The producer of its batch; null unless that is idempotent.</summary>
    public long? ProducerId { get; init; }

    /// <summary>The id of the producer that wrote it in a transaction, if the coordinator still knows that producer.</summary>
    public string? TransactionalId { get; set; }

    public HopLetter? DeadLetter { get; init; }

    /// <summary>The first groups that read its partition. Those that have not passed it come first.</summary>
    public List<HopGroup> Groups { get; set; } = [];

    /// <summary>The number of all such groups.</summary>
    public int GroupCount { get; set; }

    internal bool IsTransactional { get; init; }

    internal RecordPlace Place => new(new TopicPartition(Topic, Partition), Offset);
}

/// <param name="Kind"><c>start</c>, <c>search</c>, <c>key</c>, <c>id</c>, <c>dead-letter</c> or <c>source</c>.</param>
/// <param name="Message">The evidence as a sentence.</param>
internal sealed record HopLink(string Kind, string Message);

/// <summary>What the headers of a dead letter or a retry say. Each part is null if they lack it.</summary>
/// <param name="Reason">The start of the failure's text.</param>
/// <param name="Group">The group that has failed.</param>
/// <param name="Source">The position of the record that has failed.</param>
internal sealed record HopLetter(string? Reason, string? Group, string? Source);

/// <summary>Where a group is in the partition of a hop.</summary>
/// <param name="Group">Its id.</param>
/// <param name="State"><c>passed</c>, <c>before</c>, <c>stuck</c> or <c>unknown</c>.</param>
/// <param name="Offset">Its committed offset, or the start offset of a share group; null if it has none.</param>
/// <param name="Members">The number of its members.</param>
/// <param name="Message">The facts as sentences.</param>
internal sealed record HopGroup(string Group, string State, long? Offset, int Members, string Message);
