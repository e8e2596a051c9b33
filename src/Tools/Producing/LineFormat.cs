using System.Text;
using Compat.Client.Producing;
using Compat.Tools.Framework;
using Compat.Wire.Records;

namespace Compat.Tools.Producing;

/// <summary>Turns a line into a record with the properties of Kafka's LineMessageReader. Errors have Kafka's messages.</summary>
internal sealed class LineFormat
{
    private readonly byte[]? _keySeparator;
    private readonly byte[]? _headersDelimiter;
    private readonly BytePattern? _headersSeparator;
    private readonly byte[] _headerKeySeparator;
    private readonly byte[]? _nullMarker;
    private readonly bool _ignoresErrors;

    public LineFormat(IReadOnlyDictionary<string, string> properties)
    {
        var values = new Dictionary<string, string> { ["key.separator"] = "\t", ["headers.delimiter"] = "\t", ["headers.separator"] = ",", ["headers.key.separator"] = ":" };
        values.SetAll(properties);
        RefuseEqual("headers.delimiter", "headers.separator", "headers.key.separator");
        RefuseEqual("headers.separator", "headers.key.separator");
        RefuseEqual("null.marker", "key.separator", "headers.separator", "headers.delimiter", "headers.key.separator");
        _keySeparator = values.IsTrue("parse.key") ? BytesOf("key.separator") : null;
        _headersDelimiter = values.IsTrue("parse.headers") ? BytesOf("headers.delimiter") : null;
        _headersSeparator = values.IsTrue("parse.headers") ? new BytePattern("headers.separator", values["headers.separator"]) : null;
        _headerKeySeparator = BytesOf("headers.key.separator")!;
        _nullMarker = BytesOf("null.marker");
        _ignoresErrors = values.IsTrue("ignore.error");

        byte[]? BytesOf(string name) => values.TryGetValue(name, out string? value) ? Encoding.UTF8.GetBytes(value) : null;

        void RefuseEqual(string name, params string[] others)
        {
            if (Array.Find(others, other => values[other] == values.GetValueOrDefault(name)) is { } same)
            {
                throw Failure($"{name} and {same} may not be equal");
            }
        }
    }

    public bool HasKeys => _keySeparator is not null;

    /// <summary>The record of a line. Its key and values are views of the line.</summary>
    public ProducerRecord Parse(string topic, ReadOnlyMemory<byte> line, long number)
    {
        ReadOnlyMemory<byte> rest = line;
        ReadOnlyMemory<byte>? headers = Cut(_headersDelimiter, "headers delimiter");
        ReadOnlyMemory<byte>? key = Cut(_keySeparator, "key separator");
        return new ProducerRecord(topic, key, OrNull(rest)) { Headers = headers is { } text ? ParseHeaders(text, number) : null };

        ReadOnlyMemory<byte>? Cut(byte[]? separator, string name)
        {
            int index = separator is null ? -1 : rest.Span.IndexOf(separator);
            if (index < 0)
            {
                return separator is null || _ignoresErrors
                    ? default(ReadOnlyMemory<byte>?)
                    : throw Failure($"No {name} found on line number {number}: '{Encoding.UTF8.GetString(line.Span)}'");
            }

            ReadOnlyMemory<byte> part = rest[..index];
            rest = rest[(index + separator!.Length)..];
            return OrNull(part);
        }
    }

    private static ToolException Failure(string message) => new(message, ToolException.Kafka);

    private RecordHeader[] ParseHeaders(ReadOnlyMemory<byte> text, long number)
    {
        List<ReadOnlyMemory<byte>> pairs = _headersSeparator!.Split(text);
        var headers = new RecordHeader[pairs.Count];
        for (int i = 0; i < pairs.Count; i++)
        {
            headers[i] = ParseHeader(pairs[i], number);
        }

        return headers;
    }

    private RecordHeader ParseHeader(ReadOnlyMemory<byte> pair, long number)
    {
        int index = pair.Span.IndexOf(_headerKeySeparator);
        string key = Encoding.UTF8.GetString(index < 0 ? pair.Span : pair.Span[..index]);
        return index < 0 ? (_ignoresErrors ? new RecordHeader(key, null) : throw Failure($"No header key separator found in pair '{key}' on line number {number}"))
            : OrNull(pair[..index]) is null ? throw Failure($"Header keys should not be equal to the null marker '{key}' as they can't be null")
            : new RecordHeader(key, OrNull(pair[(index + _headerKeySeparator.Length)..]));
    }

    private ReadOnlyMemory<byte>? OrNull(ReadOnlyMemory<byte> bytes) => _nullMarker is not null && bytes.Span.SequenceEqual(_nullMarker) ? default(ReadOnlyMemory<byte>?) : bytes;
}
