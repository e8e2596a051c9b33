using System.Text;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Schemas.Masking;

/// <summary>Masks the records of one topic. What it cannot read, it masks whole. One thread at a time may use it.</summary>
/// <param name="topic">The topic.</param>
/// <param name="schemas">The schemas that records name.</param>
/// <param name="pseudonyms">Shared by all topics whose hashes must agree.</param>
public sealed class RecordMask(string topic, ISchemaLookup schemas, Pseudonyms pseudonyms)
{
    /// <summary>The rules for keys.</summary>
    public MaskSet Keys { get; } = new(pseudonyms);

    /// <summary>The rules for values.</summary>
    public MaskSet Values { get; } = new(pseudonyms);

    /// <summary>The rules for headers. A header's name counts as the name of a field.</summary>
    public MaskSet Headers { get; } = new(pseudonyms);

    /// <summary>The keys and values that were masked whole although the rules name fields.</summary>
    public long Unreadable { get; private set; }

    /// <summary>Whether different keys may have become equal.</summary>
    public bool MayMergeKeys { get; private set; }

    /// <summary>Appends the masked record at its own offset.</summary>
    public void Append(in Record record, RecordBatchBuilder batch)
    {
        var headers = new RecordHeader[record.Headers.Count];
        int count = 0;
        foreach (RecordHeaderView header in record.Headers)
        {
            count += TryMask(header, out headers[count]) ? 1 : 0;
        }

        ReadOnlyMemory<byte>? key = null, value = null;
        if (!record.IsKeyNull)
        {
            key = Mask(Keys, record.Key, record.Headers, isKey: true);
            MayMergeKeys |= !Keys.OnlyHashes(ulong.MaxValue) && !key.Value.Span.SequenceEqual(record.Key);
        }

        if (!record.IsValueNull)
        {
            value = Mask(Values, record.Value, record.Headers, isKey: false);
        }

        batch.AppendAt(record.Offset, record.Timestamp, key, value, headers.AsSpan(0, count));
    }

    private bool TryMask(RecordHeaderView header, out RecordHeader masked)
    {
        masked = header.ToHeader();
        if (Headers.Count == 0 || masked.Key is "__key_schema_id" or "__value_schema_id")
        {
            return true;
        }

        ulong selection = Headers.Enter(Headers.Start(), Encoding.UTF8.GetString(header.Key));
        if (!header.IsValueNull)
        {
            byte[] value = JsonMask.TryApply(Headers, selection, header.Value, out byte[]? json) ? json ?? header.Value.ToArray() : Headers.Apply(selection, header.Value).ToArray();
            masked = new RecordHeader(masked.Key, value);
        }

        return !Headers.Removes(selection);
    }

    private byte[] Mask(MaskSet rules, ReadOnlySpan<byte> data, RecordHeaders headers, bool isKey)
    {
        if (rules.Count == 0 || data.IsEmpty)
        {
            return data.ToArray();
        }

        if (JsonMask.TryApply(rules, rules.Start(), data, out byte[]? json))
        {
            return json ?? data.ToArray();
        }

        if (WireFormat.Read(data, headers, isKey, out ReadOnlySpan<byte> payload) is { IsPlausible: true } id && MaskWithSchema(rules, id, payload, isKey) is { } masked)
        {
            // The id precedes the payload, or it is in a header together with Protobuf's message index.
            int prefix = data.Length - payload.Length;
            return prefix >= 0 ? [.. data[..prefix], .. masked] : masked[Math.Min(-prefix, masked.Length)..];
        }

        // As in kafbat's UI, a removed payload is the text "null". A real null would delete the key from a compacted topic.
        ulong whole = rules.Whole();
        Unreadable += whole != 0 && rules.Start() == 0 ? 1 : 0;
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
            return schemas.Find(id, WireFormat.SubjectOf(topic, isKey)) switch
            {
                AvroSchema avro => new AvroMask(rules, payload.ToArray()).Apply(avro.Root),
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
