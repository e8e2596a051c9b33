using Compat.Schemas.Formats;
using CsCheck;
using static Compat.Schemas.Tests.Protobuf.Proto;

namespace Compat.Schemas.Tests.Protobuf;

/// <summary>Deep, wide and damaged input gives a result or a <see cref="SchemaException"/>.</summary>
public class ProtobufLimitTests
{
    private static string Nested(int depth) => Repeat(depth, _ => "message M { M m = 1; ") + new string('}', depth);

    private static Gen<T[]> Damaged<T>(T[] original, Gen<T> replacement) =>
        Gen.Select(Gen.Int[0, original.Length - 1], Gen.Int[0, 2], replacement.Array[0, 2]).Array[1, 3].Select(edits =>
        {
            List<T> items = [.. original];
            foreach (var (position, removed, added) in edits)
            {
                int start = Math.Min(position, items.Count);
                items.RemoveRange(start, Math.Min(removed, items.Count - start));
                items.InsertRange(start, added);
            }

            return items.ToArray();
        });

    private static T? OrRefused<T>(Func<T> action)
        where T : class
    {
        try
        {
            return action();
        }
        catch (SchemaException)
        {
            return null;
        }
    }

    private static void CheckForms(string text)
    {
        if (OrRefused(() => Stored(text)) is { } stored)
        {
            Assert.Equal(stored.Text, Stored(stored.Text).Text);
            Assert.NotNull(stored.NormalizedText + stored.TextAs("serialized"));
            Assert.Empty(stored.ProblemsReading(Stored(stored.Text), new Comparison(true)));
            OrRefused(() => stored.ToJson([0, 26, 0, 18, 0, 35, 36]));
        }

        if (OrRefused(() => Parse(text)) is { } schema)
        {
            Assert.Empty(Parse(schema.NormalizedText).ProblemsReading(schema, new Comparison(true)));
            Assert.Equal(schema.Name, Parse(schema.TextAs("serialized")).Name);
        }
    }

    [Fact]
    public void A_schema_at_the_limit_of_depth_works_in_every_form()
    {
        var schema = Three(Nested(SchemaLimits.MaxDepth));

        Assert.Equal(schema.NormalizedText, Parse(schema.TextAs("serialized")).NormalizedText);
        Assert.Empty(schema.ProblemsReading(Parse(schema.NormalizedText), new Comparison(true)));
    }

    [Theory]
    [InlineData("", "message M {")]
    [InlineData("message M {", "optional group G = 1 {")]
    [InlineData("option (a) = ", "{ a ")]
    [InlineData("option (a) = ", "[")]
    [InlineData("option (a)", ".a")]
    [InlineData("package a", ".a")]
    public void Deeper_nesting_is_refused(string start, string level) =>
        Assert.Contains("limit of 256", Refusal(() => Parse(start + Repeat(50_000, _ => level) + " ")));

    [Fact]
    public void Names_cannot_multiply_the_size_without_limit()
    {
        Assert.Contains("limit of 2048", Refusal(() => Three($"package {new string('p', 2047)}; message A {{}}")));
        Assert.Contains("The formatted schema is longer", Refusal(() => Three($"package {new string('p', 2000)}; message A {{ {Repeat(17_000, i => $"A a{i} = {i};")} }}").NormalizedText));
    }

    [Fact]
    public void A_wide_message_costs_nothing_for_the_fields_that_a_value_lacks()
    {
        var schema = Three($"message A {{ repeated B all = 1; }} message B {{ {Repeat(30_000, i => $"B f{i} = {i};")} }}");
        string json = $"{{\"all\":[{Repeat(30_000, i => $"{{\"f{i}\":{{}}}},")}{{}}]}}";

        Assert.Equal(json, schema.ToJson(schema.ToPayload(json)));
    }

    [Fact]
    public void A_value_has_limits_of_depth_and_size()
    {
        var schema = Parse("message A { optional group G = 1 { optional A a = 1; } optional A a = 2; }");
        static string Deep(int depth) => Repeat(depth - 1, _ => "{\"a\":") + "{}" + new string('}', depth - 1);
        byte[] deepest = schema.ToPayload(Deep(SchemaLimits.MaxDepth));
        int length = deepest.Length - 1;
        var wide = Parse($"message A {{ repeated A all = 1; optional string s = 2 [default = '{new string('x', 1 << 20)}']; }}");

        Assert.Equal(Deep(SchemaLimits.MaxDepth), schema.ToJson(deepest));
        Assert.Contains("limit of 256", Refusal(() => schema.ToPayload(Deep(SchemaLimits.MaxDepth + 1))));
        Assert.Contains("limit of 256", Refusal(() => schema.ToJson([0, 18, (byte)(length | 0x80), (byte)(length >> 7), .. deepest[1..]])));
        Assert.Contains("limit of 256", Refusal(() => schema.ToJson([0, .. Enumerable.Repeat((byte)11, 100_000)])));
        Assert.Contains("larger than the limit", Refusal(() => wide.ToJson(Convert.FromHexString("00" + Repeat(1000, _ => "0A00")))));
    }

    [Fact]
    public void A_text_with_damaged_words_is_refused_or_usable()
    {
        string[] words = Library.Split(' ');

        Damaged(words, Gen.OneOf(words)).ForAll(damaged => CheckForms(string.Join(' ', damaged)), iter: 1000);
    }

    [Fact]
    public void A_text_with_damaged_characters_is_refused_or_usable() =>
        Damaged(Library.ToCharArray(), Gen.Char["{}[]()<>;,.=-+'\"\\/*09aé\0 \n"]).ForAll(damaged => CheckForms(new string(damaged)), iter: 1000);

    [Fact]
    public void A_damaged_descriptor_is_refused_or_usable() =>
        Damaged(Convert.FromBase64String(Parse(Library).TextAs("serialized")), Gen.Byte).ForAll(damaged => CheckForms(Convert.ToBase64String(damaged)), iter: 2000);

    [Fact]
    public void The_name_of_a_oneof_is_limited()
    {
        static ParsedSchema Named(int length) => Three($"message A {{ oneof {new string('o', length)} {{ int32 a = 1; }} }}");

        Assert.Equal("A", Named(2048).Name);
        Assert.Contains("limit of 2048 characters", Refusal(() => Named(2049)));
    }

    [Fact]
    public void A_damaged_payload_is_refused_or_gives_JSON_that_can_be_encoded()
    {
        var schema = Three("""
            message A {
              repeated sint32 list = 1; map<string, A> more = 2; google.protobuf.Any any = 3; google.protobuf.Struct doc = 4;
              oneof o { google.protobuf.Timestamp at = 5; float f = 6; } bytes b = 7;
            }
            """);
        byte[] payload = schema.ToPayload("""
            {"list":[1,-300],"more":{"k":{"f":1.5,"b":"AA=="}},"any":{"@type":"/A","at":"2020-01-01T00:00:00.1Z"},"doc":{"a":[null,true,{"n":2}]}}
            """);

        Damaged(payload, Gen.Byte).ForAll(
            damaged =>
            {
                if (OrRefused(() => schema.ToJson(damaged)) is { } json)
                {
                    Assert.Equal(json, schema.ToJson(schema.ToPayload(json)));
                }
            },
            iter: 3000);
    }
}
