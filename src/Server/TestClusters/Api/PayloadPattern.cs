using System.Text;
using System.Text.Json;
using Compat.Testing;

namespace Compat.Server.TestClusters.Api;

/// <summary>The expected key or value of a record.</summary>
/// <param name="given">The member of the request.</param>
/// <param name="bytes">What sending that member without a schema would store.</param>
internal sealed class PayloadPattern(JsonElement given, ReadOnlyMemory<byte> bytes)
{
    // Strings and base 64 are stored as their content, and other JSON as it is written.
    private readonly bool _isJson = Encoding.UTF8.GetString(bytes.Span) == given.GetRawText();

    public bool Matches(ReadOnlyMemory<byte>? stored, string? decoded)
    {
        if (stored is not { } actual)
        {
            return false;
        }

        if (actual.Span.SequenceEqual(bytes.Span))
        {
            return true;
        }

        if (decoded is null)
        {
            return _isJson && MatchesJson(actual);
        }

        byte[] json = Encoding.UTF8.GetBytes(decoded);
        return bytes.Span.SequenceEqual(json) || MatchesJson(json);
    }

    public override string ToString() => _isJson ? KafkaRecord.Shorten(given.GetRawText()) : KafkaRecord.Show(bytes.ToArray());

    private static bool Contains(JsonElement actual, JsonElement wanted) => actual.ValueKind == wanted.ValueKind && wanted.ValueKind switch
    {
        JsonValueKind.Object => wanted.EnumerateObject()
            .All(member => actual.TryGetProperty(member.Name, out JsonElement found) && Contains(found, member.Value)),
        JsonValueKind.Array => actual.GetArrayLength() == wanted.GetArrayLength()
            && actual.EnumerateArray().Zip(wanted.EnumerateArray(), Contains).All(isMatch => isMatch),
        _ => JsonElement.DeepEquals(actual, wanted),
    };

    private bool MatchesJson(ReadOnlyMemory<byte> text)
    {
        try
        {
            using var actual = JsonDocument.Parse(text);
            return Contains(actual.RootElement, given);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentOutOfRangeException)
        {
            // The record is not JSON, or it has invalid Unicode or an enormous exponent.
            return false;
        }
    }
}
