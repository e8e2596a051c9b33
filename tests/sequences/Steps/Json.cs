using System.Text.Json;
using System.Text.Json.Serialization;

namespace Compat.Sequences.Tests;

/// <summary>The arguments or the answer of a step. Values are equal if their content is, and a missing member is null.</summary>
internal readonly record struct Json(JsonElement Element)
{
    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        Converters =
        {
            new Converter<Json>(json => json, json => json.IsNull ? null : json.Element),
            new Converter<ErrorCode>(json => Enum.GetValues<ErrorCode>().First(code => code.KafkaName() == json.Text), code => code.KafkaName()),
            new Converter<Step>(json => new(json[0].Text!, json[1]), step => new object[] { step.Name, step.Arguments }),
            new Converter<RecordShape>(json => new(json[0].Text, json[1].To<int?>(), json[2].To<int?>()), shape => new object?[] { shape.Key, shape.Size, shape.Hour }),
            new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower),
        },
    };

    public bool IsNull => Element.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined;

    public bool IsObject => Element.ValueKind == JsonValueKind.Object;

    public bool IsTrue => Element.ValueKind == JsonValueKind.True;

    public string? Text => Element.ValueKind == JsonValueKind.String ? Element.GetString() : null;

    public double? Number => Element.ValueKind == JsonValueKind.Number ? Element.GetDouble() : null;

    public Json[] Items => Element.ValueKind == JsonValueKind.Array ? [.. Element.EnumerateArray().Select(item => new Json(item))] : [];

    public string[] Keys => IsObject ? [.. Element.EnumerateObject().Select(member => member.Name)] : [];

    public Json this[string key] => IsObject && Element.TryGetProperty(key, out JsonElement member) ? new(member) : default;

    public Json this[int index] => Items.ElementAtOrDefault(index);

    public static Json Of(object? value) => new(JsonSerializer.SerializeToElement(value, Options));

    public static Json Parse(string text) => new(JsonElement.Parse(text));

    public bool Has(string key) => Keys.Contains(key);

    public T To<T>() => (T)To(typeof(T))!;

    public object? To(Type type) => Element.Deserialize(type, Options);

    public bool Equals(Json other) => IsNull || other.IsNull ? IsNull == other.IsNull : JsonElement.DeepEquals(Element, other.Element);

    public override int GetHashCode() => HashCode.Combine(Text, Number);

    public override string ToString() => IsNull ? "null" : Element.GetRawText();

    private sealed class Converter<T>(Func<Json, T> read, Func<T, object?> write) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => read(new(JsonElement.ParseValue(ref reader)));

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => JsonSerializer.Serialize(writer, write(value), options);
    }
}
