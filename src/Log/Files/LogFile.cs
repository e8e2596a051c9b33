namespace Compat.Log.Files;

/// <summary>How a change of a file's content is noticed.</summary>
internal enum DamageCheck
{
    /// <summary>The content has a checksum.</summary>
    Checksum,

    /// <summary>The content is compared with the log's batches.</summary>
    Batches,

    /// <summary>The content is compared with the cluster's metadata.</summary>
    Metadata,

    /// <summary>Nothing checks the content, because no change of it alters what a client reads.</summary>
    Harmless,
}

/// <summary>A kind of file in a log's folder.</summary>
/// <param name="Name">The name. That of a segment's file begins with <see cref="AnyOffset"/>.</param>
/// <param name="Check">How its damage is noticed.</param>
internal sealed record LogFile(string Name, DamageCheck Check)
{
    /// <summary>Stands for the 20 digits of an offset.</summary>
    public const string AnyOffset = "<offset>";

    /// <summary>Whether the content is durable before anything relies on it.</summary>
    public bool IsFlushed { get; init; }

    /// <summary>Whether a start keeps the file.</summary>
    public bool IsKept { get; init; } = true;

    /// <summary>Whether a move to another log directory copies the file.</summary>
    public bool IsMoved { get; init; } = true;
}
