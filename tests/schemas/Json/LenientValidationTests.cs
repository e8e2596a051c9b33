using System.Buffers;
using Compat.Schemas.Formats;
using Compat.Schemas.Json;
using static Compat.Schemas.Tests.Json.JsonText;

namespace Compat.Schemas.Tests.Json;

public class LenientValidationTests
{
    [Theory]
    [InlineData("{'format':'date-time'}", "'2026-05-01T12:30:00.123456'", "'2026-02-30T12:30:00'")]
    [InlineData("{'format':'date-time'}", "'2026-05-01 12:30:00+02:00'", "'2026-05-01'")]
    [InlineData("{'format':'time'}", "'09:30:00'", "'25:30:00'")]
    [InlineData("{'format':'date'}", "'2026-05-01T00:00:00'", "'tomorrow at noon'")]
    [InlineData("{'format':'email'}", "'büro@example.com'", "'büro'")]
    [InlineData("{'format':'uri'}", "'/orders/7'", "'no address'")]
    [InlineData(@"{'pattern':'^\\w[a-z]$'}", "'öl'", "'öä'")]
    [InlineData("{'minLength':2}", "'🚀'", "'a'")]
    [InlineData("{'oneOf':[{},{'type':['null','integer']}]}", "null", "7")]
    [InlineData("{'format':'time','maxLength':8}", "'09:30:00'", "'09:30:00.5'")]
    public void Only_what_serializers_write_is_excused(string schema, string excused, string refused)
    {
        Assert.NotNull(Schema(schema).Objection(excused));
        Assert.Single(WarningsOf(schema, excused));
        Assert.Throws<SchemaException>(() => WarningsOf(schema, refused));
    }

    [Fact]
    public void A_valid_value_needs_no_excuse() =>
        Assert.Empty(WarningsOf("{'oneOf':[{'format':'date'},{'format':'date-time'}]}", "'2026-05-01T12:30:00Z'"));

    [Fact]
    public void A_refusal_names_the_rule_without_an_excuse()
    {
        const string Order = "{'properties':{'at':{'format':'time'},'id':{'type':'integer'}}}";

        Assert.Contains("#/id", Assert.Throws<SchemaException>(() => WarningsOf(Order, "{'at':'09:30:00','id':'a'}")).Message);
    }

    [Fact]
    public void A_discarded_branch_gives_no_warning()
    {
        const string Choice = "{'anyOf':[{'items':[{'format':'time'},false]},{'items':[true,{'format':'time'}]}]}";

        Assert.Contains(" at #/1 ", Assert.Single(WarningsOf(Choice, "['09:30:00','10:30:00']")));
    }

    private static List<string> WarningsOf(string schema, string value)
    {
        List<string> warnings = [];
        var parsed = (JsonSchema)Schema(schema);
        parsed.EncodeLeniently(SchemaJson.Parse(Expand(value)), new ArrayBufferWriter<byte>(), (_, text) => warnings.Add(text));
        return warnings;
    }
}
