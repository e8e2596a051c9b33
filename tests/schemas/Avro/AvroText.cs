using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;

namespace Compat.Schemas.Tests.Avro;

/// <summary>Short ways to write Avro in tests. Single quotes stand for double quotes.</summary>
internal static class AvroText
{
    public static string Quoted(string text) => text.Replace('\'', '"');

    public static string Record(string fields, string name = "R") => $"{{'type':'record','name':'{name}','fields':[{fields}]}}";

    public static string Repeat(int count, Func<int, string> item) => string.Join(',', Enumerable.Range(0, count).Select(item));

    public static ParsedSchema Parse(string text, params string[] references) =>
        AvroSchema.Parse(new SchemaSource(Quoted(text), [.. references.Select(reference => new ReferencedText("other", Quoted(reference)))]));

    public static ParsedSchema ParseImported(string text) => AvroSchema.Parse(new SchemaSource(Quoted(text), [], IsStrict: false));

    public static IReadOnlyList<Incompatibility> Problems(string reader, string writer) => Parse(reader).ProblemsReading(Parse(writer), new Comparison(ReaderIsNew: true));

    public static void Refused(string reason, Action action) => Assert.Contains(Quoted(reason), Assert.Throws<SchemaException>(action).Message);

    public static byte[] Encode(ParsedSchema schema, string value, ValueForm form = ValueForm.Underlying)
    {
        var payload = new ArrayBufferWriter<byte>();
        using var document = JsonDocument.Parse(Quoted(value), new JsonDocumentOptions { MaxDepth = 10_000 });
        schema.EncodeAs(form, document.RootElement, payload);
        return payload.WrittenSpan.ToArray();
    }

    public static string Decode(ParsedSchema schema, byte[] payload, ValueForm form = ValueForm.Underlying)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(text, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            schema.DecodeAs(form, payload, json);
        }

        return Encoding.UTF8.GetString(text.WrittenSpan);
    }
}
