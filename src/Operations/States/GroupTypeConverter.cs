using System.Text.Json;
using System.Text.Json.Serialization;

namespace Compat.Operations.States;

/// <summary>Stores <see cref="SavedGroup.IsShareGroup"/> as the name of the group's type.</summary>
internal sealed class GroupTypeConverter : JsonConverter<bool>
{
    private const string Share = "share";
    private const string Consumer = "consumer";

    public override bool Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString() switch
    {
        Share => true,
        Consumer => false,
        _ => throw StateValidation.Invalid($"a group's type must be {Consumer} or {Share}"),
    };

    public override void Write(Utf8JsonWriter writer, bool value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value ? Share : Consumer);
}
