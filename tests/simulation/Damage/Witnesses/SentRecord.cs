namespace Compat.Simulation.Damage.Witnesses;

/// <summary>A record that a client has sent. No two of a partition have the same key and value.</summary>
/// <param name="Key">Its key; empty for none.</param>
/// <param name="Value">Its value; null for a tombstone.</param>
/// <param name="Transaction">Its transaction; null for none.</param>
internal sealed record SentRecord(string Key, string? Value, SentTransaction? Transaction)
{
    /// <summary>The acknowledged offset.</summary>
    public long? Offset { get; set; }

    public TimeSpan? AcknowledgedAt { get; set; }

    /// <summary>Whether the log may also have it at another offset, after a retry.</summary>
    public bool MayRepeat { get; set; }

    /// <summary>Whether a <see cref="Loss"/> covers it.</summary>
    public bool MayBeLost { get; set; }

    /// <summary>Its time and leader epoch, once it was seen in a log.</summary>
    public (long TimestampMs, int LeaderEpoch)? Seen { get; set; }

    public bool IsCommitted => Transaction is null ? Offset is not null : Transaction.IsCommitted == true;

    public bool MayBeCommitted => Transaction?.IsCommitted != false;

    public override string ToString() => $"the {(Value is null ? "tombstone" : "record")} at offset {Offset}";
}
