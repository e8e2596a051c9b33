using Compat.Log;
using Compat.Log.Configuration;

namespace Compat.Web.Console.Why;

/// <summary>What the log holds at an offset.</summary>
internal enum Presence
{
    Present,
    Deleted,
    Compacted,
    Damaged,
    NotWritten,
}

/// <summary>What the leader of a partition knows of an offset. Times are milliseconds since 1970.</summary>
internal sealed class RecordFacts
{
    public required string Topic { get; init; }

    public required int Partition { get; init; }

    public required long Offset { get; init; }

    public required LogConfig Config { get; init; }

    /// <summary>Whether the caller may not know the values of <see cref="Config"/>.</summary>
    public bool HidesSettings { get; set; }

    public Presence Presence { get; set; }

    public RecordStates States { get; set; }

    public long StartOffset { get; init; }

    public long EndOffset { get; init; }

    /// <summary>The number of replicas in sync.</summary>
    public int InSync { get; init; }

    /// <summary>Whether that number reaches min.insync.replicas.</summary>
    public bool HasEnoughInSync { get; init; }

    /// <summary>When the record is due by its own timestamp.</summary>
    public long DueMs { get; set; }

    /// <summary>The first offset that is not due.</summary>
    public long DelayedOffset { get; init; }

    /// <summary>When that offset is due.</summary>
    public long DelayedDueMs { get; init; }

    /// <summary>The record's own open transaction, or else the one in front. Null if that one has ended and its marker is not replicated.</summary>
    public TransactionFacts? Transaction { get; set; }
}

/// <summary>An open transaction. All but its producer id and first offset may be unknown, or hidden from the caller.</summary>
internal sealed class TransactionFacts
{
    public required long ProducerId { get; init; }

    public required long FirstOffset { get; init; }

    public string? Id { get; set; }

    /// <summary>The coordinator's name for its state.</summary>
    public string? State { get; set; }

    /// <summary>Whether it is undecided. An unknown state counts as that.</summary>
    public bool IsOngoing => State is null or "Ongoing";

    public long StartedMs { get; set; } = -1;

    /// <summary>When the coordinator aborts it.</summary>
    public long EndsMs { get; set; } = -1;

    public string? Client { get; set; }

    public string? ClientLink { get; set; }

    /// <summary>Whether all connections of that client are closed.</summary>
    public bool IsClientGone { get; set; }
}
