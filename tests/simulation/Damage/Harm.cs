namespace Compat.Simulation.Damage;

/// <summary>What happens to one file of a node, or to its folders.</summary>
internal enum Harm
{
    Bit,
    Byte,

    /// <summary>A decimal digit becomes another one, so that a text file stays readable.</summary>
    Digit,
    Cut,

    /// <summary>A range of bytes becomes zeros.</summary>
    Zeros,
    Emptied,
    Missing,

    /// <summary>The file is missing with all others of its base offset, as a segment with its indexes.</summary>
    MissingWithSiblings,

    /// <summary>The folder of one partition returns to the backup. It is missing if the backup lacks it.</summary>
    FolderReturn,

    /// <summary>The whole disk returns to the backup.</summary>
    NodeReturn,
}
