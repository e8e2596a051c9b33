namespace Compat.Checking.Histories;

/// <summary>Everything that was observed in one run. Times count from its start.</summary>
internal sealed record History
{
    /// <summary>The place of the lines of <c>--results</c>. No topic can have this name.</summary>
    public const string Results = "the results";

    public required string InputTopic { get; init; }

    public IReadOnlyList<Input> Inputs { get; init; } = [];

    public IReadOnlyList<Sighting> Sightings { get; init; } = [];

    /// <summary>The timeline. It explains a verdict and never decides one, because it may be incomplete.</summary>
    public IReadOnlyList<Step> Steps { get; init; } = [];

    public ClientFacts Client { get; init; } = new();

    public bool HasFaultHit { get; init; }

    /// <summary>Null unless the scenario plans a series of kills.</summary>
    public KillCount? Kills { get; init; }

    /// <summary>Why the run is incomplete; null if it is not.</summary>
    public string? Problem { get; init; }

    /// <summary>How long the run waited without progress before it gave up on an output.</summary>
    public TimeSpan Settle { get; init; }

    /// <summary>The exits without progress that ended the run; 0 if it ended otherwise.</summary>
    public int FatalExits { get; init; }

    /// <summary>Whether the final stop needed a kill, so that the application could not write what it still held.</summary>
    public bool IsStopForced { get; init; }
}

/// <summary>How many of a scenario's planned kills have happened.</summary>
internal sealed record KillCount(int Hit, int Planned)
{
    public override string ToString() => $"{Hit} of {Planned} kills hit";
}

/// <summary>A record that the check has sent. Numbers ascend in the order of sending.</summary>
internal sealed record Input(int Number, int Sample, int Partition, long Offset)
{
    public string? Key { get; init; }

    public string? Value { get; init; }

    public TimeSpan SentAt { get; init; }

    /// <summary>What is wrong with a poison record; null for a valid one.</summary>
    public string? Poison { get; init; }

    public InputState State { get; init; }
}

internal enum InputState
{
    /// <summary>Kafka would deliver it again.</summary>
    Uncommitted,

    /// <summary>Every group has committed past it, or a share group is done with it.</summary>
    Committed,

    /// <summary>A share consumer has rejected it.</summary>
    Rejected,
}

/// <summary>An input's id in a committed record that the application wrote, or in a line of the results.</summary>
internal sealed record Sighting(int Input, string Place, int Partition, long Offset, TimeSpan At)
{
    /// <summary>Whether the application reads this topic itself, and has not committed the record.</summary>
    public bool IsPending { get; init; }
}
