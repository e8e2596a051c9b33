using Compat.Operations.Records;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;

namespace Compat.Operations.Sending;

/// <summary>Applies the decisions of <see cref="EncodingRules"/> to the keys, or to the values, of a <see cref="WritePlan"/>.</summary>
/// <remarks>The methods that encode return a description of the encoding, or null if the bytes stay as they are written.</remarks>
internal sealed class PartPlan(TopicLookup lookup, WriteWarnings warnings)
{
    private readonly RecordEncoder _encoder = new(lookup.Target, warnings);
    private readonly EncodingMessages _messages = new(lookup, warnings);
    private readonly Dictionary<string, long> _counts = [];
    private long _misfits;

    private string Side => _messages.Side;

    /// <summary>Encodes a part, and counts it for the plan.</summary>
    public void Add(RecordLine record)
    {
        if (Encode(record) is { } encoding)
        {
            _counts[encoding] = _counts.GetValueOrDefault(encoding) + 1;
        }
    }

    public IEnumerable<string> Describe()
    {
        foreach ((string encoding, long count) in _counts)
        {
            yield return $"Encode {WritePlan.Counted(count, Side)} as {encoding}.";
        }

        if (_misfits > 0)
        {
            yield return $"Store {WritePlan.Counted(_misfits, $"invalid {Side}")} as written.";
        }
    }

    public string? Encode(RecordLine record)
    {
        LinePart part = lookup.IsKey ? record.Key : record.Value;
        if (part.IsNull && part.Stored is null)
        {
            return null;
        }

        try
        {
            var input = PartInput.Of(record, part, lookup.Choice, lookup.Target.Policy);
            var facts = new PartFacts(lookup, record, part);
            EncodingDecision decision = EncodingRules.Decide(input, lookup.Target.Policy, facts);
            if (decision.Action == EncodingAction.Refuse)
            {
                throw new LineException(record.Line, _messages.Refusal(decision, facts));
            }

            CheckMessageApplies(record, decision, input, facts);
            _messages.Report(record.Line, decision, input, facts);
            return Apply(record, part, decision, input, facts);
        }
        catch (SchemaException e)
        {
            throw new LineException(record.Line, $"The {Side} cannot be serialized. {e.Message}");
        }
    }

    private void CheckMessageApplies(RecordLine record, EncodingDecision decision, in PartInput input, PartFacts facts)
    {
        if (lookup.Choice.Message is not { } message || input.IsSerialized || input.IsCopy)
        {
            return;
        }

        if (decision.Schema == SchemaOrigin.None || facts.SchemaOf(decision.Schema) is { Schema.Type: not SchemaType.Protobuf })
        {
            throw new LineException(record.Line, $"The {Side} gets no Protobuf schema, so it has no message. Do not use {warnings.Spell($"{Side}Message", message)}.");
        }
    }

    private string? Apply(RecordLine record, LinePart part, EncodingDecision decision, in PartInput input, PartFacts facts)
    {
        part.Format = decision.Format;
        part.Message ??= lookup.Choice.Message;
        part.IsPrinted = input.IsPrinted(lookup.Target.Policy);
        if (decision.Action == EncodingAction.Keep || facts.SchemaOf(decision.Schema) is not { } schema)
        {
            ProvideSubject(part, decision.Schema);
            return _encoder.Encode(record, part, schema: null);
        }

        if (decision.Action == EncodingAction.ReplaceId)
        {
            schema.Schema.DemandNoWriteRule();
            part.Bytes = schema.Frame(facts.Bytes.Span[ImportedIds.PrefixBytes..], record, part);
            return schema.Describe(part.Format);
        }

        ReadOnlyMemory<byte>? serialized = input.IsSerialized ? part.Bytes : null;
        if (decision.Action == EncodingAction.EncodeDecoded)
        {
            part.Bytes = part.Decoded;
            part.IsPrinted = true;
        }

        if (input.NamesId || input.NamesSubject)
        {
            // Those bytes belong to the schema that was replaced.
            part.Stored = null;
        }

        try
        {
            return _encoder.Encode(record, part, schema);
        }
        catch (LineException e) when (decision.KeepsMisfit && e.Finding is null && schema.Schema.WriteRule is null)
        {
            _misfits++;
            part.Bytes = serialized ?? part.Bytes;
            _messages.ReportMisfit(record.Line, e.Reason);
            return null;
        }
    }

    private void ProvideSubject(LinePart part, SchemaOrigin source)
    {
        if (source == SchemaOrigin.Subject)
        {
            part.Subject ??= WireFormat.SubjectOf(lookup.Target.Topic, lookup.IsKey);
            part.Stored = part.SchemaId is null ? part.Stored : null;
            part.SchemaId = null;
        }

        if (part.Subject is { } subject)
        {
            lookup.Target.Provide(subject);
        }
    }
}
