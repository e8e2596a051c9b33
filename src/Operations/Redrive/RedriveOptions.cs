using Compat.Client.Producing;
using Compat.Operations.Findings;

namespace Compat.Operations.Redrive;

/// <summary>Selects the dead letters that a <see cref="RedriveRun"/> sends back. A filter that is not set matches all.</summary>
public sealed record RedriveOptions
{
    /// <summary>The dead-letter topic.</summary>
    public required string Topic { get; init; }

    /// <summary>The framework that wrote the dead letters. Without this and <see cref="To"/>, only those of share groups count.</summary>
    public LetterFormat? Headers { get; init; }

    /// <summary>The topic that gets the records instead of their source.</summary>
    public string? To { get; init; }

    /// <summary>Where a team's own dead letters have their original.</summary>
    public LetterEnvelope Envelope { get; init; } = new();

    /// <summary>How a new key chooses its partition in <see cref="To"/>; by default as the stored keys did.</summary>
    public KeyPartitioner? Partitioner { get; init; }

    /// <summary>Whether Spring's dead letters are sent instead of their originals.</summary>
    public bool SendsCopies { get; init; }

    /// <summary>The findings that keep no dead letter from being sent.</summary>
    public AllowedFindings Allowed { get; init; }

    /// <summary>More headers to remove. A name that ends in * is a prefix.</summary>
    public IReadOnlyList<string> DroppedHeaders { get; init; } = [];

    /// <summary>The search that a dead letter itself must match.</summary>
    public LetterSearch? Search { get; init; }

    /// <summary>The topic of the original records.</summary>
    public string? SourceTopic { get; init; }

    /// <summary>The partition of the original records.</summary>
    public int? SourcePartition { get; init; }

    /// <summary>The lowest original offset.</summary>
    public long FirstOffset { get; init; }

    /// <summary>The highest original offset.</summary>
    public long LastOffset { get; init; } = long.MaxValue;

    /// <summary>The group that dead-lettered them.</summary>
    public string? Group { get; init; }

    /// <summary>Text that the dead letter's reason must contain.</summary>
    public string? Reason { get; init; }

    /// <summary>The earliest timestamp of a dead letter, ms since 1970.</summary>
    public long SinceMs { get; init; } = long.MinValue;

    /// <summary>The exclusive upper bound of its timestamp.</summary>
    public long BeforeMs { get; init; } = long.MaxValue;

    /// <summary>The <see cref="RedriveResult.Ends"/> of a preview, to leave the dead letters that arrived after it.</summary>
    public IReadOnlyList<long>? Ends { get; init; }

    /// <summary>Whether a dead letter may be chosen. The others are treated like those after the <see cref="Limit"/>.</summary>
    public Func<DeadLetter, bool>? MayChoose { get; init; }

    /// <summary>The maximum number of records to send.</summary>
    public long Limit { get; init; } = long.MaxValue;

    /// <summary>True to list them and send nothing.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Receives each chosen dead letter of a dry run, with the reason if it cannot be sent.</summary>
    public Action<DeadLetter, string?>? OnListed { get; init; }

    /// <summary>Receives each dead letter whose record is committed.</summary>
    public Action<DeadLetter>? OnSent { get; init; }

    /// <summary>Whether the user may write to a topic, if that is known. Otherwise a dry run cannot foresee a refusal.</summary>
    public Func<string, bool>? MayWrite { get; init; }

    /// <summary>The transactional id of all runs for this topic, so that they fence each other.</summary>
    public string TransactionalId => $"compat-redrive-{Topic}";

    /// <summary>The maximum number of records in a transaction. Each transaction waits for several flushes.</summary>
    public int TransactionRecords { get; init; } = 5_000;

    /// <summary>Another run counts as ended when it has stored no progress for this long.</summary>
    public TimeSpan QuietTime { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a temporary failure is retried. A transaction that another process has left open may last as long.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(90);

    /// <summary>Whether only the dead letters of share groups count.</summary>
    public bool IsForShareGroups => Headers is null && To is null && !Envelope.IsUsed;

    /// <summary>Whether dead letters that an earlier run sent back are selected too.</summary>
    internal bool SendsAgain { get; init; }

    /// <summary>Wolverine writes with Confluent.Kafka.</summary>
    internal KeyPartitioner DefaultPartitioner => Headers == LetterFormat.Wolverine ? KeyPartitioner.Librdkafka : KeyPartitioner.Java;

    internal bool FiltersBySource => SourceTopic is not null || FiltersByPlace;

    internal bool FiltersByPlace => SourcePartition is not null || FirstOffset > 0 || LastOffset < long.MaxValue;

    /// <summary>Why the options cannot be used together; null if they can.</summary>
    public string? FindConflict() => this switch
    {
        { SendsCopies: true } when Headers != LetterFormat.Spring => "--copies needs --headers spring",
        _ when Envelope.FindConflict(this) is { } conflict => conflict,
        { Partitioner: not null, To: null, Envelope.IsUsed: false } when Headers != LetterFormat.Wolverine =>
            "--partitioner needs --to; without it, a record returns to its source partition",
        _ when To == Topic => "--to must differ from the dead-letter topic",
        _ when DroppedHeaders.Any(name => name.Length == 0 || name[..^1].Contains('*')) =>
            "--drop-header needs a name, in which only the last character may be *",
        _ => null,
    };
}
