using System.Text.Unicode;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;

namespace Compat.Operations.Sending;

/// <summary>
/// Chooses the encoding of each key, or of each value, of a <see cref="WritePlan"/>. The order is: a given schema, what the record names,
/// the options, and the topic's format. The last applies only to events, because a record states its own bytes.
/// </summary>
/// <remarks>The methods that encode return a description of the encoding, or null if the bytes stay as they are written.</remarks>
internal sealed class PartPlan(WriteTarget target, bool isKey, FormatChoice choice, WriteWarnings warnings)
{
    private const string KeepAdvice = "The format text turns off this warning.";

    private readonly string _side = isKey ? "key" : "value";
    private readonly RecordEncoder _encoder = new(() => target.Registry, target.Topic, warnings);
    private readonly ImportedIds _ids = new(target.Topic, isKey);
    private readonly Dictionary<string, long> _counts = [];
    private WriterSchema? _topicSchema;
    private long _line;
    private long _misfits;
    private long _plannedMisfits;
    private long _lastMisfit;
    private bool _hasJudgedText;

    private bool IsSchemaChosen => choice.Format.NeedsSchema() || choice.Subject is not null;

    private TopicFormat Format => field ??= Decide();

    /// <summary>The consumers of a topic that holds text expect more text, whatever the registry has.</summary>
    private bool KeepsText => !target.EnforcesSchemas && Format.HoldsText;

    private string? FormatWarning => Format.HasPrefix && target.IsSampleOverdue
        ? "The stored records could not be read in time. New ones get a schema id, even if the stored ones have none."
        : Format.Warning;

    private string SchemaOption => warnings.Spell($"{_side}Format", "schema");

    public void Add(RecordLine record)
    {
        if (Encode(record) is { } encoding)
        {
            _counts[encoding] = _counts.GetValueOrDefault(encoding) + 1;
        }
    }

    public void Complete()
    {
        _encoder.Restart();
        _plannedMisfits = _misfits;
        if (_misfits > 1)
        {
            warnings.Add(_lastMisfit, $"This is the last of {_misfits} {_side}s that do not fit the schema and are stored as written.");
        }
    }

    public IEnumerable<string> Describe()
    {
        foreach ((string encoding, long count) in _counts)
        {
            yield return $"Encode {WritePlan.Counted(count, _side)} as {encoding}.";
        }

        if (_plannedMisfits > 0)
        {
            yield return $"Store {WritePlan.Counted(_plannedMisfits, $"invalid {_side}")} as written.";
        }
    }

    public string? Encode(RecordLine record)
    {
        LinePart part = isKey ? record.Key : record.Value;
        if (part.IsNull && part.Stored is null)
        {
            return null;
        }

        _line = record.Line;
        part.Message ??= choice.Message;
        try
        {
            if ((part.SchemaId ?? part.Subject) is not null)
            {
                return EncodeNamed(record, part);
            }

            bool mustBeText = record.IsEvent && target.EnforcesSchemas;
            return !mustBeText && IsStoredForm(part) ? CheckStored(record, part) : EncodeText(record, part);
        }
        catch (SchemaException e)
        {
            throw new LineException(record.Line, $"The {_side} cannot be serialized. {e.Message}");
        }
    }

    private bool IsStoredForm(LinePart part)
    {
        if (part is not { IsRow: false, Format: PayloadFormat.Auto, Suffix: null, Bytes: { } bytes })
        {
            return false;
        }

        return part.Decoded is not null || (!choice.Format.IsPlain() && (bytes.Span is [< (byte)'\t', ..] || !Utf8.IsValid(bytes.Span)));
    }

    private TopicFormat Decide()
    {
        try
        {
            return target.Decide(isKey, choice);
        }
        catch (Exception e) when (e is RegistryClientException or SchemaException && !IsSchemaChosen && !target.EnforcesSchemas)
        {
            warnings.Add(_line, "registry", $"The records are not checked against a schema. {e.Message}");
            return TopicFormat.Decide(registry: null, target.Topic, isKey);
        }
    }

    /// <summary>The given schema, or else that of the options or the topic.</summary>
    private WriterSchema? FindSchema(RecordLine record)
    {
        if (target.GivenSchema(record, isKey) is { } given)
        {
            return given;
        }

        if (_topicSchema is null && Format.Schema is { } schema)
        {
            _topicSchema = new WriterSchema(schema, Format.SchemaId, Format.Subject) { Message = Format.Message };
        }

        return _topicSchema;
    }

    private void AdoptFormat(LinePart part, WriterSchema schema)
    {
        PayloadFormat format = schema == _topicSchema ? Format.Format : choice.Format;
        if (part.Format == PayloadFormat.Auto || (part.Format == PayloadFormat.Schema && format == PayloadFormat.Unprefixed))
        {
            part.Format = format;
        }
    }

    private string? EncodeText(RecordLine record, LinePart part)
    {
        if (part.Format == PayloadFormat.Auto)
        {
            part.Format = choice.Format;
        }

        if (part.Format.IsPlain())
        {
            return _encoder.Encode(record, part, schema: null);
        }

        bool isAskedFor = IsSchemaChosen || part.Format.NeedsSchema() || target.GivenSchema(record, isKey) is not null;
        if ((isAskedFor || (record.IsEvent && !KeepsText)) && FindSchema(record) is { } schema)
        {
            if (schema == _topicSchema && FormatWarning is { } warning)
            {
                warnings.Add(_line, warning);
            }

            // Scripts send malformed events on purpose, but not as CSV.
            AdoptFormat(part, schema);
            return isAskedFor || target.EnforcesSchemas || record.Value.IsRow
                ? _encoder.Encode(record, part, schema)
                : EncodeIfItFits(record, part, schema);
        }

        if (isAskedFor)
        {
            part.Subject = WireFormat.SubjectOf(target.Topic, isKey);
            return EncodeNamed(record, part);
        }

        if (record.IsEvent && !isKey && target.MissingSchemaError is { } error)
        {
            throw new SchemaException(error);
        }

        WarnOfText(record, part);
        return _encoder.Encode(record, part, schema: null);
    }

    private string? EncodeIfItFits(RecordLine record, LinePart part, WriterSchema schema)
    {
        try
        {
            return _encoder.Encode(record, part, schema);
        }
        catch (LineException e)
        {
            _misfits++;
            _lastMisfit = _line;
            warnings.Add(_line, $"misfit {_side}", $"{e.Reason} It is stored as written. "
                + $"To refuse such input, use {SchemaOption}.");
            return null;
        }
    }

    private void WarnOfText(RecordLine record, LinePart part)
    {
        if (_hasJudgedText || HasIdInHeader(record))
        {
            return;
        }

        if (!target.HasSchemaFile(isKey) && Format.Schema is null)
        {
            _hasJudgedText = true;
            string? warning = Format.Warning ?? (isKey ? null : target.WarnOfUnknownRegistry());
            if (warning is not null)
            {
                warnings.Add(_line, warning);
            }
        }
        else if (!FitsUnprefixedTopic(part))
        {
            _hasJudgedText = true;
            bool isLikeStored = !target.HasSchemaFile(isKey) && Format.HoldsText;
            string remark = isLikeStored ? $"Its latest {_side}s are text too." : "Its consumers may fail.";
            warnings.Add(_line, $"The {_side} is stored as written, although the topic has a schema. {remark} "
                + $"To encode it, use {SchemaOption}. {KeepAdvice}");
        }
    }

    private bool FitsUnprefixedTopic(LinePart part) => !target.HasSchemaFile(isKey)
        && Format is { Schema: { } schema, HasPrefix: false }
        && _ids.ExplainsUnprefixed(schema, part.Bytes ?? default, json: null);

    private bool HasIdInHeader(RecordLine record) => record.Headers?.Any(header => header.Key == WriterSchema.HeaderOf(isKey)) == true;

    /// <summary>Encodes JSON that names its subject or schema id.</summary>
    private string? EncodeNamed(RecordLine record, LinePart part)
    {
        part.IsPrinted = part.SchemaId is not null && record.Topic is not null && !target.IsCopy;
        if (part.Format == PayloadFormat.Auto)
        {
            part.Format = choice.Format;
        }

        if ((target.GivenSchema(record, isKey) ?? FindReplacement(record, part)) is { } schema)
        {
            return EncodeWithOtherSchema(record, part, schema);
        }

        if (target.IsNewRegistry && part.SchemaId is not null)
        {
            part.SchemaId = null;
            part.Stored = null;
            part.Subject ??= WireFormat.SubjectOf(target.Topic, isKey);
        }

        if (part.Subject is { } subject)
        {
            target.Provide(subject);
        }

        return _encoder.Encode(record, part, schema: null);
    }

    /// <summary>The topic's schema, if the record's id seems to come from another registry.</summary>
    private WriterSchema? FindReplacement(RecordLine record, LinePart part)
    {
        if (part.Subject is not null)
        {
            return null;
        }

        if (target.IsNewRegistry || (part.IsPrinted && choice.Subject is not null))
        {
            return FindSchema(record);
        }

        if (!int.TryParse(part.SchemaId, out int number))
        {
            return null;
        }

        var id = new SchemaId(number);
        if (_ids.Find(target.Registry, id) is null)
        {
            return part.IsPrinted ? FindSchema(record) : null;
        }

        if (_ids.UnrelatedSubject(target.Registry, id, record.Topic) is not { } unrelated)
        {
            return null;
        }

        WriterSchema? replacement = part.IsPrinted && Format.Subject is not null ? FindSchema(record) : null;
        if (replacement is null && (part.IsPrinted || Format.Subject is not null))
        {
            warnings.Add(_line, $"The {_side} names schema {id}, which belongs to {SchemaJson.Quote(unrelated)} in this registry.");
        }

        return replacement;
    }

    private string? EncodeWithOtherSchema(RecordLine record, LinePart part, WriterSchema schema)
    {
        AdoptFormat(part, schema);
        byte[] json = part.Bytes?.ToArray() ?? [.. "null"u8];
        if (part.Stored is { } stored && _ids.Explains(schema.Schema, stored, json))
        {
            return ReplaceId(record, part, stored, schema);
        }

        part.Stored = null;
        return _encoder.Encode(record, part, schema);
    }

    private string ReplaceId(RecordLine record, LinePart part, ReadOnlyMemory<byte> stored, WriterSchema schema)
    {
        AdoptFormat(part, schema);
        part.Bytes = schema.Frame(stored.Span[ImportedIds.PrefixBytes..], record, part);
        return schema.Describe(part.Format);
    }

    /// <summary>Keeps bytes that are encoded already, unless their schema id has another meaning here.</summary>
    private string? CheckStored(RecordLine record, LinePart part)
    {
        ReadOnlyMemory<byte> bytes = part.Bytes!.Value;
        if (choice.Format.IsPlain() || HasIdInHeader(record))
        {
            return null;
        }

        bool isAskedFor = IsSchemaChosen || target.GivenSchema(record, isKey) is not null;
        SchemaId? id = ImportedIds.IdOf(bytes.Span);
        if (id is not null && !isAskedFor && IsConfirmed(id, record, part))
        {
            if (Format.Format == PayloadFormat.Unprefixed)
            {
                warnings.Add(_line, $"The {_side} keeps its schema id, although the topic's latest {_side}s have none. "
                    + $"To remove it, use {SchemaOption}. {KeepAdvice}");
            }

            return null;
        }

        if ((isAskedFor || (id is not null && part.Decoded is not null)) && FindSchema(record) is { } schema)
        {
            return Convert(record, part, schema, isAskedFor);
        }

        WarnOfStored(record, part, id);
        return null;
    }

    private bool IsConfirmed(SchemaId id, RecordLine record, LinePart part)
    {
        // Without a schema, the bytes may be numbers, and each would cause a request for another id.
        if (target.RegistryOfIds is not { } registry || (Format.Schema is null && MayBeNumber(part)))
        {
            return false;
        }

        if (_ids.Find(registry, id) is not { } schema || !_ids.Explains(schema, part.Bytes!.Value, part.Decoded))
        {
            return false;
        }

        // Another topic's schema may happen to have the same fields.
        bool isFromElsewhere = part.Decoded is null && record.Topic is not null && !target.IsCopy;
        return (Format.Subject is null && !isFromElsewhere) || _ids.UnrelatedSubject(registry, id, record.Topic) is null;
    }

    private static bool MayBeNumber(LinePart part) =>
        part.Decoded is not [(byte)'{', ..] && part.Bytes!.Value.Span is { Length: sizeof(long) } or [_, not 0, ..];

    private string? Convert(RecordLine record, LinePart part, WriterSchema schema, bool isAskedFor)
    {
        ReadOnlyMemory<byte> bytes = part.Bytes!.Value;
        AdoptFormat(part, schema);
        bool mayLackId = part.Format == PayloadFormat.Unprefixed || !isAskedFor;
        if (mayLackId && _ids.ExplainsUnprefixed(schema.Schema, bytes, part.Decoded))
        {
            return null;
        }

        if (_ids.Explains(schema.Schema, bytes, part.Decoded))
        {
            return ReplaceId(record, part, bytes, schema);
        }

        string problem = $"The {_side} has bytes that do not fit {schema.Name}.";
        if (part.Decoded is [(byte)'{' or (byte)'[', ..] json && !EndsWithWindow(bytes.Span))
        {
            try
            {
                part.Bytes = json;
                part.IsPrinted = true;
                return _encoder.Encode(record, part, schema);
            }
            catch (LineException e)
            {
                part.Bytes = bytes;
                problem = e.Reason;
            }
        }

        if (isAskedFor)
        {
            throw new LineException(_line, problem);
        }

        warnings.Add(_line, $"foreign {_side}", $"{problem} It keeps its schema id, which may have another meaning here. {KeepAdvice}");
        return null;
    }

    private bool EndsWithWindow(ReadOnlySpan<byte> bytes)
    {
        foreach (int size in StreamsWindow.Sizes)
        {
            if (isKey && StreamsWindow.Describe(bytes, size) is not null)
            {
                return true;
            }
        }

        return false;
    }

    private void WarnOfStored(RecordLine record, LinePart part, SchemaId? id)
    {
        bool hasSchema = target.HasSchemaFile(isKey) || Format.Schema is not null;
        if (id is null)
        {
            if (hasSchema)
            {
                WarnOfText(record, part);
            }

            return;
        }

        if (FitsUnprefixedTopic(part))
        {
            return;
        }

        bool canMislead = part.Decoded is not null || target.IsNewRegistry || target.RegistryOfIds is not null;
        if (hasSchema || (canMislead && !MayBeNumber(part)))
        {
            warnings.Add(_line, $"foreign {_side}", $"The {_side} keeps the schema id {id}, which may have another meaning here, or none. "
                + $"To give it the topic's schema, use {SchemaOption}. {KeepAdvice}");
        }
    }
}
