using System.Text;
using System.Text.Json;
using Compat.Client.Producing;
using Compat.Operations.Filtering;
using Compat.Operations.Findings;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Text;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>Takes the originals out of the dead letters of a <see cref="LetterEnvelope"/>. It may block while it asks a registry.</summary>
internal sealed class EnvelopeReader(RedriveOptions options)
{
    private const string HeaderPrefix = "header.";
    private const int MaxDepth = 1000;

    private static readonly string[] NamesOfKeys = ["KEY", "ORIGINALKEY", "SOURCEKEY", "RECORDKEY", "MESSAGEKEY", "KAFKAKEY"];

    private readonly LetterEnvelope _envelope = options.Envelope;
    private readonly PayloadText _text = new(options.Envelope.Schemas, options.Topic, isKey: false) { Decoder = { TrustsSchemaIds = true } };
    private (StoredRecord Letter, EnvelopeField Root)? _last;

    /// <summary>The original's topic, or why the dead letter names none.</summary>
    public (string? Topic, string? Problem) TopicOf(StoredRecord letter)
    {
        string missing = $"the dead letter has no topic's name in {_envelope.TopicFrom}";
        try
        {
            return Read(letter, _envelope.TopicFrom!, PartEncoding.Text, "") is [_, ..] name ? (Encoding.UTF8.GetString(name), null) : (null, missing);
        }
        catch (FormatException e)
        {
            return (null, e.InnerException is null ? missing : $"{missing}: {e.Message}");
        }
    }

    /// <summary>The original, without the headers that were read; or why it cannot be taken out.</summary>
    public (StoredRecord? Record, string? Problem) Open(StoredRecord letter)
    {
        try
        {
            string?[] read = [HeaderOf(_envelope.TopicFrom), HeaderOf(_envelope.KeyFrom), HeaderOf(_envelope.ValueFrom)];
            StoredRecord original = letter with
            {
                Key = _envelope.KeyFrom is { } key ? Read(letter, key, _envelope.KeyAs, "--key-as") : letter.Key,
                Value = _envelope.ValueFrom is { } value ? Read(letter, value, _envelope.ValueAs, "--value-as") : letter.Value,
                Headers = _envelope.HeadersFrom is { } headers ? ReadHeaders(letter, headers) : [.. letter.Headers.Where(header => !read.Contains(header.Key))],
            };
            return FindLeftPart(letter) is { } left ? (null, left) : (original, null);
        }
        catch (FormatException e)
        {
            return (null, e.Message);
        }
    }

    private static string? HeaderOf(string? place) =>
        place?.StartsWith(HeaderPrefix, StringComparison.Ordinal) == true ? place[HeaderPrefix.Length..] : null;

    private static byte[]? Decode(EnvelopeField field, string place, PartEncoding? encoding, string option) => field.Bytes ?? (field.Json.ValueKind, encoding) switch
    {
        (JsonValueKind.Null, _) => null,
        (JsonValueKind.String, null) => throw new FormatException($"the field {place} is a string; {option} with {LetterEnvelope.Encodings} says what it holds"),
        (JsonValueKind.String, PartEncoding.Json) when EventJson.IsContainer(Utf8Of(field)) =>
            throw new FormatException($"the field {place} is a string with JSON in it, which json would send in quotes; {option} text sends its content"),
        (_, null or PartEncoding.Json) => Encoding.UTF8.GetBytes(field.Json.GetRawText()),
        (JsonValueKind.String, PartEncoding.Text) => Utf8Of(field),
        (JsonValueKind.String, _) => FromBase64(Utf8Of(field), place),
        _ => throw new FormatException($"the field {place} is no string; {option} json sends it as it is written"),
    };

    private static byte[] Utf8Of(EnvelopeField text)
    {
        try
        {
            return Encoding.UTF8.GetBytes(text.Json.GetString()!);
        }
        catch (InvalidOperationException e)
        {
            throw new FormatException("a string of the dead letter is not valid Unicode", e);
        }
    }

    private static byte[] FromBase64(byte[] text, string place)
    {
        try
        {
            return Convert.FromBase64String(Encoding.UTF8.GetString(text));
        }
        catch (FormatException)
        {
            throw new FormatException($"{place} is not base 64");
        }
    }

    /// <exception cref="FormatException">The place is missing, or does not fit the encoding.</exception>
    private byte[]? Read(StoredRecord letter, string place, PartEncoding? encoding, string option)
    {
        if (HeaderOf(place) is not { } name)
        {
            return Decode(Find(letter, place), place, encoding, option);
        }

        RecordHeader[] found = [.. letter.Headers.Where(header => header.Key == name)];
        byte[]? bytes = found is [.., var last] ? last.Value?.ToArray() : throw new FormatException($"the dead letter has no header {name}");
        return encoding == PartEncoding.Base64 && bytes is not null ? FromBase64(bytes, place) : bytes;
    }

    private List<RecordHeader> ReadHeaders(StoredRecord letter, string place)
    {
        // Protobuf leaves out an empty map or list.
        EnvelopeField? field = RootOf(letter).Find(place) ?? (_text.Type == SchemaType.Protobuf ? null : Find(letter, place));
        return field?.Json.ValueKind switch
        {
            null or JsonValueKind.Null => [],
            JsonValueKind.Object => [.. field.Members.Select(member => Header(member.Name, member.Value))],
            JsonValueKind.Array => [.. field.Items.Select(OfItem)],
            _ => throw Malformed(),
        };

        RecordHeader OfItem(EnvelopeField item)
        {
            (EnvelopeField? name, EnvelopeField? value) = item.Items.ToList() is [var first, var second]
                ? (first, second)
                : (Named(item, "key") ?? Named(item, "name"), Named(item, "value"));
            return name?.Json.ValueKind == JsonValueKind.String ? Header(Encoding.UTF8.GetString(Utf8Of(name)), value) : throw Malformed();
        }

        RecordHeader Header(string name, EnvelopeField? value)
        {
            // A number among strings can only mean its text.
            PartEncoding? encoding = value?.Json.ValueKind == JsonValueKind.String ? _envelope.HeadersAs : null;
            return new RecordHeader(name, ProducerRecord.BytesOf(value is null ? null : Decode(value, place, encoding, "--headers-as")));
        }

        FormatException Malformed() => new($"the field {place} is neither an object nor a list of names and values");

        static EnvelopeField? Named(EnvelopeField item, string name) =>
            item.Members.FirstOrDefault(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
    }

    /// <summary>A sentence if the envelope has a key or headers beside the value, and no option takes them out.</summary>
    private string? FindLeftPart(StoredRecord letter)
    {
        if (_envelope.ValueFrom is not { } place || HeaderOf(place) is not null || options.Allowed.Contains(FindingKind.AlteredData))
        {
            return null;
        }

        string parent = place[..(place.LastIndexOf('.') + 1)];
        EnvelopeField root = RootOf(letter);
        IEnumerable<(string Name, EnvelopeField Value)> beside = parent == "" ? [] : root.Find(parent[..^1])?.Members ?? [];
        foreach ((string path, EnvelopeField field) in root.Members.Concat(beside.Select(member => (parent + member.Name, member.Value))))
        {
            string name = CsvRow.LooseName(path[(path.LastIndexOf('.') + 1)..]);
            bool hasHeaders = _envelope.HeadersFrom is null && name.EndsWith("HEADERS", StringComparison.Ordinal) && (field.Members.Any() || field.Items.Any());
            bool hasKey = _envelope.KeyFrom is null && letter.Key is null && NamesOfKeys.Contains(name) && field.Json.ValueKind != JsonValueKind.Null;
            if (path != place && (hasHeaders || hasKey))
            {
                return $"the original would lose its field {path}; {(hasKey ? "--key-from" : "--headers-from")} {path} restores it, and --allow altered-data leaves it out";
            }
        }

        return null;
    }

    private EnvelopeField Find(StoredRecord letter, string place) => RootOf(letter).Find(place) ?? throw new FormatException($"the dead letter has no field {place}");

    private EnvelopeField RootOf(StoredRecord letter)
    {
        if (_last is null || !ReferenceEquals(_last.Value.Letter.Value, letter.Value))
        {
            _last = (letter, Parse(letter));
        }

        return _last.Value.Root;
    }

    private EnvelopeField Parse(StoredRecord letter)
    {
        using var batch = new RecordBatchBuilder();
        batch.Append(0, null, letter.Value, [.. letter.Headers]);
        PayloadDecoder decoder = _text.Decoder;
        byte[] json = letter.Value ?? [];
        foreach (Record record in new RecordBatch(batch.Build()).Records())
        {
            _text.Reset();
            _text.Of(record);
            json = decoder.Kind == PayloadKind.Schema ? [.. decoder.Brief(record)] : json;
        }

        try
        {
            using var document = JsonDocument.Parse(json.AsMemory(SavedText.LengthOfUtf8Mark(json)), new JsonDocumentOptions { MaxDepth = MaxDepth });
            return EnvelopeField.Of(document.RootElement.Clone(), decoder.Schema, decoder.MessageName);
        }
        catch (JsonException e)
        {
            string cause = ImportedIds.IdOf(json) is null ? "is not valid JSON"
                : $"has a schema id, and cannot be decoded: {_text.Problem?.TrimEnd('.') ?? "--registry is needed"}";
            throw new FormatException($"the dead letter's value {cause}", e);
        }
    }
}
