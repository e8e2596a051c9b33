using static Compat.Schemas.Tests.Avro.AvroText;

namespace Compat.Schemas.Tests.Avro;

public class AvroCodecTests
{
    private const string Pets = "[{'type':'record','name':'p.Cat','fields':[{'name':'lives','type':'int'}]},{'type':'record','name':'p.Dog','fields':[{'name':'tricks','type':'int'}]}]";
    private const string Order = """
        {'type':'record','name':'Order','fields':[
          {'name':'lines','type':{'type':'array','items':{'type':'record','name':'Line','fields':[{'name':'prices','type':{'type':'map','values':'int'}}]}}},
          {'name':'note','type':['null','string'],'default':null}]}
        """;

    [Theory]
    [InlineData("'null'", "null", "")]
    [InlineData("'int'", "-65", "8101")]
    [InlineData("'long'", "-9223372036854775808", "FFFFFFFFFFFFFFFFFF01")]
    [InlineData("'float'", "0.1", "CDCCCC3D")]
    [InlineData("'float'", "'NaN'", "0000C07F")]
    [InlineData("'double'", "1.0E10", "000000205FA00242")]
    [InlineData("'double'", "'-Infinity'", "000000000000F0FF")]
    [InlineData("'string'", "'é'", "04C3A9")]
    [InlineData("'bytes'", "'aÿ'", "61FF")]
    [InlineData("['null','bytes']", "{'bytes':'aÿ'}", "020461FF")]
    [InlineData("['boolean','null']", "null", "02")]
    [InlineData(Pets, "{'p.Dog':{'tricks':1}}", "0202")]
    [InlineData(Order, "{'lines':[{'prices':{'a':1}},{'prices':{}}],'note':{'string':''}}", "04020261020000000200")]
    public void Json_and_binary_correspond(string schema, string json, string hex)
    {
        Assert.Equal(hex, Convert.ToHexString(Encode(Parse(schema), json)));
        Assert.Equal(Quoted(json), Decode(Parse(schema), Convert.FromHexString(hex)));
    }

    [Theory]
    [InlineData("'int'", "2.0e3", "2000")]
    [InlineData("'double'", "'INF'", "'Infinity'")]
    [InlineData("['null','string','long']", "'a'", "{'string':'a'}")]
    [InlineData("['int','double']", "0.5", "{'double':0.5}")]
    [InlineData("['null',{'type':'map','values':'int'}]", "{'a':1}", "{'map':{'a':1}}")]
    [InlineData(Pets, "{'tricks':1}", "{'p.Dog':{'tricks':1}}")]
    [InlineData(Order, "{'lines':[]}", "{'lines':[],'note':null}")]
    [InlineData(Order, "{'note':'a','other':1,'lines':[]}", "{'lines':[],'note':{'string':'a'}}")]
    [InlineData("{'type':'record','name':'R','fields':[{'name':'f','type':['int',{'type':'map','values':['long','int']}],'default':{'int':1}}]}", "{}", "{'f':{'map':{'int':{'long':1}}}}")]
    [InlineData("{'type':'record','name':'R','fields':[{'name':'f','type':'float','default':'NaN'}]}", "{}", "{'f':'NaN'}")]
    public void Input_may_be_shorter_than_the_JSON_encoding(string schema, string input, string full) =>
        Assert.Equal(Quoted(full), Decode(Parse(schema), Encode(Parse(schema), input)));

    [Theory]
    [InlineData("'int'", "2147483648", "at most 32 bits")]
    [InlineData("'long'", "1.5", "needs a whole number")]
    [InlineData("'long'", "9223372036854775808", "at most 64 bits")]
    [InlineData("'float'", "1e39", "too large for a float")]
    [InlineData("'bytes'", "'€'", "from U+0000 to U+00FF")]
    [InlineData("'string'", @"'\ud800'", "not valid Unicode")]
    [InlineData("{'type':'fixed','name':'F','size':2}", "'a'", "a string of 2 characters")]
    [InlineData("['null',{'type':'enum','name':'E','symbols':['A','B']}]", "'C'", "one of ['A', 'B'], not 'C'")]
    [InlineData("['int','long']", "1", "fits both int and long. Name the branch, as in {'int':...}")]
    [InlineData(Pets, "{'Cat':{'lives':9}}", "fits no branch of the union ['p.Cat', 'p.Dog']")]
    [InlineData(Order, "{'lines':[{'prices':{}},{'prices':{'EUR':'9'}}]}", "at $.lines[1].prices['EUR']: the type int needs a whole number")]
    [InlineData(Order, "{'lines':[{}]}", "at $.lines[0].prices: the field is missing and has no default")]
    [InlineData(Order, "{'lines':[],'nite':'a'}", "has no field 'nite', and its field 'note' is missing")]
    [InlineData("{'type':'record','name':'R','fields':[{'name':'f','type':{'type':'enum','name':'E','symbols':['A']},'default':'B'}]}", "{}", "The default for a missing field does not fit")]
    public void A_value_that_does_not_fit_is_refused_with_its_path(string schema, string json, string reason) => Refused(reason, () => Encode(Parse(schema), json));

    [Theory]
    [InlineData("{'type':'array','items':'int'}", "03040204020600", "[1,2,3]")]
    [InlineData("'string'", "0461FF", "'a\uFFFD'")]
    [InlineData("'int'", "0207", "1")]
    public void Sized_blocks_invalid_text_and_trailing_bytes_are_read_as_in_Java(string schema, string hex, string json) =>
        Assert.Equal(Quoted(json), Decode(Parse(schema), Convert.FromHexString(hex)));

    [Theory]
    [InlineData("'boolean'", "02", "0 or 1")]
    [InlineData("'int'", "8080808010", "too large for an int")]
    [InlineData("'long'", "FFFFFFFFFFFFFFFFFF02", "more than 64 bits")]
    [InlineData("'string'", "01", "is negative")]
    [InlineData("'string'", "FEFFFFFFFF01", "ends too early")]
    [InlineData("{'type':'enum','name':'E','symbols':['A']}", "01", "no symbol at position -1")]
    [InlineData("{'type':'array','items':'null'}", "FFFFFFFFFFFFFFFFFF0100", "limit of 64 MiB")]
    [InlineData(Order, "0004", "at $.note: the union ['null', 'string'] has no branch at position 2")]
    [InlineData(Order, "0202021B", "at $.lines[0].prices['\uFFFD']: the data ends too early")]
    public void Data_that_does_not_fit_is_refused_with_its_path(string schema, string hex, string reason) =>
        Refused(reason, () => Decode(Parse(schema), Convert.FromHexString(hex)));
}
