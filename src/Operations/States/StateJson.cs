using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using Compat.Text;

namespace Compat.Operations.States;

/// <summary>Reads and writes state.json. Unknown members are ignored, so a later release may add some in the same format.</summary>
internal static class StateJson
{
    public static void Write(SavedState state, IBufferWriter<byte> output)
    {
        using var json = new Utf8JsonWriter(output, new JsonWriterOptions { Indented = true });
        SavedState portable = state with { Topics = state.Topics.ConvertAll(WithoutNodeIds) };
        JsonSerializer.Serialize(json, portable, StateJsonContext.Default.SavedState);
    }

    public static SavedState Read(ReadOnlySpan<byte> text)
    {
        text = text[SavedText.LengthOfUtf8Mark(text)..];
        CheckSyntax(text);
        try
        {
            // The format is read alone, because a later one may give the other members new types.
            StateValidation.CheckFormat(JsonSerializer.Deserialize(text, StateJsonContext.Default.StateHeader)?.Format ?? 0);
            SavedState state = JsonSerializer.Deserialize(text, StateJsonContext.Default.SavedState)!;
            StateValidation.Check(state);
            return state;
        }
        catch (JsonException e)
        {
            throw StateValidation.Invalid($"{StateFileException.Quote(e.Path ?? "$")} {ProblemOf(e)}");
        }
    }

    // Only the serializer's message names the missing members, and it begins with the name of a C# type.
    private static string ProblemOf(JsonException error) =>
        error.Message.StartsWith("JSON deserialization for type", StringComparison.Ordinal)
            ? $"lacks {error.Message.Split(": ")[^1].TrimEnd('.')}"
            : "has the wrong type, is out of range or is incomplete";

    private static void CheckSyntax(ReadOnlySpan<byte> text)
    {
        try
        {
            var reader = new Utf8JsonReader(text);
            while (reader.Read())
            {
                if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName)
                {
                    _ = reader.GetString();
                }
            }
        }
        catch (JsonException e)
        {
            throw new StateFileException($"state.json is not valid JSON on line {e.LineNumber + 1}.");
        }
        catch (InvalidOperationException)
        {
            throw new StateFileException("state.json has a string that is not valid Unicode.");
        }
    }

    private static SavedTopic WithoutNodeIds(SavedTopic topic)
    {
        var settings = new Dictionary<string, string>(topic.Settings);
        settings.Remove("leader.replication.throttled.replicas");
        settings.Remove("follower.replication.throttled.replicas");
        return topic with { Settings = settings };
    }
}

/// <summary>The part of state.json that all formats have.</summary>
internal sealed record StateHeader([property: JsonRequired] long Format);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(SavedState))]
[JsonSerializable(typeof(StateHeader))]
internal sealed partial class StateJsonContext : JsonSerializerContext;
