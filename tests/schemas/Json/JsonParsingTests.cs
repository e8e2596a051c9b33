using System.Net;
using System.Net.Sockets;
using Compat.Schemas.Formats;
using Compat.Schemas.Json;
using Compat.Schemas.Json.Loading;
using static Compat.Schemas.Tests.Json.JsonText;

namespace Compat.Schemas.Tests.Json;

public class JsonParsingTests
{
    [Theory]
    [InlineData("{ 'type' : 'string',\r\n\t'title': 'T' }", "{'type':'string','title':'T'}")]
    [InlineData("\uFEFF false ", "false")]
    [InlineData(@"{'title':'\u00e4\/\u000a\u001f\ud83d\ude80<'}", @"{'title':'ä/\n\u001F🚀<'}")]
    [InlineData("{'x':1,'y':2,'x':3}", "{'x':3,'y':2}")]
    [InlineData("{'x':[2.50,25e2,25e-1,1.25E+2,-0,-0.00,0e3,0.0000025,0.00000025,120,98765432109876543210]}",
        "{'x':[2.50,2.5E+3,2.5,125,0,0.00,0E+3,0.0000025,2.5E-7,120,98765432109876543210]}")]
    public void The_stored_text_is_compact_and_keeps_the_order(string input, string stored) => Assert.Equal(Expand(stored), Schema(input).Text);

    [Fact]
    public void The_normalized_text_sorts_members_and_not_items() => Assert.Equal(
        Expand("{'enum':[{'Z':1,'a':2},0],'required':['z','a'],'title':'T'}"),
        Schema("{'title':'T','required':['z','a'],'enum':[{'a':2,'Z':1},0]}").NormalizedText);

    [Fact]
    public void The_name_is_the_title()
    {
        Assert.Equal("Order", Schema("{'title':'Order'}").Name);
        Assert.Null(Schema("true").Name);
    }

    [Theory]
    [InlineData(" ", "is empty")]
    [InlineData("{\n'type':'string',\n}", "line 3, column 1")]
    [InlineData("{} {}", "not valid JSON")]
    [InlineData(@"{'title':'\ud83d'}", "surrogate")]
    [InlineData("[{}]", "must be an object, true or false")]
    [InlineData("{'$schema':7}", "URL of a draft")]
    [InlineData("{'$id':'my order'}", "#/$id must be a URI")]
    [InlineData("{'properties':{'a/b':{'type':'text'}}}", "#/properties/a~1b/type must be \"string\"")]
    [InlineData("{'properties':{'a':'string'}}", "#/properties/a must be a schema")]
    [InlineData("{'properties':{'a':{'required':true}}}", "in the schema of the object that has the properties")]
    [InlineData("{'anyOf':[{},3]}", "#/anyOf/1 must be a schema")]
    [InlineData("{'maxItems':2.5}", "must be an integer")]
    [InlineData("{'multipleOf':0.0}", "greater than 0")]
    [InlineData("{'exclusiveMaximum':false}", "only draft 4")]
    [InlineData("{@4,'exclusiveMaximum':3}", "true or false in draft 4")]
    [InlineData("{@4,'items':true}", "#/items")]
    [InlineData("{@2020,'items':[{}]}", "prefixItems")]
    [InlineData("{@2020,'$defs':{'unused':{'type':1}}}", "#/$defs/unused/type")]
    [InlineData("{@2019,'dependentRequired':{'a':'b'}}", "arrays of property names")]
    [InlineData("{'pattern':'[a'}", "invalid regular expression")]
    [InlineData(@"{'pattern':'[a\\]'}", "invalid regular expression")]
    [InlineData("{'pattern':'[z-a]'}", "invalid regular expression")]
    [InlineData("{'patternProperties':{'*':{}}}", "invalid regular expression \"*\"")]
    [InlineData("{'$ref':'#/definitions/a'}", "no such path or anchor")]
    [InlineData("{'$ref':'#/title','title':'T'}", "#/title must be a schema")]
    [InlineData("{'maximum':1e1000000000}", "9 digits in the exponent")]
    public void An_invalid_schema_is_refused_with_the_place_and_the_rule(string schema, string message) => Assert.Contains(message, Refusal(schema));

    [Theory]
    [InlineData("{'maxLength':9007199254740991,'minLength':1.0}")]
    [InlineData("{'definitions':{'unused':{'type':1}}}")]
    [InlineData("{'$ref':'#/definitions/a','type':1,'definitions':{'a':{}}}")]
    [InlineData("{@4,'const':1,'contains':2,'if':3,'properties':{'id':'#/properties'}}")]
    [InlineData("{'$schema':'https://example.test/dialect','prefixItems':1}")]
    [InlineData("{@2019,'items':[{}],'additionalItems':false}")]
    public void Keywords_that_do_not_apply_are_not_checked(string schema) => Assert.Equal(Expand(schema), Schema(schema).Text);

    [Theory]
    [InlineData("{'$ref':'#/definitions/a%20b~1c~0','definitions':{'a b/c~':{'type':'null'}}}")]
    [InlineData("{'$ref':'#/$defs/a','definitions':{'a':{'type':'null'}}}")]
    [InlineData("{'$ref':'#/x/1','x':[{},{'type':'null'}]}")]
    [InlineData("{'$ref':'#a','definitions':{'a':{'$id':'#a','type':'null'}}}")]
    [InlineData("{@4,'$ref':'#a','definitions':{'a':{'id':'#a','type':'null'}}}")]
    [InlineData("{@2020,'$ref':'#a','$defs':{'a':{'$anchor':'a','type':'null'}}}")]
    [InlineData("{'$id':'https://example.test/a/b.json','$ref':'../c.json','definitions':{'c':{'$id':'/c.json','type':'null'}}}")]
    [InlineData("{'$id':'urn:x:y','$ref':'urn:x:y#/definitions/a','definitions':{'a':{'type':'null'}}}")]
    [InlineData("{'allOf':[{'$id':'inner','allOf':[{'$ref':'#/definitions/a'}],'definitions':{'a':{'type':'null'}}}],'definitions':{'a':{}}}")]
    [InlineData("{'allOf':[{'$id':'inner','allOf':[{'$ref':'#/definitions/a'}]}],'definitions':{'a':{'type':'null'}}}")]
    public void A_reference_finds_its_target_in_the_schema(string schema) => AcceptsOnlyNull(Schema(schema));

    [Theory]
    [InlineData("{'$ref':'unit.json'}", "unit.json")]
    [InlineData("{'$ref':'./unit.json#/definitions/a'}", "unit.json")]
    [InlineData("{'$id':'https://example.test/x/main.json','$ref':'unit.json'}", "unit.json")]
    [InlineData("{'$id':'https://example.test/x/main.json','$ref':'unit.json'}", "https://example.test/x/unit.json")]
    [InlineData("{'$id':'https://example.test/x/main.json','$ref':'https://example.test/x/unit.json'}", "unit.json")]
    [InlineData("{@2020,'$ref':'../unit.json#/$defs/a'}", "../unit.json")]
    [InlineData("{'$ref':'urn:unit'}", "any name")]
    public void A_reference_finds_a_reference_of_the_registry(string schema, string name) =>
        AcceptsOnlyNull(Schema(schema, Reference(name, "{'$id':'urn:unit','allOf':[{'$ref':'#/definitions/a'}],'definitions':{'a':{'type':'null'}}}")));

    [Theory]
    [InlineData("leaf.json")]
    [InlineData("parts/leaf.json")]
    public void A_referenced_schema_has_its_own_references_and_draft(string name) => AcceptsOnlyNull(Schema(
        "{'$ref':'parts/middle.json'}",
        Reference(name, "{'enum':[null,1]}"),
        Reference("parts/middle.json", "{@2020,'$ref':'leaf.json','type':['null','string']}")));

    [Fact]
    public void An_error_in_a_referenced_schema_names_it() =>
        Assert.Contains("#/type in the reference \"unit.json\"", Refusal("{'$ref':'unit.json'}", Reference("unit.json", "{'type':1}")));

    [Fact]
    public void A_remote_reference_is_refused_with_advice_and_without_a_request()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        string url = $"http://{server.LocalEndpoint}/unit.json";

        Assert.Contains($"add {{\"name\":\"{url}\",\"subject\"", Refusal($"{{'$ref':'{url}#/a'}}"));
        Assert.Contains("the registry does not have", Imported($"{{'$schema':'{url}','$ref':'{url}'}}").Objection("1"));
        Assert.False(server.Pending());
    }

    [Theory]
    [InlineData("http://json-schema.org/draft-04/schema#")]
    [InlineData("https://json-schema.org/draft-07/schema")]
    [InlineData("https://json-schema.org/draft/2020-12/schema")]
    public void A_meta_schema_is_known(string url)
    {
        string schema = $"{{'items':{{'$ref':'{url}'}}}}";

        Assert.Null(Schema(schema).Objection("[{'not':{'type':'string'}}]"));
        Assert.Contains("#/0/not/minLength", Schema(schema).Objection("[{'not':{'minLength':-1}}]"));
        Assert.Empty(Problems(schema, schema));
        Assert.Equal("TYPE_CHANGED", Kinds(Problems(schema, "{'items':{'type':'string'}}")));
    }

    [Fact]
    public void An_imported_schema_keeps_its_text_and_ignores_invalid_keywords()
    {
        const string Text = "{'type':'text','maxLength':1,'properties':{'a':1,'b':{'$ref':'gone.json'}}}";
        ParsedSchema schema = Imported(Text);

        Assert.Equal(Expand(Text), schema.Text);
        Assert.Null(schema.Objection("{'a':2}"));
        Assert.NotNull(schema.Objection("'ab'"));
        Assert.Empty(schema.ProblemsReading(Imported(Text), new Comparison(true)));
        Assert.NotEmpty(schema.ProblemsReading(Imported(Text.Replace("gone", "other")), new Comparison(true)));
    }

    [Fact]
    public void A_message_has_no_control_characters_and_stays_short()
    {
        string message = Refusal($"{{'properties':{{'\\u001b[2J\\n{new string('a', 5000)}':{{'type':'\\u009b{new string('b', 5000)}'}}}}}}");

        Assert.DoesNotContain(message, char.IsControl);
        Assert.InRange(message.Length, 1, 500);
    }

    [Fact]
    public void The_limits_are_named()
    {
        static string Nested(int depth) => string.Concat(Enumerable.Repeat("{'not':", depth)) + "true" + new string('}', depth);

        Assert.Empty(Problems(Nested(SchemaLimits.MaxDepth), Nested(SchemaLimits.MaxDepth)));
        Assert.Contains("limit of 256 levels", Refusal(Nested(SchemaLimits.MaxDepth + 1)));
        Assert.Contains("limit of 1000 characters", Refusal($"{{'maximum':{new string('9', 1001)}}}"));
        Assert.Contains("limit of 50000 characters", Refusal($"{{'pattern':'{new string('a', SchemaPattern.MaxLength + 1)}'}}"));
        Assert.Contains("resolved URIs", Refusal($"{{'$id':'{new string('a', 100_000)}/','allOf':[{Many(400, i => $"{{'$id':'{i}'}}")}]}}"));
    }

    [Fact]
    public void An_imported_schema_may_have_text_after_it() => Assert.Equal("{}", JsonSchema.Parse(new SchemaSource("{} x", [], IsStrict: false)).Text);

    private static void AcceptsOnlyNull(ParsedSchema schema)
    {
        Assert.Null(schema.Objection("null"));
        Assert.Contains("must have the type", schema.Objection("1"));
    }
}
