using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using static Compat.Schemas.Tests.Avro.AvroText;

namespace Compat.Schemas.Tests.Avro;

/// <summary>Wide, deep and heavily shared inputs. Quadratic or exponential work would exceed the limit of steps, or never end.</summary>
public class AvroLimitsTests
{
    private static readonly Comparison Backward = new(ReaderIsNew: true);

    [Fact]
    public void A_wide_record_is_compared_and_encoded()
    {
        const int Count = 20_000;
        string wide = Record(Repeat(Count, i => $"{{'name':'f{i}','type':'int'}}"));
        string value = $"{{{Repeat(Count, i => $"'f{i}':{i}")}}}";
        Assert.Empty(Problems(Record(Repeat(Count, i => $"{{'name':'f{Count - 1 - i}','type':'long'}}")), wide));
        Assert.Equal(SchemaLimits.MaxIncompatibilities, Problems(wide, Record("")).Count);
        Assert.Equal(Quoted(value), Decode(Parse(wide), Encode(Parse(wide), value)));
    }

    [Theory]
    [InlineData("old.T#", "moved.T#")]
    [InlineData("table#.Value", "table#.Value")]
    public void Wide_unions_compare_only_branches_with_matching_names(string writer, string reader) => Assert.Empty(Problems(Union(reader), Union(writer)));

    [Fact]
    public void A_comparison_of_all_pairs_ends_at_the_limit_of_steps()
    {
        var problem = Assert.Single(Problems(Union("moved#.Value"), Union("old#.Value")));
        Assert.Equal("COMPARISON_LIMIT_EXCEEDED", problem.Kind);
        Assert.Contains($"{AvroLimits.MaxSteps} steps", problem.Description);
    }

    [Fact]
    public void Shared_types_are_visited_once()
    {
        static string Tree(string leaf) => Enumerable.Range(1, 60).Aggregate(
            Record($"{{'name':'x','type':'{leaf}','default':0}}", "T0"),
            (inner, i) => Record($"{{'name':'a','type':{inner},'default':{{}}}},{{'name':'b','type':['null','T{i - 1}'],'default':{{}}}}", $"T{i}"));

        Assert.Empty(Problems(Tree("long"), Tree("int")));
        Assert.Equal(61, Problems(Tree("int"), Tree("long")).Count);
        Assert.True(Parse(Tree("int")).IsEquivalentTo(Parse(Parse(Tree("int")).NormalizedText)));
    }

    [Fact]
    public void A_default_that_almost_fits_every_branch_is_refused()
    {
        string union = $"['null',{Record($"{{'name':'f','type':['A',{Record("{'name':'f','type':['A','B']}", "B")}]}}", "A")},'B']";
        string value = string.Concat(Enumerable.Repeat("{'f':", 100)) + "0" + new string('}', 100);
        Refused("Invalid default", () => Parse(Record($"{{'name':'f','type':{union},'default':{value}}}")));
    }

    [Fact]
    public void Defaults_that_expand_to_too_many_values_are_refused()
    {
        string item = Record(Repeat(3000, i => $"{{'name':'f{i}','type':'null','default':null}}"), "Item");
        Refused($"{AvroLimits.MaxSteps} steps", () => Parse(Record($"{{'name':'f','type':{{'type':'array','items':{item}}},'default':[{Repeat(3000, _ => "{}")}]}}")));
    }

    [Fact]
    public void A_chain_of_references_cannot_overflow_a_small_stack()
    {
        static ParsedSchema Chain(int length, string before, string after) => Parse(
            $"'n{length}.T'", [Record("", "n0.T"), .. Enumerable.Range(1, length).Select(i => Record($"{{'name':'f','type':{before}'n{i - 1}.T'{after}}}", $"n{i}.T"))]);

        Exception? failure = null;
        var thread = new Thread(() => failure = Xunit.Record.Exception(Run), maxStackSize: 1 << 20);
        thread.Start();
        thread.Join();
        Assert.Null(failure);

        static void Run()
        {
            Assert.Empty(Chain(AvroLimits.MaxComparedDepth, "['null',", "]").ProblemsReading(Chain(AvroLimits.MaxComparedDepth, "", ""), Backward));
            var chain = Chain(5000, "", "");
            Assert.Contains("limit of 500 levels", Assert.Single(Chain(5001, "['null',", "]").ProblemsReading(chain, Backward)).Description);
            Assert.True(chain.IsEquivalentTo(Chain(5000, "", "")));
            Refused("256 levels", () => chain.TextAs("resolved"));
            Refused("256 levels", () => Decode(chain, []));
        }
    }

    [Fact]
    public void The_depth_of_a_schema_is_limited()
    {
        static string Arrays(int depth) => string.Concat(Enumerable.Repeat("{'type':'array','items':", depth)) + "'int'" + new string('}', depth);
        Assert.Equal(Quoted(Arrays(SchemaLimits.MaxDepth)), Parse(Arrays(SchemaLimits.MaxDepth)).NormalizedText);
        Refused("256 levels", () => Parse(Arrays(SchemaLimits.MaxDepth + 1)));
        Refused("256 levels", () => Parse($"[{Repeat(5000, i => Record($"{{'name':'f','type':'T{(i + 1) % 5000}'}}", $"T{i}"))}]"));
    }

    [Fact]
    public void The_length_of_names_is_limited()
    {
        string longest = new('n', AvroLimits.MaxNameLength);
        Assert.Equal($"{longest}.R", Parse(Record("", $"{longest}.R")).Name);
        Refused("limit of 1000 characters", () => Parse(Record("", $"{longest}n.R")));
        Refused("limit of 1000 characters", () => Parse(Record($"{{'name':'{longest}n','type':'int'}}")));
        Refused("limit of 1000 characters", () => Parse(Record($"{{'name':'f','type':'int','aliases':['{longest}n']}}")));
    }

    [Fact]
    public void The_depth_of_a_value_is_limited()
    {
        var list = Parse(Record("{'name':'f','type':['null','R']}"));
        Refused("256 levels", () => Decode(list, [.. Enumerable.Repeat((byte)2, 100_000)]));
        Refused("256 levels", () => Encode(list, string.Concat(Enumerable.Repeat("{'f':", 1000)) + "null" + new string('}', 1000)));
        Refused("256 levels", () => Encode(ParseImported(Record("{'name':'f','type':'R','default':{}}")), "{}"));
    }

    [Fact]
    public void The_size_of_a_value_is_limited()
    {
        var empty = Parse($"{{'type':'array','items':{Record($"{{'name':'{new string('n', 1000)}','type':'null'}}")}}}");
        Refused("64 MiB", () => Decode(empty, [0x80, 0x80, 0x10, 0]));
        var filled = Parse($"{{'type':'array','items':{Record($"{{'name':'f','type':'string','default':'{new string('x', 10_000)}'}}")}}}");
        Refused("64 MiB", () => Encode(filled, $"[{Repeat(10_000, _ => "{}")}]"));
    }

    private static string Union(string name) => $"[{Repeat(5000, i => $"{{'type':'fixed','name':'{name.Replace("#", $"{i}")}','size':{i}}}")}]";
}
