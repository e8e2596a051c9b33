using Compat.Schemas.Formats;
using static Compat.Schemas.Tests.Avro.AvroText;

namespace Compat.Schemas.Tests.Avro;

public class AvroCompatibilityTests
{
    [Fact]
    public void A_primitive_reads_itself_and_the_types_that_are_promoted_to_it()
    {
        string[] names = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"];
        string[] promotions = ["int>long", "int>float", "int>double", "long>float", "long>double", "float>double", "bytes>string", "string>bytes"];
        foreach (string writer in names)
        {
            foreach (string reader in names)
            {
                bool reads = reader == writer || promotions.Contains($"{writer}>{reader}");
                Assert.Equal(reads ? "" : "TYPE_MISMATCH /", Summary($"'{reader}'", $"'{writer}'"));
                Assert.Equal(reads ? "" : "MISSING_UNION_BRANCH /", Summary($"['{reader}']", $"'{writer}'"));
            }
        }
    }

    [Theory]
    [InlineData("{'type':'int','logicalType':'date'}", "{'type':'int','logicalType':'time-millis'}", "")]
    [InlineData("{'type':'array','items':{'type':'map','values':'int'}}", "{'type':'array','items':{'type':'map','values':'long'}}", "TYPE_MISMATCH /items/values")]
    [InlineData("['null',{'type':'array','items':'long'}]", "{'type':'array','items':'int'}", "")]
    [InlineData("'double'", "['int','float']", "")]
    [InlineData("'int'", "['null','int','long']", "TYPE_MISMATCH /0, TYPE_MISMATCH /2")]
    [InlineData("['long','null']", "['null','int','string']", "MISSING_UNION_BRANCH /2")]
    [InlineData("{'type':'fixed','name':'p.F','size':1}", "{'type':'fixed','name':'q.F','size':1}", "")]
    [InlineData("{'type':'fixed','name':'G','size':2}", "{'type':'fixed','name':'F','size':1}", "NAME_MISMATCH /name, FIXED_SIZE_MISMATCH /size")]
    [InlineData("{'type':'fixed','name':'p.G','size':1,'aliases':['F']}", "{'type':'fixed','name':'q.F','size':1}", "NAME_MISMATCH /name")]
    [InlineData("[{'type':'fixed','name':'q.F','size':2},{'type':'fixed','name':'p.G','size':1,'aliases':['q.F']}]", "{'type':'fixed','name':'q.F','size':1}", "")]
    [InlineData("[{'type':'fixed','name':'a.F','size':2},{'type':'fixed','name':'b.F','size':1}]", "{'type':'fixed','name':'q.F','size':1}", "")]
    [InlineData("{'type':'enum','name':'E','symbols':['B','C','A']}", "{'type':'enum','name':'E','symbols':['A','B']}", "")]
    [InlineData("{'type':'enum','name':'E','symbols':['A']}", "{'type':'enum','name':'E','symbols':['A','B']}", "MISSING_ENUM_SYMBOLS /symbols")]
    [InlineData("{'type':'enum','name':'E','symbols':['A'],'default':'A'}", "{'type':'enum','name':'E','symbols':['B']}", "")]
    public void Types_resolve_by_the_rules_of_Avro(string reader, string writer, string problems) => Assert.Equal(problems, Summary(reader, writer));

    [Theory]
    [InlineData("", "")]
    [InlineData("{'name':'b','type':'long'},{'name':'a','type':'int'},{'name':'c','type':'int','default':0}", "")]
    [InlineData("{'name':'c','type':'int','aliases':['x','a']}", "")]
    [InlineData("{'name':'c','type':'string','aliases':['a'],'default':''}", "TYPE_MISMATCH /fields/0/type")]
    [InlineData("{'name':'a','type':'int'},{'name':'c','type':['null','int']}", "READER_FIELD_MISSING_DEFAULT_VALUE /fields/1")]
    [InlineData("{'name':'c','type':{'type':'enum','name':'E','symbols':['A'],'default':'A'}}", "TYPE_MISMATCH /fields/0/type")]
    [InlineData("{'name':'a','type':'int','aliases':['b']}", "READER_FIELD_MATCHES_MULTIPLE_FIELDS /fields/0")]
    public void Fields_match_by_name_or_alias(string fields, string problems) =>
        Assert.Equal(problems, Summary(Record(fields), Record("{'name':'a','type':'int'},{'name':'b','type':'int'}")));

    [Fact]
    public void A_recursive_type_reports_each_problem_once()
    {
        string list = Record("{'name':'next','type':['null','R']}");
        Assert.Equal("", Summary(list, list));
        Assert.Equal("READER_FIELD_MISSING_DEFAULT_VALUE /fields/1", Summary(Record("{'name':'next','type':['null','R']},{'name':'n','type':'int'}"), list));
        Assert.Equal("NAME_MISMATCH /name", Summary(Record("{'name':'next','type':['null','S']}", "S"), list));
    }

    [Fact]
    public void A_type_that_failed_inside_a_union_is_reported_where_it_is_used_directly()
    {
        static string Sized(int size) => Record($"{{'name':'a','type':['null',{{'type':'fixed','name':'F','size':{size}}}]}},{{'name':'b','type':'F'}}");
        Assert.Equal("MISSING_UNION_BRANCH /fields/0/type/1, FIXED_SIZE_MISMATCH /fields/1/type/size", Summary(Sized(1), Sized(2)));
    }

    [Fact]
    public void The_default_of_an_imported_enum_counts_only_if_it_is_a_symbol()
    {
        var reader = ParseImported("{'type':'enum','name':'E','symbols':['A'],'default':'B'}");
        var problem = Assert.Single(reader.ProblemsReading(Parse("{'type':'enum','name':'E','symbols':['A','C']}"), new Comparison(ReaderIsNew: true)));
        Assert.Contains(Quoted("lacks the symbols ['C']"), problem.Description);
    }

    [Theory]
    [InlineData(true, "The field 'zip' of record 'Address' has no default in the new schema and is missing in the old schema. Give the field a default.")]
    [InlineData(false, "The field 'zip' of record 'Address' has no default in the old schema and is missing in the new schema. Keep the field,")]
    public void A_description_names_the_cause_inside_a_union_and_what_to_change_in_the_new_schema(bool readerIsNew, string cause)
    {
        static ParsedSchema Customer(string fields) => Parse(Record($"{{'name':'home','type':['null',{Record(fields, "Address")}]}}", "Customer"));
        var problem = Assert.Single(Customer("{'name':'zip','type':'int'}").ProblemsReading(Customer(""), new Comparison(readerIsNew)));
        Assert.StartsWith(Quoted("In field 'home' of record 'Customer', the union ['null', 'Address']"), problem.Description);
        Assert.Contains(Quoted(cause), problem.Description);
    }

    private static string Summary(string reader, string writer) => string.Join(", ", Problems(reader, writer).Select(problem => $"{problem.Kind} {problem.Path}"));
}
