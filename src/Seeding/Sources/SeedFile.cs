namespace Compat.Seeding.Sources;

/// <summary>What a file holds.</summary>
public enum SeedKind
{
    /// <summary>.yaml, .yml or .json.</summary>
    Declarations,

    /// <summary>JSON, CSV or lines of key and value, also with .gz or .zst.</summary>
    Records,

    /// <summary>.tar, .tar.gz, .tgz, .tar.zst or .tzst.</summary>
    State,

    /// <summary>.avsc, .proto, or a schema in .json.</summary>
    Schema,
}

/// <summary>A file to load.</summary>
/// <param name="Path">Its path as the user wrote it, which messages use too.</param>
/// <param name="Kind">What it holds.</param>
/// <param name="Stem">Its name without folder and endings: <c>orders</c> for <c>data/orders.jsonl.gz</c>.</param>
/// <param name="Open">Opens it for reading from the start, without decompression. It may be called repeatedly, and throws <see cref="SeedException"/>.</param>
public sealed record SeedFile(string Path, SeedKind Kind, string Stem, Func<Stream> Open)
{
    /// <summary>
    /// Whether an error only skips it, with a warning. A folder with seed files may also hold CSV and schemas for other programs, and
    /// release 0.3.0 starts with such a folder.
    /// </summary>
    public bool IsOptional { get; init; }
}
