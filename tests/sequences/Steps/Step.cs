namespace Compat.Sequences.Tests;

/// <summary>A call of a client's method. It names offsets as percentages of the log and ids by their owners, so it depends on no answer.</summary>
internal sealed record Step(string Name, Json Arguments)
{
    public static Step Restart { get; } = Of("restart");

    public static Step Of(string name, object? arguments = null) => new(name, Json.Of(arguments ?? new object()));

    public override string ToString() => $"{Name} {Arguments}";
}

/// <summary>A record to write. The size is null for a tombstone. The hour counts from the sequence's start, and is null for no timestamp.</summary>
internal sealed record RecordShape(string? Key, int? Size, int? Hour);

/// <summary>Makes a method a step. Recordings contain the names of its parameters, and its result is the answer.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class StepAttribute(string name) : Attribute
{
    public string Name => name;

    /// <summary>Whether the step changes nothing, so that a comparison can continue after it has differed.</summary>
    public bool IsQuery { get; set; }
}
