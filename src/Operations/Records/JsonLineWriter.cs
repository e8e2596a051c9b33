using System.Buffers;
using System.Text;
using Compat.Text.Times;
using Compat.Wire.Records;

namespace Compat.Operations.Records;

/// <summary>Writes each record as a JSON object on one line. Bytes that are not text become <c>{"base64":"..."}</c>.</summary>
/// <param name="topic">The records' topic.</param>
/// <param name="times">Writes the timestamps as dates.</param>
public sealed class JsonLineWriter(string topic, TimeText times) : RecordLineWriter
{
    private readonly byte[] _topic = Encoding.UTF8.GetBytes(topic);

    /// <inheritdoc/>
    public override void Write(IBufferWriter<byte> output, in Record record, int partition, string? state, ReadOnlySpan<byte> keyJson = default, ReadOnlySpan<byte> valueJson = default)
    {
        WriteJsonBytes(output, "{\"topic\":"u8, _topic, isNull: false);
        WriteNumber(output, ",\"partition\":"u8, partition);
        WriteNumber(output, ",\"offset\":"u8, record.Offset);
        WriteNumber(output, ",\"timestamp\":"u8, record.Timestamp);
        WriteText(output, times.Format(record.Timestamp) is { } time ? $",\"time\":\"{time}\"" : null);
        WriteText(output, state is null ? null : $",\"state\":\"{state}\"");
        WriteJsonBytes(output, ",\"key\":"u8, record.Key, record.IsKeyNull);
        WriteJsonBytes(output, ",\"value\":"u8, record.Value, record.IsValueNull);
        output.Write(",\"headers\":"u8);
        WriteHeaders(output, record.Headers);
        WriteDecoded(output, ",\"keyDecoded\":"u8, keyJson);
        WriteDecoded(output, ",\"valueDecoded\":"u8, valueJson);
        output.Write("}\n"u8);
    }

    private static void WriteDecoded(IBufferWriter<byte> output, ReadOnlySpan<byte> name, ReadOnlySpan<byte> json)
    {
        output.Write(json.IsEmpty ? default : name);

        // Line ends in JSON are only white space.
        for (int end; (end = json.IndexOfAny((byte)'\n', (byte)'\r')) >= 0; json = json[(end + 1)..])
        {
            output.Write(json[..end]);
        }

        output.Write(json);
    }
}
