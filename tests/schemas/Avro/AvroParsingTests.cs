using static Compat.Schemas.Tests.Avro.AvroText;

namespace Compat.Schemas.Tests.Avro;

public class AvroParsingTests
{
    private const string Money = "{'type':'record','name':'Money','namespace':'shop','fields':[{'name':'unit','type':{'type':'enum','name':'Unit','symbols':['EUR']}}]}";

    [Theory]
    [InlineData("\uFEFF// a note\r\n{ 'type' : /* here */ 'string', 'doc':'dropped' }\r\n", "'string'")]
    [InlineData("{'b':1,'type':'long','a':2,'b':3}", "{'type':'long','b':3,'a':2}")]
    [InlineData("{'type':'int','a':1,'b':2,'c':3,'d':4,'e':5,'f':6,'g':7,'h':8,'a':9}", "{'type':'int','a':9,'b':2,'c':3,'d':4,'e':5,'f':6,'g':7,'h':8}")]
    [InlineData(@"{'type':'int','x':'\u00e9\/\u001f\n'}", @"{'type':'int','x':'é/\u001F\n'}")]
    [InlineData("{'type':'int','x':[1e3,0.0010,0.0009,9999999.0,1e7,-12345678.9,-0,-0.0,5e-324,1e999,1e23,99999999999999999999]}",
        "{'type':'int','x':[1000.0,0.001,9.0E-4,9999999.0,1.0E7,-1.23456789E7,0,-0.0,4.9E-324,'Infinity',1.0E23,99999999999999999999]}")]
    [InlineData("{'aliases':['p.B','q.C','B'],'x':1,'default':'Y','symbols':['Y'],'doc':'d','namespace':'unused','name':'p.A','type':'enum'}",
        "{'type':'enum','name':'A','namespace':'p','doc':'d','symbols':['Y'],'default':'Y','x':1,'aliases':['B','q.C']}")]
    [InlineData("{'type':'error','name':'R','fields':[{'x':1,'aliases':['b','a'],'order':'IGNORE','default':'-2.5e0f','doc':'d','type':'float','name':'f'}]}",
        "{'type':'error','name':'R','fields':[{'name':'f','type':'float','doc':'d','default':-2.5,'order':'ignore','aliases':['b','a'],'x':1}]}")]
    [InlineData("{'type':'record','name':'p.R','fields':[{'name':'f','type':['G',{'type':'p.R'}]},{'name':'g','type':{'type':'fixed','name':'p.G','size':1}}]}",
        "{'type':'record','name':'R','namespace':'p','fields':[{'name':'f','type':[{'type':'fixed','name':'G','size':1},'R']},{'name':'g','type':'G'}]}")]
    [InlineData("{'type':'record','name':'p.map','fields':[{'name':'f','type':['map',{'type':'fixed','name':'.G','size':1}]},{'name':'g','type':'G'}]}",
        "{'type':'record','name':'map','namespace':'p','fields':[{'name':'f','type':['p.map',{'type':'fixed','name':'G','namespace':'','size':1}]},{'name':'g','type':'G'}]}")]
    public void The_stored_text_has_one_form(string text, string stored) => Assert.Equal(Quoted(stored), Parse(text).Text);

    [Theory]
    [InlineData("{'type':'int','b':{'y':1,'X':[{'n':2,'m':1}]},'a':1}", "{'type':'int','a':1,'b':{'X':[{'m':1,'n':2}],'y':1}}")]
    [InlineData("{'type':'int','a':1,'logicalType':'date'}", "{'type':'int','logicalType':'date','a':1}")]
    [InlineData("{'type':'long','logicalType':'date','a':1}", "{'type':'long','a':1,'logicalType':'date'}")]
    [InlineData("{'type':'bytes','a':1,'scale':1,'precision':4,'logicalType':'decimal'}", "{'type':'bytes','logicalType':'decimal','precision':4,'scale':1,'a':1}")]
    [InlineData("{'type':'bytes','a':1,'scale':0,'precision':4,'logicalType':'decimal'}", "{'type':'bytes','logicalType':'decimal','precision':4,'a':1,'scale':0}")]
    [InlineData("{'type':'fixed','name':'F','size':1,'logicalType':'decimal','precision':3,'a':1}", "{'type':'fixed','name':'F','size':1,'a':1,'logicalType':'decimal','precision':3}")]
    [InlineData("{'type':'fixed','name':'m.F','doc':'','size':1,'aliases':['z.A','B','c.C']}", "{'type':'fixed','name':'F','namespace':'m','size':1,'aliases':['c.C','B','z.A']}")]
    [InlineData("{'type':'record','name':'R','fields':[{'name':'f','type':{'type':'map','values':['null','float']},'default':{'b':16777217,'a':null}}]}",
        "{'type':'record','name':'R','fields':[{'name':'f','type':{'type':'map','values':['null','float']},'default':{'a':null,'b':1.6777216E7}}]}")]
    public void The_normalized_text_is_sorted(string text, string normalized) => Assert.Equal(Quoted(normalized), Parse(text).NormalizedText);

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("{'type':\n}", "line 2")]
    [InlineData("true", "A type must be a name in quotes")]
    [InlineData("{}", "needs 'type'")]
    [InlineData("'text'", "The type 'text' is not defined")]
    [InlineData("{'type':'map'}", "needs 'values'")]
    [InlineData("['null',['int']]", "cannot contain another union")]
    [InlineData("[{'type':'map','values':'int'},{'type':'map','values':'long'}]", "has the type 'map' twice")]
    [InlineData("{'type':'record','fields':[]}", "needs 'name'")]
    [InlineData("{'type':'record','name':'R','fields':{}}", "needs 'fields'")]
    [InlineData("{'type':'fixed','name':'F','size':1.0}", "needs 'size'")]
    [InlineData("{'type':'fixed','name':'long','size':1}", "belongs to a primitive type")]
    [InlineData("{'type':'fixed','name':'1F','size':1}", "The fixed name '1F' is invalid")]
    [InlineData("{'type':'enum','name':'E','symbols':['A','A']}", "occurs twice")]
    [InlineData("{'type':'enum','name':'E','symbols':[1]}", "must be a string")]
    [InlineData("[{'type':'fixed','name':'p.F','size':1},{'type':'array','items':'F'}]", "The fixed 'p.F' is in another namespace")]
    [InlineData("[{'type':'fixed','name':'F','size':1},{'type':'array','items':{'type':'enum','name':'F','symbols':[]}}]", "two different definitions")]
    public void An_invalid_schema_is_refused_even_in_an_import(string text, string reason)
    {
        Refused(reason, () => Parse(text));
        Refused(reason, () => ParseImported(text));
    }

    [Theory]
    [InlineData("'f'", "A field must be an object")]
    [InlineData("{'name':'a-b','type':'int'}", "In record 'R': The field name 'a-b' is invalid")]
    [InlineData("{'name':'f'}", "In field 'f' of record 'R': A field needs 'type'")]
    [InlineData("{'name':'f','type':'int'},{'name':'f','type':'int'}", "The field 'f' occurs twice")]
    [InlineData("{'name':'f','type':'array','items':'int'}", "Put the definition in an object of its own")]
    [InlineData("{'name':'f','type':'int','order':null}", "The order must be")]
    [InlineData("{'name':'f','type':'int','aliases':[1]}", "list of strings")]
    [InlineData("{'name':'f','type':'double','default':'nan'}", "must be a number")]
    public void An_invalid_field_is_refused(string field, string reason) => Refused(reason, () => Parse(Record(field)));

    [Theory]
    [InlineData("{'type':'fixed','name':'Maß','size':1}", "only ASCII letters")]
    [InlineData("{'type':'fixed','name':'F','namespace':'my-app','size':1}", "The namespace 'my-app' is invalid")]
    [InlineData("{'type':'fixed','name':'F','size':1,'aliases':['a b']}", "The alias 'a b' is invalid")]
    [InlineData("{'type':'enum','name':'E','symbols':['A'],'default':'B'}", "must be one of the symbols ['A']")]
    [InlineData("{'type':'record','name':'R','fields':[{'name':'f','type':'string','default':null}]}", "Make the type a union with 'null'")]
    [InlineData("{'type':'record','name':'R','fields':[{'name':'f','type':{'type':'record','name':'p.S','fields':[{'name':'g','type':['null','R']}]}}]}", "'p.R' is not defined")]
    [InlineData("'int' }", "not valid JSON")]
    public void Only_an_import_takes_what_older_versions_of_Avro_allowed(string text, string reason)
    {
        Refused(reason, () => Parse(text));
        string stored = ParseImported(text).Text;
        Assert.Equal(stored, ParseImported(stored).Text);
    }

    [Theory]
    [InlineData("'int'", "-2147483648", "-2147483649")]
    [InlineData("'long'", "9223372036854775807", "1.0")]
    [InlineData("'double'", "'-Infinity'", "true")]
    [InlineData("['null','boolean']", "false", "0")]
    [InlineData("{'type':'array','items':'bytes'}", "['a']", "['a',1]")]
    [InlineData("{'type':'map','values':'null'}", "{'a':null}", "[]")]
    [InlineData("{'type':'record','name':'S','fields':[{'name':'a','type':'int'},{'name':'b','type':'int','default':0}]}", "{'a':1,'other':2}", "{'b':1}")]
    [InlineData("['null','R']", "{'f':null}", "{}")]
    public void A_default_must_fit_its_type(string type, string fitting, string unfitting)
    {
        Assert.Contains(Quoted($"'default':{fitting}"), Parse(Record($"{{'name':'f','type':{type},'default':{fitting}}}")).Text);
        Refused("Invalid default for field 'f' of record 'R'", () => Parse(Record($"{{'name':'f','type':{type},'default':{unfitting}}}")));
    }

    [Fact]
    public void A_referenced_type_stays_a_name_until_the_format_resolved_is_requested()
    {
        var schema = Parse(Record("{'name':'price','type':'shop.Money'}", "shop.Item"), Money);
        string stored = Quoted("{'type':'record','name':'Item','namespace':'shop','fields':[{'name':'price','type':'Money'}]}");
        Assert.Equal<string?>([stored, stored, stored, "shop.Item"], new List<string?> { schema.Text, schema.NormalizedText, schema.TextAs("serialized"), schema.Name });
        Assert.Equal(Parse(Record($"{{'name':'price','type':{Money}}}", "shop.Item")).Text, schema.TextAs("resolved"));
        Assert.True(schema.IsEquivalentTo(Parse(schema.TextAs("resolved"))));
        Assert.False(schema.IsEquivalentTo(Parse(stored, Money.Replace("EUR", "USD"))));
    }

    [Fact]
    public void A_type_from_inside_a_reference_is_written_out_and_parses_again()
    {
        var schema = Parse("['shop.Money','shop.Unit']", Money);
        Assert.Equal(Quoted("['shop.Money',{'type':'enum','name':'Unit','namespace':'shop','symbols':['EUR']}]"), schema.Text);
        Assert.True(Parse(schema.Text, Money).IsEquivalentTo(schema));
        Assert.Null(schema.Name);
    }

    [Fact]
    public void An_error_names_the_reference_that_has_it() => Refused("The reference 'other' is invalid. The type 'Gone'", () => Parse("'int'", "'Gone'"));

    [Theory]
    [InlineData("'x':1,'y':{'a':1,'b':2}", "'y':{'b':2,'a':1},'x':1", true)]
    [InlineData("'aliases':['a','b']", "'aliases':['b','a']", true)]
    [InlineData("'order':'ascending'", "'aliases':[]", true)]
    [InlineData("'aliases':['a']", "'aliases':['b']", false)]
    [InlineData("'doc':'a'", "'doc':'b'", false)]
    [InlineData("'default':1", "'default':1.0", false)]
    [InlineData("'x':[1,2]", "'x':[2,1]", false)]
    public void Equivalence_ignores_only_the_order_of_members_and_aliases(string one, string other, bool isEquivalent) => Assert.Equal(
        isEquivalent, Parse(Record($"{{'name':'f','type':'double',{one}}}")).IsEquivalentTo(Parse(Record($"{{'name':'f','type':'double',{other}}}"))));
}
