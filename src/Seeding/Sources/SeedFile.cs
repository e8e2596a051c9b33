namespace Compat.Seeding.Sources;

/// <summary>What a file holds, according to its ending.</summary>
public enum SeedKind
{
    /// <summary>.yaml, .yml or .json.</summary>
    Declarations,

    /// <summary>.jsonl or .ndjson, also with .gz or .zst.</summary>
    Records,

    /// <summary>.tar, .tar.gz, .tgz, .tar.zst or .tzst.</summary>
    State,
}

/// <summary>A file to load.</summary>
/// <param name="Path">Its path as the user wrote it, which messages use too.</param>
/// <param name="Kind">What it holds.</param>
/// <param name="Stem">Its name without folder and endings: <c>orders</c> for <c>data/orders.jsonl.gz</c>.</param>
/// <param name="Open">Opens it for reading from the start, without decompression. It may be called repeatedly, and throws <see cref="SeedException"/>.</param>
public sealed record SeedFile(string Path, SeedKind Kind, string Stem, Func<Stream> Open);
