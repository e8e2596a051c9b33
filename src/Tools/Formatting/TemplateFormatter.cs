using System.Text;
using Compat.Operations.Values;
using Compat.Schemas.Serdes;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>Prints records by a format string with kcat's placeholders, and <c>%d</c> for a readable time.</summary>
internal sealed class TemplateFormatter : RecordFormatter
{
    private const string Placeholders = "tpokKsShTd";

    private readonly List<Part> _parts = [];
    private readonly LenientDecoder _decoder;

    /// <exception cref="FormatException">The format has an unknown placeholder or escape.</exception>
    public TemplateFormatter(string format, LenientDecoder decoder)
    {
        _decoder = decoder;
        var text = new StringBuilder();
        for (int i = 0; i < format.Length; i++)
        {
            string token = format[i] is '%' or '\\' && i + 1 < format.Length ? format.Substring(i++, 2) : format[i].ToString();
            if (token is ['%', var placeholder] && Placeholders.Contains(placeholder))
            {
                _parts.Add(new Part(Encoding.UTF8.GetBytes(text.ToString()), placeholder));
                text.Clear();
                continue;
            }

            text.Append(token switch
            {
                "\\n" => '\n',
                "\\r" => '\r',
                "\\t" => '\t',
                "\\0" => '\0',
                "\\\\" or "%%" or [not ('%' or '\\')] => token[0],
                _ => throw new FormatException($@"The format has the unknown sequence {token}. Use %t %p %o %k %K %s %S %h %T %d %% \n \r \t \0 \\."),
            });
        }

        _parts.Add(new Part(Encoding.UTF8.GetBytes(text.ToString()), null));
    }

    public override void Write(in Record record, RecordOrigin origin, OutputWriter output)
    {
        _decoder.Decode(record, origin.Partition);
        foreach (Part part in _parts)
        {
            output.WriteRaw(part.Text);
            switch (part.Placeholder)
            {
                case 't':
                    output.Write(origin.Partition.Topic);
                    break;
                case 'k' or 's':
                    output.WriteData(part.Placeholder == 'k' ? Printed(_decoder.Key, record.Key) : Printed(_decoder.Value, record.Value));
                    break;
                case 'h':
                    WriteHeaders(record.Headers, output);
                    break;
                case 'd':
                    ReadableFormatter.WriteTime(record.Timestamp, output);
                    break;
                case { } number:
                    output.Write(number switch
                    {
                        'p' => origin.Partition.Partition,
                        'o' => record.Offset,
                        'K' => record.IsKeyNull ? -1 : record.Key.Length,
                        'S' => record.IsValueNull ? -1 : record.Value.Length,
                        _ => record.Timestamp,
                    });
                    break;
            }
        }
    }

    /// <summary>Scripts copy records with a format string, so it decodes only what an option asks for.</summary>
    private static ReadOnlySpan<byte> Printed(PayloadDecoder decoder, ReadOnlySpan<byte> bytes) =>
        decoder.Kind == PayloadKind.Schema || decoder.Format.IsPlain() ? Shown(decoder, bytes) : bytes;

    private static void WriteHeaders(RecordHeaders headers, OutputWriter output)
    {
        int left = headers.Count;
        foreach (RecordHeaderView header in headers)
        {
            output.WriteData(header.Key);
            output.WriteRaw("="u8);
            output.WriteData(header.IsValueNull ? "NULL"u8 : header.Value);
            output.WriteRaw(--left > 0 ? ","u8 : default);
        }
    }

    private sealed record Part(byte[] Text, char? Placeholder);
}
