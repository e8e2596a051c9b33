using System.Text;
using System.Text.Unicode;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Operations.Masking;

/// <summary>Masks the records of one topic. What it cannot read, it masks whole. One thread at a time may use it.</summary>
public sealed class RecordMask
{
    private readonly string _topic;
    private readonly ISchemaLookup _schemas;
    private readonly RepeatFinder _repeats = new();

    /// <summary>Creates a mask without rules.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="schemas">The schemas that records name.</param>
    /// <param name="pseudonyms">Shared by all topics whose hashes must agree.</param>
    public RecordMask(string topic, ISchemaLookup schemas, Pseudonyms pseudonyms)
    {
        _topic = topic;
        _schemas = schemas;
        Keys = new MaskSet(pseudonyms) { Repeats = _repeats };
        Values = new MaskSet(pseudonyms) { Repeats = _repeats };
        Headers = new MaskSet(pseudonyms) { Repeats = _repeats };
    }

    /// <summary>The rules for keys.</summary>
    public MaskSet Keys { get; }

    /// <summary>The rules for values.</summary>
    public MaskSet Values { get; }

    /// <summary>The rules for headers. A header's name counts as the name of a field.</summary>
    public MaskSet Headers { get; }

    /// <summary>Whether different keys may have become equal.</summary>
    public bool MayMergeKeys { get; private set; }

    /// <summary>Appends the masked record at its own offset.</summary>
    public void Append(in Record record, RecordBatchBuilder batch)
    {
        var headers = new RecordHeader[record.Headers.Count];
        int count = 0;
        foreach (RecordHeaderView header in record.Headers)
        {
            if (TryMask(header, out headers[count]))
            {
                count++;
            }
        }

        int keyStart = _repeats.Position;
        ReadOnlyMemory<byte>? key = null;
        ReadOnlyMemory<byte>? value = null;
        if (!record.IsKeyNull)
        {
            key = Mask(Keys, record.Key, record.Headers, isKey: true);
            MayMergeKeys |= !Keys.OnlyHashes(Keys.Applied) && !key.Value.Span.SequenceEqual(record.Key);
        }

        int valueStart = _repeats.Position;
        if (!record.IsValueNull)
        {
            value = Mask(Values, record.Value, record.Headers, isKey: false);
        }

        _repeats.Count(0, keyStart, Headers.Tally.Repeated);
        _repeats.Count(keyStart, valueStart, Keys.Tally.Repeated);
        _repeats.Count(valueStart, _repeats.Position, Values.Tally.Repeated);
        _repeats.Clear();
        batch.AppendAt(record.Offset, record.Timestamp, key, value, headers.AsSpan(0, count));
    }

    /// <summary>Whether a header is neither text nor of the size of a binary number or UUID.</summary>
    private static bool IsOpaque(ReadOnlySpan<byte> value)
    {
        bool isText = Utf8.IsValid(value) && !value.ContainsAnyInRange((byte)'\0', (byte)'\b');
        return !isText && value.Length is not (1 or 2 or 4 or 8 or 16);
    }

    private bool TryMask(RecordHeaderView header, out RecordHeader masked)
    {
        masked = header.ToHeader();
        if (Headers.Count == 0 || masked.Key is "__key_schema_id" or "__value_schema_id")
        {
            _repeats.AddKept(header.Value);
            return true;
        }

        ulong selection = Headers.Enter(Headers.Start(), Encoding.UTF8.GetString(header.Key));
        if (selection == 0 && IsOpaque(header.Value))
        {
            selection = Headers.Whole();
        }

        if (JsonMask.TryApply(Headers, selection, header.Value, out byte[]? json))
        {
            masked = masked with { Value = json ?? header.Value.ToArray() };
        }
        else if (!header.IsValueNull)
        {
            masked = masked with { Value = Headers.Apply(selection, header.Value).ToArray() };
        }

        Headers.Finish();
        return !Headers.Removes(selection);
    }

    private byte[] Mask(MaskSet rules, ReadOnlySpan<byte> data, RecordHeaders headers, bool isKey)
    {
        if (rules.Count == 0 || data.IsEmpty)
        {
            _repeats.AddKept(data);
            return data.ToArray();
        }

        byte[] masked = MaskPayload(rules, data, headers, isKey);
        rules.Finish();
        return masked;
    }

    private byte[] MaskPayload(MaskSet rules, ReadOnlySpan<byte> data, RecordHeaders headers, bool isKey)
    {
        int kept = _repeats.Position;
        if (JsonMask.TryApply(rules, rules.Start(), data, out byte[]? json))
        {
            return json ?? data.ToArray();
        }

        SchemaId? id = WireFormat.Read(data, headers, isKey, out ReadOnlySpan<byte> payload);
        if (id is { IsPlausible: true } && MaskWithSchema(rules, id, payload, isKey) is { } masked)
        {
            // The id precedes the payload, or it is in a header together with Protobuf's message index.
            int prefix = data.Length - payload.Length;
            return prefix >= 0 ? [.. data[..prefix], .. masked] : masked[Math.Min(-prefix, masked.Length)..];
        }

        // As in kafbat's UI, a removed payload is the text "null". A real null would delete the key from a compacted topic.
        ulong whole = rules.Whole();
        _repeats.Rewind(kept);
        return (rules.Removes(whole) ? "null"u8 : rules.Apply(whole, data)).ToArray();
    }

    private byte[]? MaskWithSchema(MaskSet rules, SchemaId id, ReadOnlySpan<byte> payload, bool isKey)
    {
        if (JsonMask.TryApply(rules, rules.Start(), payload, out byte[]? json))
        {
            return json ?? payload.ToArray();
        }

        try
        {
            return _schemas.Find(id, WireFormat.SubjectOf(_topic, isKey)) switch
            {
                AvroSchema avro => new AvroMask(rules, payload.ToArray()).Apply(avro.Root, isKey),
                ProtobufSchema protobuf => new ProtobufMask(rules, protobuf.Files, payload.ToArray()).Apply(),
                _ => null,
            };
        }
        catch (SchemaException)
        {
            return null;
        }
    }
}
