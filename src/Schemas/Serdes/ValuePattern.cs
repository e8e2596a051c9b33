using System.Globalization;
using System.Text;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf;
using Compat.Schemas.Values;

namespace Compat.Schemas.Serdes;

/// <summary>A key or value that a schema has decoded.</summary>
/// <param name="Schema">The schema.</param>
/// <param name="MessageName">The Protobuf message; null for the file's first.</param>
/// <param name="Logical">The JSON with logical values.</param>
/// <param name="Underlying">The JSON with underlying values.</param>
public sealed record SchemaValue(ParsedSchema Schema, string? MessageName, byte[] Logical, byte[] Underlying)
{
    /// <summary>The JSON with logical values.</summary>
    public override string ToString() => Encoding.UTF8.GetString(Logical);
}

/// <summary>An expected value in any form that <see cref="PayloadEncoder"/> takes. Its objects may leave out members.</summary>
internal sealed class ValuePattern
{
    private static readonly string[] InstantFormats = ["yyyy-MM-dd'T'HH:mm:sszzz", "yyyy-MM-dd'T'HH:mm:ss'Z'"];

    private readonly List<JsonValue> _readings = [];
    private readonly ValueForm _form;

    /// <summary>Reads a pattern.</summary>
    /// <exception cref="SchemaException">The syntax is JSON, and the text is not.</exception>
    public ValuePattern(ReadOnlySpan<byte> text, ValueSyntax syntax, ValueForm form)
    {
        _form = form;
        if (syntax == ValueSyntax.Json)
        {
            Json = Parse(text);
            _readings.Add(Json);
            return;
        }

        Json = TryParse(text);
        if (Json is not null)
        {
            _readings.Add(Json);
        }

        string quoted = new StringBuilder().AppendJsonString(Encoding.UTF8.GetString(text)).ToString();
        _readings.Add(Parse(Encoding.UTF8.GetBytes(quoted)));
    }

    /// <summary>The parsed text; null if it is not JSON.</summary>
    public JsonValue? Json { get; }

    /// <summary>Whether an ISO instant also matches its other spellings, and the seconds or milliseconds since 1970.</summary>
    public bool ComparesInstants { get; init; }

    /// <summary>Null for data that is not JSON.</summary>
    public static JsonValue? TryParse(ReadOnlySpan<byte> json)
    {
        try
        {
            return Parse(json);
        }
        catch (SchemaException)
        {
            return null;
        }
    }

    /// <summary>Whether the text is an instant that <see cref="ComparesInstants"/> applies to.</summary>
    public static bool IsInstant(string text) => SecondsOf(text) is not null;

    /// <summary>Compares data without a schema. Null stands for data that is not JSON.</summary>
    public bool MatchesJson(JsonValue? json) => json?.Contains(_readings[0], IsSameInstant) == true;

    /// <summary>Why the pattern fits no value of this value's schema, whatever the value holds; null if nothing shows that.</summary>
    public string? FindMisfit(SchemaValue value, FormBudget budget)
    {
        string? first = null;
        foreach (JsonValue reading in _readings)
        {
            string? problem = value.Schema switch
            {
                AvroSchema avro => new AvroMisfit(_form, budget).Find(avro.Root, reading),
                ProtobufSchema protobuf => new ProtobufPattern(protobuf, value.MessageName).FindMisfit(reading, budget),
                _ => null,
            };
            if (problem is null)
            {
                return null;
            }

            first ??= problem;
        }

        return first;
    }

    /// <summary>Compares a value through its schema.</summary>
    /// <param name="value">The value.</param>
    /// <param name="logical">Its parsed JSON; null if that cannot be parsed.</param>
    /// <param name="misfit">Why the pattern does not fit the schema; null if this value does not show that.</param>
    public bool Matches(SchemaValue value, JsonValue? logical, out string? misfit)
    {
        misfit = null;
        List<string> problems = [];
        foreach (JsonValue reading in _readings)
        {
            try
            {
                if (Matches(value, logical ?? Parse(value.Logical), reading))
                {
                    return true;
                }
            }
            catch (SchemaException e)
            {
                problems.Add(e.Message);
            }
        }

        misfit = problems.Count == _readings.Count ? problems[0] : null;
        return false;
    }

    private bool Matches(SchemaValue value, JsonValue logical, JsonValue pattern) => logical.Contains(pattern, IsSameInstant) || value.Schema switch
    {
        AvroSchema avro => new AvroPattern(_form).Matches(avro.Root, pattern, Parse(value.Underlying)),
        ProtobufSchema protobuf => new ProtobufPattern(protobuf, value.MessageName).Matches(pattern, logical),
        _ => false,
    };

    private bool IsSameInstant(JsonValue actual, JsonValue wanted)
    {
        if (!ComparesInstants || SecondsOf(wanted.Text) is not { } seconds)
        {
            return false;
        }

        return actual.Number is not null && decimal.TryParse(actual.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number)
            ? number == seconds || number == decimal.Floor(seconds * 1000)
            : SecondsOf(actual.Text) == seconds;
    }

    // The fraction is read separately, because Java writes more digits than DateTimeOffset holds.
    private static decimal? SecondsOf(string instant)
    {
        int point = instant.IndexOf('.', StringComparison.Ordinal);
        string digits = point < 0 ? "" : string.Concat(instant.Skip(point + 1).TakeWhile(char.IsAsciiDigit));
        string whole = point < 0 ? instant : instant.Remove(point, digits.Length + 1);
        return DateTimeOffset.TryParseExact(whole, InstantFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? time.ToUnixTimeSeconds() + decimal.Parse($"0.{digits}0", CultureInfo.InvariantCulture)
            : null;
    }

    private static JsonValue Parse(ReadOnlySpan<byte> json) => JsonValue.From(SchemaJson.Parse(json, "The value"));
}
