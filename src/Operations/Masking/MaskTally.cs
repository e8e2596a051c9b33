namespace Compat.Operations.Masking;

/// <summary>What was masked in the keys, the values or the headers of one topic.</summary>
public sealed class MaskTally
{
    /// <summary>The limit of <see cref="Fields"/>.</summary>
    public const int MaxFields = 50;

    /// <summary>The names of the masked fields, as the records spell them.</summary>
    public HashSet<string> Fields { get; } = [];

    /// <summary>The payloads in which single fields were masked.</summary>
    public long ByField { get; internal set; }

    /// <summary>The payloads that were masked whole.</summary>
    public long Whole { get; internal set; }

    /// <summary>Those of <see cref="Whole"/> for which the rules name fields.</summary>
    public long Unreadable { get; internal set; }

    /// <summary>The Protobuf fields that were dropped because the schema lacks them.</summary>
    public long UnknownFields { get; internal set; }

    /// <summary>The records in which this part still has the value of a masked field.</summary>
    public long Repeats => Repeated.Count;

    /// <summary>The masked field of one of <see cref="Repeats"/>.</summary>
    public string? RepeatedField => Repeated.Field;

    internal RepeatedValues Repeated { get; } = new();
}
