using Compat.Wire.Records;

namespace Compat.Operations.Filtering;

/// <summary>A part of a <see cref="RecordFilter"/> that tests records.</summary>
internal interface ICondition
{
    /// <summary>Whether it excludes records by their key, their value or a field of those.</summary>
    bool ExcludesByContent { get; }

    bool Matches(in Record record, RecordText text);

    /// <summary>Whether the record that has just matched might not match if it were decoded.</summary>
    bool MatchedUndecoded(in Record record, RecordText text);

    TermFacts Explain();
}
