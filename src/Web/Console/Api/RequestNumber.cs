using System.Text.Json;
using System.Text.Json.Serialization;

namespace Compat.Web.Console.Api;

/// <summary>An optional whole number of a request. It may be in a string, because JavaScript's numbers cannot hold 64 bits.</summary>
[JsonConverter(typeof(Converter))]
internal readonly struct RequestNumber(string? text)
{
    /// <summary>What the client sent; null if the member is missing or <c>null</c>.</summary>
    public string? Text => text;

    /// <summary>The number, or null without one. Any other value throws status 400.</summary>
    public long? InRange(string name, long min = 0, long max = long.MaxValue) =>
        text is null ? null : ConsoleCall.ParseNumber(name, text, min, max);

    internal sealed class Converter : JsonConverter<RequestNumber>
    {
        public override RequestNumber Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.TokenType == JsonTokenType.Null ? null : JsonElement.ParseValue(ref reader).ToString());

        public override void Write(Utf8JsonWriter writer, RequestNumber value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Text);
    }
}
