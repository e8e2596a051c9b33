namespace Compat.LoadTesting;

/// <summary>What became of the inputs. Each is received, missing or not sent.</summary>
public sealed class OutputCounts
{
    internal OutputCounts()
    {
    }

    /// <summary>The inputs whose output arrived in time.</summary>
    public long Received { get; internal set; }

    /// <summary>The acknowledged inputs without an output in time.</summary>
    public long Missing { get; internal set; }

    /// <summary>The inputs that could not be created, serialized or delivered.</summary>
    public long NotSent { get; internal set; }

    /// <summary>The failed inputs whose output arrived afterwards.</summary>
    public long Late { get; internal set; }

    /// <summary>The outputs of inputs that already had one.</summary>
    public long Repeated { get; internal set; }

    /// <summary>The outputs that were unreadable, or had no id of this run.</summary>
    public long Unmatched { get; internal set; }

    /// <summary>Whether there were inputs, and each had an output in time. Repeated outputs are allowed.</summary>
    public bool AllReceived => Received > 0 && Missing == 0 && NotSent == 0;

    /// <summary>All counts on one line.</summary>
    public override string ToString() =>
        $"outputs: {Received} received, {Missing} missing, {Late} late, {Repeated} repeated, {Unmatched} unmatched; "
        + $"inputs not sent: {NotSent}";

    internal OutputCounts Copy() => (OutputCounts)MemberwiseClone();
}
