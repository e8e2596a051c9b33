namespace Compat.Schemas.Formats;

/// <summary>One reason why a reader's schema cannot read a writer's data.</summary>
/// <param name="Kind">Confluent's name for it, such as READER_FIELD_MISSING_DEFAULT_VALUE.</param>
/// <param name="Path">Where it is in the schema.</param>
/// <param name="Description">What differs, and what to change.</param>
public sealed record Incompatibility(string Kind, string Path, string Description);

/// <summary>The circumstances of a comparison.</summary>
/// <param name="ReaderIsNew">True for a backward check and false for a forward check. Descriptions say "new" and "old" accordingly.</param>
/// <param name="IsLenient">The compatibility policy LENIENT, which only JSON Schema knows.</param>
public readonly record struct Comparison(bool ReaderIsNew, bool IsLenient = false)
{
    /// <summary>What a description calls the reader's schema.</summary>
    public string Reader => ReaderIsNew ? "new" : "old";

    /// <summary>What a description calls the writer's schema.</summary>
    public string Writer => ReaderIsNew ? "old" : "new";
}
