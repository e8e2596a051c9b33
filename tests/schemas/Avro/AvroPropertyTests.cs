using System.Text.Json.Nodes;
using Avro;
using Avro.Generic;
using Avro.IO;
using Compat.Schemas.Formats;
using static Compat.Schemas.Tests.Avro.AvroText;

namespace Compat.Schemas.Tests.Avro;

public class AvroPropertyTests
{
    private static readonly string[] Members = ["type", "name", "namespace", "fields", "default", "aliases", "order", "size", "symbols", "items", "doc", "logicalType"];
    private static readonly string[] Values = ["null", "-1", "1e999", "''", "'.'", "'int'", "'record'", "'n0.T0'", "'decimal'", "[]", "{}", "['f0','.x']", "['null','n1.T0']", "{'f0':{}}"];

    [Fact]
    public void The_codec_agrees_with_Apache_Avro() => ForSeeds(500, random =>
    {
        var source = new RandomAvro(random);
        string text = source.NextSchema();
        ParsedSchema schema = Parse(text);
        (byte[] payload, JsonNode? json) = NextPayload(source, text);
        Assert.Equal(payload, Encode(schema, json!.ToJsonString()));
        Assert.True(JsonNode.DeepEquals(json, JsonNode.Parse(Decode(schema, payload))), $"{json.ToJsonString()} is decoded as {Decode(schema, payload)}");
    });

    [Fact]
    public void Damaged_data_and_values_are_converted_or_refused() => ForSeeds(500, random =>
    {
        var source = new RandomAvro(random);
        string text = source.NextSchema();
        ParsedSchema schema = Parse(text);
        (byte[] payload, JsonNode? json) = NextPayload(source, text);
        payload = [.. payload.Select(next => random.Next(10) == 0 ? (byte)random.Next(8) : next).SkipLast(random.Next(2))];
        UnlessRefused(() => Decode(schema, payload), decoded => JsonNode.Parse(decoded));
        UnlessRefused(() => Encode(schema, Damage(json!, random)), encoded => Decode(schema, encoded));
    });

    [Fact]
    public void A_damaged_schema_is_refused_or_has_stable_texts() => ForSeeds(1500, random =>
    {
        string text = new RandomAvro(random).NextSchema();
        string damaged = Damage(JsonNode.Parse(text)!, random);
        UnlessRefused(() => random.Next(2) == 0 ? Parse(damaged) : ParseImported(damaged), schema =>
        {
            ParsedSchema stored = ParseImported(schema.Text);
            Assert.Equal(stored.Text, ParseImported(stored.Text).Text);
            Assert.Equal(stored.NormalizedText, ParseImported(stored.NormalizedText).NormalizedText);

            // Only a field whose alias is also a field's name keeps a schema from reading itself.
            Assert.All(schema.ProblemsReading(stored, new Comparison(true)), problem => Assert.Contains("more than once", problem.Description));
            Assert.All(Parse(text).ProblemsReading(schema, new Comparison(false)), problem => Assert.EndsWith(".", problem.Description));
        });
    });

    private static void ForSeeds(int count, Action<Random> check) => TestSeeds.Run(quick: count / 5, all: count, seed => check(new Random(seed)));

    private static void UnlessRefused<T>(Func<T> attempt, Action<T> check)
    {
        T result;
        try
        {
            result = attempt();
        }
        catch (SchemaException)
        {
            return;
        }

        check(result);
    }

    private static (byte[] Payload, JsonNode? Json) NextPayload(RandomAvro source, string text)
    {
        var schema = Schema.Parse(text);
        (object? datum, JsonNode? json) = source.NextValue(schema);
        var payload = new MemoryStream();
        new GenericWriter<object?>(schema).Write(datum, new BinaryEncoder(payload));
        return (payload.ToArray(), json);
    }

    /// <summary>Sets or removes a member of a random object.</summary>
    private static string Damage(JsonNode root, Random random)
    {
        JsonObject target = random.GetItems(Objects(root).ToArray(), 1)[0];
        string member = random.GetItems<string>([.. Members, .. target.Select(pair => pair.Key)], 1)[0];
        if (random.Next(4) > 0 || !target.Remove(member))
        {
            target[member] = JsonNode.Parse(Quoted(random.GetItems(Values, 1)[0]));
        }

        return root.ToJsonString();
    }

    private static IEnumerable<JsonObject> Objects(JsonNode? node) => node switch
    {
        JsonObject members => members.SelectMany(pair => Objects(pair.Value)).Prepend(members),
        JsonArray items => items.SelectMany(Objects),
        _ => [],
    };
}
