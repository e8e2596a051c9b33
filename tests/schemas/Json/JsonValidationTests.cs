using System.Buffers;
using System.Text;
using System.Text.Json;
using Compat.Schemas.Formats;
using static Compat.Schemas.Tests.Json.JsonText;

namespace Compat.Schemas.Tests.Json;

public class JsonValidationTests
{
    [Theory]
    [InlineData("{'type':'integer'}", "3.0", "3.5")]
    [InlineData("{@4,'type':'integer'}", "3", "3.0")]
    [InlineData("{'type':['null','boolean']}", "false", "0")]
    [InlineData("{'enum':[{'a':1,'b':[2]}]}", "{'b':[2.0],'a':1}", "{'a':1,'b':['2']}")]
    [InlineData("{'const':9007199254740993}", "9007199254740993", "9007199254740992")]
    [InlineData("{'minimum':-1.5}", "-1.50", "-1.51")]
    [InlineData("{'exclusiveMaximum':1e2}", "99.999999999999999999", "100")]
    [InlineData("{@4,'maximum':5,'exclusiveMaximum':true}", "4", "5")]
    [InlineData("{'multipleOf':0.01}", "19.99", "19.999")]
    [InlineData("{'multipleOf':64}", "1e999999999", "1e5")]
    [InlineData("{'maxLength':2}", "'🚀🚀'", "'abc'")]
    [InlineData("{'required':['a'],'maxProperties':1}", "{'a':null}", "{'a':1,'b':2}")]
    [InlineData("{'properties':{'a':{}},'patternProperties':{'^x':{}},'additionalProperties':false}", "{'a':1,'xy':2}", "{'yx':1}")]
    [InlineData("{'propertyNames':{'maxLength':1}}", "{'a':'long'}", "{'ab':1}")]
    [InlineData("{'dependencies':{'a':['b']}}", "{'b':1}", "{'a':1}")]
    [InlineData("{@2019,'dependentSchemas':{'a':{'minProperties':2}}}", "{'a':1,'b':1}", "{'a':1}")]
    [InlineData("{'items':[{'type':'null'}],'additionalItems':{'type':'string'}}", "[null,'a']", "[null,null]")]
    [InlineData("{@2020,'prefixItems':[{'type':'null'}],'items':false}", "[null]", "[null,null]")]
    [InlineData("{'uniqueItems':true}", "[1,'1',[1],true]", "[{'a':1},{'a':1.0}]")]
    [InlineData("{'contains':{'const':1}}", "[0,1]", "[]")]
    [InlineData("{@2020,'contains':{'const':1},'minContains':0,'maxContains':1}", "[0]", "[1,1]")]
    [InlineData("{'oneOf':[{'minimum':1},{'maximum':2}]}", "3", "2")]
    [InlineData("{'not':{'type':'null'}}", "0", "null")]
    [InlineData("{'if':{'minimum':0},'then':{'multipleOf':2},'else':{'multipleOf':3}}", "-3", "3")]
    [InlineData("{'$ref':'#/a','maximum':0,'a':{'type':'number'}}", "1", "null")]
    [InlineData("{@2019,'$ref':'#/a','maximum':0,'a':{'type':'number'}}", "0", "1")]
    [InlineData("{@2020,'unevaluatedProperties':false,'anyOf':[{'$ref':'#/a'},{'properties':{'b':{'const':1}}}],'a':{'properties':{'a':{}}}}", "{'a':1,'b':1}", "{'a':1,'b':2}")]
    [InlineData("{@2020,'unevaluatedItems':false,'allOf':[{'prefixItems':[{}]}],'contains':{'const':1}}", "[0,1,1]", "[0,1,2]")]
    [InlineData("{@2020,'$dynamicAnchor':'n','maxItems':1,'$ref':'list','$defs':{'l':{'$id':'list','$dynamicAnchor':'n','items':{'$dynamicRef':'#n'}}}}", "[[1]]", "[[1,2]]")]
    [InlineData("{@2019,'$recursiveAnchor':true,'maxItems':1,'$ref':'list','$defs':{'l':{'$id':'list','$recursiveAnchor':true,'items':{'$recursiveRef':'#'}}}}", "[[1]]", "[[1,2]]")]
    [InlineData("{'format':'date'}", "'2024-02-29'", "'2023-02-29'")]
    [InlineData("{'format':'date-time'}", "'2024-01-31T08:15:00.25+01:00'", "'2024-01-31 08:15:00'")]
    [InlineData("{'format':'time'}", "'18:59:60-05:00'", "'18:59:60Z'")]
    [InlineData("{'format':'email'}", "'a.b+c@example.test'", "'a..b@example.test'")]
    [InlineData("{'format':'hostname'}", "'a-1.test'", "'a_1.test'")]
    [InlineData("{'format':'ipv4'}", "'192.0.2.255'", "'192.0.2'")]
    [InlineData("{'format':'ipv6'}", "'2001:db8::1'", "'2001:db8:::1'")]
    [InlineData("{'format':'uri'}", "'urn:a:b'", "'/a/b'")]
    [InlineData("{@2020,'format':'date','type':'string'}", "'soon'", "1")]
    public void A_keyword_accepts_one_value_and_refuses_another(string schema, string fitting, string other)
    {
        Assert.Null(Schema(schema).Objection(fitting));
        Assert.StartsWith("The value ", Schema(schema).Objection(other));
    }

    [Theory]
    [InlineData("b+", "abc", "ac")]
    [InlineData("^a$", "a", "a\n")]
    [InlineData(@"^\d\w$", "1_", "٣a")]
    [InlineData(@"^[\w-.]+$", "a-.", "é")]
    [InlineData(@"^[^\S][+-\d]$", "\u00A0-", " ,")]
    [InlineData("^.$", "🚀", "\r")]
    [InlineData("^🚀+[😀-🙏]+$", "🚀🚀😀", "🚀a")]
    [InlineData(@"^[a-z[]\_[^]$", "[_\n", "[_")]
    [InlineData(@"^\p{Letter}\p{Alpha}\u{41}\x42$", "éaAB", "ééAB")]
    [InlineData(@"^\Qa.\E\d++$", "a.12", "ab12")]
    [InlineData(@"^(?!x)(.)\1$", "aa", "xx")]
    public void A_pattern_has_the_meaning_of_ECMA_262(string pattern, string fitting, string other)
    {
        ParsedSchema schema = Schema($"{{'pattern':{JsonSerializer.Serialize(pattern)}}}");

        Assert.Null(schema.Objection(JsonSerializer.Serialize(fitting)));
        Assert.Contains("must match the pattern", schema.Objection(JsonSerializer.Serialize(other)));
    }

    [Theory]
    [InlineData("^(a+)+$", "must match the pattern")]
    [InlineData("^(?=a)(a+)+$", "Simplify the pattern")]
    [InlineData(@"\\p{IsTamil}", "is not supported")]
    public void A_pattern_cannot_hang_the_check(string pattern, string message) =>
        Assert.Contains(message, Schema($"{{'pattern':'{pattern}'}}").Objection($"'{new string('a', 200)}b'"));

    [Theory]
    [InlineData("{'items':{'properties':{'size':{'minimum':1}}}}", "[{},{'size':0}]", "The value 0 at #/1/size must be at least 1 (see #/items/properties/size/minimum in the schema).")]
    [InlineData("{'required':['id']}", "{}", "lacks the required property \"id\"")]
    [InlineData("{'additionalProperties':false}", "{'a':1}", "at #/a is not allowed (see #/additionalProperties")]
    [InlineData("{'oneOf':[{'type':'null'},{'properties':{'k':{'const':1}}},{'required':['id']}]}", "{'k':2}", "closest branch: The value {\"k\":2} at # lacks")]
    [InlineData("{'allOf':[{'$ref':'#'}]}", "1", "#/allOf/0/$ref leads back to itself")]
    public void An_error_names_the_path_and_the_rule(string schema, string value, string message) => Assert.Contains(message, Schema(schema).Objection(value));

    [Theory]
    [InlineData("allOf", "null", true)]
    [InlineData("anyOf", "1", false)]
    public void Shared_definitions_are_checked_once(string keyword, string value, bool fits)
    {
        ParsedSchema schema = Schema($"{{'$ref':'#/d0',{Many(100, i => $"'d{i}':{{'{keyword}':[{{'$ref':'#/d{i + 1}'}},{{'$ref':'#/d{i + 1}'}}]}}")},'d100':{{'type':'null'}}}}");

        Assert.True(fits ? schema.Objection(value) is null : schema.Objection(value)!.Contains("#/d100/type"));
    }

    [Fact]
    public void Nesting_is_limited()
    {
        static string Nested(int depth) => new string('[', depth) + new string(']', depth);
        ParsedSchema list = Schema("{'anyOf':[{'items':{'$ref':'#'},'minItems':2},{'items':{'$ref':'#'}}]}");

        Assert.Null(list.Objection(Nested(SchemaLimits.MaxDepth)));
        Assert.Contains("limit of 256 levels", list.Objection(Nested(SchemaLimits.MaxDepth + 1)));
        Assert.Contains("nested too deeply", Schema($"{{'$ref':'#/d0',{Many(3000, i => $"'d{i}':{{'$ref':'#/d{i + 1}'}}")},'d3000':{{}}}}").Objection("1"));
    }

    [Fact]
    public void The_payload_is_the_compact_value() => Assert.Equal(Expand(@"{'b':[1e3,0.50],'a':'é<\n'}"), Schema("{}").Encode(@"{ 'b': [1e3, 0.50], 'a': '\u00e9<\n' }"));

    [Fact]
    public void A_comment_in_a_pattern_is_ignored()
    {
        ParsedSchema schema = Schema("{'pattern':'^a(?#e.g. a)$'}");

        Assert.Null(schema.Objection("'a'"));
        Assert.Contains("must match", schema.Objection("'b'"));
    }

    [Fact]
    public void A_leading_bracket_in_a_class_stands_for_itself() => Assert.Null(Schema("{'pattern':'^[].]+$'}").Objection("'].'"));

    [Fact]
    public void An_incomplete_escape_in_a_pattern_is_refused() => Assert.Contains("invalid regular expression", Refusal(@"{'pattern':'\\uD800\\uDC\u0000\u0000'}"));

    [Fact]
    public void Half_of_a_surrogate_pair_is_refused() => Assert.Contains("not valid Unicode", Schema("{}").Objection(@"{'\ud83d':1}"));

    [Fact]
    public void A_payload_is_decoded_even_if_it_does_not_fit() => Assert.Equal(Expand("{'a':[1.0,null]}"), Decode("{ \"a\": [1.0, null] }"u8.ToArray()));

    [Theory]
    [InlineData(new byte[0])]
    [InlineData(new byte[] { 0x7B })]
    [InlineData(new byte[] { 0x22, 0xFF, 0x22 })]
    [InlineData(new byte[] { 0x31, 0x20, 0x32 })]
    public void A_payload_that_is_not_JSON_is_refused(byte[] payload) => Assert.StartsWith("The payload", Assert.Throws<SchemaException>(() => Decode(payload)).Message);

    private static string Decode(byte[] payload)
    {
        var output = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(output))
        {
            Schema("false").Decode(payload, json);
        }

        return Encoding.UTF8.GetString(output.WrittenSpan);
    }
}
