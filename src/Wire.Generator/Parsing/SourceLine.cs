using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Parsing;

/// <summary>A word of a line and its location.</summary>
internal readonly record struct Word(string Text, SourceSpan Span);

/// <summary>A line of a page that has words.</summary>
/// <param name="Level">The indentation, at two spaces a level.</param>
/// <param name="Words">The words.</param>
/// <param name="Comment">The comment lines directly above.</param>
/// <param name="Span">Where it is.</param>
internal sealed record SourceLine(int Level, IReadOnlyList<Word> Words, string Comment, SourceSpan Span);
