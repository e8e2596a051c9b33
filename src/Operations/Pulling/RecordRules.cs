using Compat.Operations.Filtering;
using Compat.Operations.Findings;
using Compat.Operations.Masking;
using Compat.Wire.Records;

namespace Compat.Operations.Pulling;

/// <summary>What happens to each record of one topic: it is selected, then masked, and its schemas are noted.</summary>
internal sealed class RecordRules(string topic, Selection selection, RecordMask? mask, PulledSchemas schemas, PullContext context)
{
    // A record that stayed undecoded for lack of evidence would pass a filter that excludes it, such as -key.id=7.
    private readonly RecordText _text = new(schemas, topic)
    {
        Key = { Decoder = { TrustsSchemaIds = true } },
        Value = { Decoder = { TrustsSchemaIds = true } },
    };

    private bool _hasWarned;

    public bool Masks => mask is not null;

    public bool Selects(in Record record)
    {
        bool matches = selection.Matches(record, _text);
        if (matches && !_hasWarned && selection.MatchedUndecoded(record, _text))
        {
            _hasWarned = true;
            context.Found(FindingKind.Partial, $"the filter cannot exclude records of {topic} that it cannot decode; a schema needs --registry");
        }

        return matches;
    }

    public void Append(in Record record, RecordBatchBuilder batch)
    {
        schemas.Note(topic, record);
        if (mask is null)
        {
            batch.Append(record);
        }
        else
        {
            mask.Append(record, batch);
        }
    }
}
