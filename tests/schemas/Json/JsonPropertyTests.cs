using System.Globalization;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Values;
using static Compat.Schemas.Tests.Json.JsonText;

namespace Compat.Schemas.Tests.Json;

public class JsonPropertyTests
{
    private static readonly string[] Types = ["'string'", "'integer'", "'number'", "'null'", "'array'", "'object'"];
    private static readonly string[] Values = ["null", "true", "0", "1", "2.5", "6", "''", "'a'", "'abc'", "[]", "[1]", "[1,1,'a']", "{}", "{'a':1}", "{'a':'a','b':[2.5]}"];

    [Fact]
    public void A_schema_is_compatible_with_its_stored_and_normalized_texts() => Sample(random =>
    {
        ParsedSchema schema = Schema(AnySchema(random));
        ParsedSchema normalized = Schema(schema.NormalizedText);

        Assert.Equal(schema.Text, Schema(schema.Text).Text);
        Assert.Equal(normalized.Text, normalized.NormalizedText);
        Assert.Empty(schema.ProblemsReading(Schema(schema.Text), new Comparison(true)));
        Assert.All(Values, value => Assert.Equal(schema.Objection(value) is null, normalized.Objection(value) is null));
    });

    [Fact]
    public void The_lenient_policy_allows_what_the_strict_one_allows() => Sample(random =>
    {
        string old = AnySchema(random);
        string changed = old.Replace(Pick(random, [.. Types, "'b'"]), Pick(random, Types));

        Assert.True(Problems(old, changed).Count > 0 || Problems(old, changed, isLenient: true).Count == 0, $"{old} {changed}");
    });

    // Confluent's rules are sound for schemas that name their types and list their required properties.
    [Fact]
    public void A_compatible_reader_accepts_the_values_of_the_writer() => Sample(random =>
    {
        string type = Pick(random, Types);
        ParsedSchema writer = Schema(PlainSchema(random, type, 2));
        ParsedSchema reader = Schema(PlainSchema(random, type, 2));

        if (reader.ProblemsReading(writer, new Comparison(true)).Count == 0)
        {
            Assert.All(Values, value => Assert.True(writer.Objection(value) is not null || reader.Objection(value) is null, $"{writer.Text} {reader.Text} {value}"));
        }
    });

    [Fact]
    public void A_damaged_schema_is_refused_or_works() => Sample(random =>
    {
        string text = AnySchema(random);
        int at = random.Next(text.Length);
        string damaged = random.Next(2) == 0
            ? text.Remove(at, Math.Min(random.Next(4), text.Length - at)).Insert(at, Pick(random, ["", "'", "[", "}", ",", "-", "e9", "\\", "%", "#"]))
            : text.Replace(Pick(random, [.. Types, "false", "1", "'#'", "['a']"]), Pick(random, Values));
        foreach (Func<string, ParsedSchema> parse in new Func<string, ParsedSchema>[] { Imported, json => Schema(json) })
        {
            ParsedSchema schema;
            try
            {
                schema = parse(damaged);
            }
            catch (SchemaException)
            {
                continue;
            }

            Assert.All(schema.ProblemsReading(Schema(text), new Comparison(true)), problem => Assert.Contains(problem.Path, problem.Description));
            Assert.All(Schema(text).ProblemsReading(schema, new Comparison(false)), problem => Assert.Contains(problem.Path, problem.Description));
            Assert.All(Values, value => Assert.NotEqual("", schema.Objection(value)));
        }
    });

    [Fact]
    public void Any_pattern_is_refused_or_works() => Sample(random =>
    {
        string[] parts = ["a", ".", "[", "]", "[^", "-", "(", ")", "(?", "{", "}", "2", "+", "$", "\\", "\\p", "\\u", "\\x", "\\Q", "\\d", "\\S", "\\c", "D83D", "🚀"];
        string pattern = JsonSerializer.Serialize(string.Concat(Enumerable.Range(0, random.Next(8)).Select(_ => Pick(random, parts))));

        Assert.True(Record.Exception(() => Schema($"{{'pattern':{pattern}}}")) is null or SchemaException, pattern);
        Assert.NotEqual("", Imported($"{{'pattern':{pattern}}}").Objection("'a-2'"));
    });

    [Fact]
    public void Numbers_behave_as_decimals() => Sample(random =>
    {
        string Number() => string.Create(CultureInfo.InvariantCulture, $"{random.Next(-40, 40)}{Pick(random, ["", ".0", ".5", ".250"])}{Pick(random, ["", "e2", "E-3", "e+0"])}");
        static decimal Exact(string text) => decimal.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
        (string a, string b) = (Number(), Number());

        Assert.Equal(Exact(a), Exact(new JsonNumber(a).ToString()));
        Assert.Equal(Exact(a).CompareTo(Exact(b)), Math.Sign(new JsonNumber(a).CompareTo(new JsonNumber(b))));
        Assert.True(Exact(b) == 0 || (Exact(a) % Exact(b) == 0) == new JsonNumber(a).IsMultipleOf(new JsonNumber(b)), $"{a} {b}");
    });

    private static void Sample(Action<Random> check) => TestSeeds.Run(quick: 200, all: 1000, seed => check(new Random(seed)));

    private static string Pick(Random random, string[] choices) => choices[random.Next(choices.Length)];

    private static string AnySchema(Random random) => $"{{{Pick(random, ["'title':'T'", "@2019", "@2020"])},{Keywords(random, 3)}}}";

    private static string Keywords(Random random, int depth) => Many(random.Next(1, 4), _ =>
    {
        string Inner() => random.Next(6) == 0 ? Pick(random, ["true", "false"]) : $"{{{Keywords(random, depth - 1)}}}";
        string Child() => random.Next(6) == 0 ? "{'$ref':'#'}" : Inner();
        return random.Next(depth == 0 ? 7 : 13) switch
        {
            0 => $"'type':{Pick(random, Types)}",
            1 => $"'type':[{Pick(random, Types)},{Pick(random, Types)}]",
            2 => $"'{Pick(random, ["minimum", "exclusiveMaximum", "multipleOf", "maxLength", "minItems", "maxProperties", "maxContains"])}':{random.Next(1, 4)}",
            3 => $"'enum':[{Pick(random, Values)},{Pick(random, Values)}]",
            4 => $"'{Pick(random, ["const", "default"])}':{Pick(random, Values)}",
            5 => Pick(random, ["'required':['a']", "'dependencies':{'a':['b']}", "'dependentRequired':{'b':['a']}"]),
            6 => Pick(random, ["'pattern':'a'", "'format':'date'", "'uniqueItems':true"]),
            7 => $"'{Pick(random, ["allOf", "anyOf", "oneOf", "prefixItems"])}':[{Many(random.Next(1, 4), _ => Inner())}]",
            8 => $"'{Pick(random, ["not", "if", "then", "else"])}':{Inner()}",
            9 => $"'{Pick(random, ["items", "contains", "additionalProperties", "unevaluatedProperties", "unevaluatedItems"])}':{Child()}",
            10 => $"'{Pick(random, ["dependencies", "dependentSchemas"])}':{{'a':{Inner()}}}",
            _ => $"'{Pick(random, ["properties", "properties", "patternProperties"])}':{{'a':{Child()},'b':{Child()}}}",
        };
    });

    private static string PlainSchema(Random random, string type, int depth)
    {
        string Inner() => PlainSchema(random, Pick(random, Types[..3]), depth - 1);
        string Maybe(string member) => random.Next(3) == 0 ? "," + member : "";
        string keywords = type switch
        {
            "'string'" => Maybe($"'maxLength':{random.Next(4)}") + Maybe("'pattern':'b'"),
            "'integer'" or "'number'" => Maybe($"'minimum':{random.Next(3)}") + Maybe($"'multipleOf':{random.Next(1, 4)}"),
            "'array'" => Maybe($"'items':{Inner()}") + Maybe($"'maxItems':{random.Next(3)}") + Maybe("'uniqueItems':true"),
            "'object'" => Maybe($"'properties':{{'a':{Inner()}}}{Maybe("'required':['a']")}") + Maybe("'additionalProperties':false"),
            _ => "",
        };
        return depth > 0 && random.Next(5) == 0 ? $"{{'anyOf':[{{'type':{type}{keywords}}},{Inner()}]}}" : $"{{'type':{type}{keywords}}}";
    }
}
