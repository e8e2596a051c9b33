using Compat.Wire.Records;

namespace Compat.Operations.Filtering;

/// <summary>A part of a <see cref="RecordFilter"/> that tests records.</summary>
internal interface ICondition
{
    bool Matches(in Record record, RecordText text);

    TermFacts Explain();
}
