using System.Buffers;
using System.Text;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Json;

namespace Compat.Schemas.Tests.Json;

/// <summary>Helpers for JSON that is written with single quotes. <c>@4</c>, <c>@2019</c> and <c>@2020</c> stand for a <c>$schema</c> member.</summary>
internal static class JsonText
{
    public static string Expand(string text) => text
        .Replace("@4", "'$schema':'http://json-schema.org/draft-04/schema#'")
        .Replace("@2019", "'$schema':'https://json-schema.org/draft/2019-09/schema'")
        .Replace("@2020", "'$schema':'https://json-schema.org/draft/2020-12/schema'")
        .Replace('\'', '"');

    public static ParsedSchema Schema(string text, params ReferencedText[] references) => JsonSchema.Parse(new SchemaSource(Expand(text), references));

    public static ParsedSchema Imported(string text) => JsonSchema.Parse(new SchemaSource(Expand(text), [], IsStrict: false));

    public static ReferencedText Reference(string name, string text) => new(name, Expand(text));

    public static string Refusal(string text, params ReferencedText[] references) => Assert.Throws<SchemaException>(() => Schema(text, references)).Message;

    public static IReadOnlyList<Incompatibility> Problems(string old, string changed, bool isLenient = false) =>
        Schema(changed).ProblemsReading(Schema(old), new Comparison(ReaderIsNew: true, isLenient));

    public static string Kinds(IEnumerable<Incompatibility> problems) => string.Join(" ", problems.Select(problem => problem.Kind).Order(StringComparer.Ordinal));

    public static string Encode(this ParsedSchema schema, string value)
    {
        using var document = JsonDocument.Parse(Expand(value), new JsonDocumentOptions { MaxDepth = 1000 });
        var payload = new ArrayBufferWriter<byte>();
        schema.Encode(document.RootElement, payload);
        return Encoding.UTF8.GetString(payload.WrittenSpan);
    }

    /// <summary>Why the schema refuses the value; null if it accepts it.</summary>
    public static string? Objection(this ParsedSchema schema, string value)
    {
        try
        {
            schema.Encode(value);
            return null;
        }
        catch (SchemaException refusal)
        {
            return refusal.Message;
        }
    }

    public static string Many(int count, Func<int, string> item) => string.Join(",", Enumerable.Range(0, count).Select(item));
}
