using Compat.Schemas.Formats;
using static Compat.Schemas.Tests.Json.JsonText;

namespace Compat.Schemas.Tests.Json;

public class JsonCompatibilityTests
{
    private const string Text = "{'type':'string'}";
    private const string Whole = "{'type':'integer'}";
    private const string Real = "{'type':'number'}";
    private const string Closed = "'additionalProperties':false";

    /// <summary>Each row has two schemas, the kinds when the second reads the first, and the kinds when the first reads the second.</summary>
    [Theory]
    [InlineData("{'type':'string','title':'a','format':'date'}", "{'type':'string','description':'b','default':''}", "", "")]
    [InlineData(Whole, Real, "", "TYPE_NARROWED")]
    [InlineData(Whole, Text, "TYPE_CHANGED", "TYPE_CHANGED")]
    [InlineData(Whole, "{}", "", "TYPE_CHANGED")]
    [InlineData("false", Text, "", "TYPE_CHANGED")]
    [InlineData("{'type':'string','connect.type':'bytes'}", "{'type':'number','connect.type':'bytes'}", "", "")]
    [InlineData("{'maxLength':4,'minLength':2}", "{'maxLength':5,'minLength':1}", "", "MAX_LENGTH_DECREASED MIN_LENGTH_INCREASED")]
    [InlineData("{'pattern':'a','maxLength':1}", Text, "", "MAX_LENGTH_ADDED PATTERN_ADDED")]
    [InlineData("{'pattern':'a'}", "{'pattern':'b'}", "PATTERN_CHANGED", "PATTERN_CHANGED")]
    [InlineData("{'maximum':9007199254740992,'minimum':1e1}", "{'maximum':9007199254740993,'minimum':10.0}", "", "MAXIMUM_DECREASED")]
    [InlineData("{'exclusiveMaximum':-2,'exclusiveMinimum':-9}", "{'exclusiveMaximum':-1,'exclusiveMinimum':-10}", "", "EXCLUSIVE_MAXIMUM_DECREASED EXCLUSIVE_MINIMUM_INCREASED")]
    [InlineData("{'multipleOf':0.3}", "{'multipleOf':0.1}", "", "MULTIPLE_OF_EXPANDED")]
    [InlineData("{'multipleOf':6}", "{'multipleOf':4}", "MULTIPLE_OF_CHANGED", "MULTIPLE_OF_CHANGED")]
    [InlineData("{'enum':[1,{'a':1,'b':2}]}", "{'enum':[{'b':2,'a':1},1,null]}", "", "ENUM_ARRAY_NARROWED")]
    [InlineData("{'enum':[1,2]}", "{'enum':[1,3]}", "ENUM_ARRAY_CHANGED", "ENUM_ARRAY_CHANGED")]
    [InlineData("{'const':null}", "{'const':0}", "ENUM_ARRAY_CHANGED", "ENUM_ARRAY_CHANGED")]
    [InlineData("{'const':1}", "{'enum':[1]}", "TYPE_CHANGED", "TYPE_CHANGED")]
    [InlineData("{'type':'string','enum':['a']}", Text, "", "TYPE_CHANGED")]
    [InlineData("{'not':" + Real + "}", "{'not':" + Whole + "}", "", "NOT_TYPE_EXTENDED")]
    [InlineData(Text, "{'type':['null','string']}", "", "TYPE_CHANGED")]
    [InlineData(Text, "{'oneOf':[" + Text + "," + Text + "]}", "", "TYPE_CHANGED")]
    [InlineData("{'type':['null','string']}", "{'type':['string','array','null']}", "", "SUM_TYPE_NARROWED")]
    [InlineData("{'oneOf':[" + Text + "," + Whole + "]}", "{'anyOf':[" + Whole + "," + Text + "]}", "", "COMBINED_TYPE_CHANGED")]
    [InlineData("{'oneOf':[" + Text + "," + Whole + "]}", "{'oneOf':[" + Real + "," + Text + "]}", "", "COMBINED_TYPE_SUBSCHEMAS_CHANGED")]
    [InlineData("{'allOf':[" + Text + ",{'enum':['a']},{'const':'a'}]}", "{'allOf':[" + Text + ",{'enum':['a']}]}", "", "PRODUCT_TYPE_EXTENDED")]
    [InlineData("{'anyOf':[" + Text + "," + Whole + "," + Text + "]}", "{'anyOf':[" + Text + "," + Whole + "]}", "", "")]
    [InlineData("{'anyOf':[{'maxLength':1},{'maxLength':5},{'maxLength':8}]}", "{'anyOf':[{'maxLength':9},{'maxLength':6},{'maxLength':2}]}", "", "COMBINED_TYPE_SUBSCHEMAS_CHANGED")]
    [InlineData("{'type':'object'}", "{'properties':{'a':" + Text + "}}", "OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL", "")]
    [InlineData("{'type':'object'}", "{'properties':{'a':" + Text + "},'required':['a']}", "REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL", "")]
    [InlineData("{'type':'object'}", "{'properties':{'a':{'title':'any'}}}", "", "")]
    [InlineData("{" + Closed + "}", "{'properties':{'a':" + Text + "}," + Closed + "}", "", "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL")]
    [InlineData("{" + Closed + "}", "{'properties':{'a':false}," + Closed + "}", "", "")]
    [InlineData("{" + Closed + "}", "{'properties':{'a':{}},'required':['a']}", "REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL",
        "ADDITIONAL_PROPERTIES_REMOVED PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL")]
    [InlineData("{'properties':{'a':{},'b':{}}}", "{'properties':{'a':{},'b':{'default':null}},'required':['a','b']}", "REQUIRED_ATTRIBUTE_ADDED", "")]
    [InlineData("{'patternProperties':{'^a':" + Whole + "}}", "{'patternProperties':{'^a':" + Whole + "},'properties':{'ab':" + Real + "}}", "",
        "PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL TYPE_NARROWED")]
    [InlineData("{'additionalProperties':" + Real + "}", "{'properties':{'a':" + Whole + "}}", "PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL TYPE_NARROWED",
        "ADDITIONAL_PROPERTIES_NARROWED")]
    [InlineData("{'dependencies':{'a':['b','c'],'d':['a'],'e':{}}}", "{'dependencies':{'a':['c']}}", "", "DEPENDENCY_ARRAY_ADDED DEPENDENCY_ARRAY_EXTENDED DEPENDENCY_SCHEMA_ADDED")]
    [InlineData("{'dependencies':{'a':['b']}}", "{@2020,'dependentRequired':{'a':['c']}}", "DEPENDENCY_ARRAY_CHANGED", "DEPENDENCY_ARRAY_CHANGED")]
    [InlineData("{'maxProperties':1,'minProperties':1}", "{'maxProperties':2}", "", "MAX_PROPERTIES_DECREASED MIN_PROPERTIES_ADDED")]
    [InlineData("{'items':" + Whole + ",'uniqueItems':true,'minItems':2}", "{'minItems':1}", "", "MIN_ITEMS_INCREASED SCHEMA_ADDED UNIQUE_ITEMS_ADDED")]
    [InlineData("{'items':[" + Text + "," + Text + "]}", "{'items':[" + Text + "]}", "", "ITEM_ADDED_TO_OPEN_CONTENT_MODEL")]
    [InlineData("{'items':[{}],'additionalItems':false}", "{@2020,'prefixItems':[{},{}],'items':false}", "", "ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL")]
    [InlineData("{@2019,'items':[{}],'additionalItems':" + Whole + "}", "{'items':[{}," + Real + "],'additionalItems':" + Whole + "}", "",
        "ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL TYPE_NARROWED")]
    [InlineData("{@2020,'contains':{},'minContains':2,'maxContains':3}", "{@2020,'contains':{}}", "", "MAX_CONTAINS_ADDED MIN_CONTAINS_INCREASED")]
    [InlineData("{@2020,'unevaluatedItems':false}", "{@2020,'type':'array'}", "", "UNEVALUATED_ITEMS_REMOVED")]
    [InlineData("{@2020,'unevaluatedProperties':false}", "{@2020,'properties':{'a':" + Text + "}}", "", "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL UNEVALUATED_PROPERTIES_REMOVED")]
    [InlineData(Whole, "{'$ref':'#/definitions/a','definitions':{'a':" + Real + "}}", "", "TYPE_NARROWED")]
    [InlineData("{'$ref':'#/x','x':{'$ref':'#/y'},'y':" + Whole + "}", "{'$ref':'#/x','x':{'$ref':'#/y'},'y':" + Real + "}", "", "TYPE_NARROWED")]
    public void A_change_has_its_kinds(string first, string second, string backward, string forward)
    {
        Assert.Equal(backward, Kinds(Problems(first, second)));
        Assert.Equal(forward, Kinds(Problems(second, first)));
    }

    [Theory]
    [InlineData("{'type':'integer'}", "{'type':'integer','format':'int32'}", "TYPE_CHANGED")]
    [InlineData("{@2020,'type':'integer'}", "{@2020,'type':'integer','format':'int32'}", "")]
    [InlineData("{'oneOf':[{'type':'string','enum':['a']},{'type':'null'}]}", "{'oneOf':[{'type':'string'},{'type':'null'}]}", "")]
    [InlineData("{@2020,'oneOf':[{'type':'string','enum':['a']},{'type':'null'}]}", "{@2020,'oneOf':[{'type':'string'},{'type':'null'}]}", "SUM_TYPE_NARROWED")]
    [InlineData("{@2020,'type':['string','null'],'maxLength':5,'format':'date'}", "{@2020,'format':'date','maxLength':5,'type':['string','null']}", "")]
    [InlineData("{@2020,'type':'object'}", "{@2020,'type':'object','unevaluatedProperties':false,'$defs':{'a':{}}}", "")]
    [InlineData("{'properties':{'a':{}}}", "{@2020,'properties':{'a':{'default':null}},'required':['a']}", "REQUIRED_ATTRIBUTE_ADDED")]
    public void Keywords_are_grouped_as_in_Confluents_registry(string old, string changed, string kinds) => Assert.Equal(kinds, Kinds(Problems(old, changed)));

    [Theory]
    [InlineData("{'type':'object'}", "{'properties':{'a':" + Text + "}}", "")]
    [InlineData("{'type':'object'}", "{'properties':{'a':{'type':'string','default':''}},'required':['a']}", "")]
    [InlineData("{'type':'object'}", "{'properties':{'a':" + Text + "},'required':['a']}", "REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL")]
    [InlineData("{'properties':{'a':" + Text + "}}", "{" + Closed + "}", "")]
    [InlineData("{'type':['null','object']}", "{'type':['null','object'],'properties':{'a':" + Text + "}}", "")]
    [InlineData("{'additionalProperties':" + Real + "}", "{'properties':{'a':" + Whole + "}}", "TYPE_NARROWED")]
    [InlineData("{'items':[{}]}", "{'items':[{}],'additionalItems':false}", "ADDITIONAL_ITEMS_REMOVED")]
    public void The_lenient_policy_overlooks_the_content_model_of_objects(string old, string changed, string kinds)
    {
        Assert.NotEmpty(Problems(old, changed));
        Assert.Equal(kinds, Kinds(Problems(old, changed, isLenient: true)));
    }

    [Fact]
    public void An_open_content_model_is_explained_for_each_direction()
    {
        ParsedSchema without = Schema("{'items':{'type':'object'}}");
        ParsedSchema with = Schema("{'items':{'properties':{'note':" + Text + "}}}");

        Incompatibility added = Assert.Single(with.ProblemsReading(without, new Comparison(ReaderIsNew: true)));
        Incompatibility removed = Assert.Single(with.ProblemsReading(without, new Comparison(ReaderIsNew: false)));

        Assert.Equal("#/items/properties/note", added.Path);
        Assert.Contains("The old schema has an open content model", added.Description);
        Assert.Contains("LENIENT", added.Description);
        Assert.Contains("The new schema has an open content model", removed.Description);
        Assert.Contains("Keep the property", removed.Description);
    }

    [Theory]
    [InlineData("{'oneOf':[{'type':'null'},{'properties':{'a':{'maxLength':9}}}]}")]
    [InlineData("{'properties':{'a':{'maxLength':9}}}")]
    public void A_failed_branch_names_the_change_inside_it(string old) => Assert.Contains(
        "'#/properties/a/maxLength' is 9 in the old schema and 3 in the new schema",
        Assert.Single(Problems(old, "{'oneOf':[{'properties':{'a':{'maxLength':3}}},{'type':'null'}]}")).Description);

    [Fact]
    public void A_change_inside_a_reference_of_the_registry_is_found()
    {
        static ParsedSchema With(string unit) => Schema("{'properties':{'a':{'$ref':'unit.json'}}}", Reference("unit.json", unit));

        Assert.Equal("#/properties/a", Assert.Single(With(Whole).ProblemsReading(With(Real), new Comparison(true))).Path);
    }

    // The pair for "tail" is first judged while "head" is still assumed to be compatible.
    [Fact]
    public void A_verdict_that_assumed_too_much_in_a_cycle_is_revised()
    {
        static string With(string type) =>
            "{'anyOf':[{'$ref':'#/head'},{'type':'null'}],'head':{'properties':{'next':{'$ref':'#/tail'},'id':" + type + "}},'tail':{'items':{'$ref':'#/head'}}}";
        static string Both(string type) => With(type).Replace("'anyOf':[{'$ref':'#/head'},{'type':'null'}]", "'properties':{'a':{'$ref':'#/head'},'b':{'not':{'not':{'$ref':'#/tail'}}}}");

        Assert.Empty(Problems(With(Whole), With(Real)));
        Assert.Equal("COMBINED_TYPE_SUBSCHEMAS_CHANGED", Kinds(Problems(With(Real), With(Whole))));
        Assert.Equal("NOT_TYPE_EXTENDED TYPE_NARROWED", Kinds(Problems(Both(Real), Both(Whole))));
    }

    [Fact]
    public void A_long_chain_of_shared_definitions_needs_neither_stack_nor_exponential_time()
    {
        static string Chain(string last) =>
            $"{{'$ref':'#/d0',{Many(5000, i => $"'d{i}':{{'properties':{{'a':{{'$ref':'#/d{i + 1}'}},'b':{{'$ref':'#/d{i + 1}'}}}}}}")},'d5000':{last}}}";

        Assert.Empty(Problems(Chain(Whole), Chain(Real)));
        Incompatibility problem = Assert.Single(Problems(Chain(Real), Chain(Whole)));
        Assert.Equal("TYPE_NARROWED", problem.Kind);
        Assert.InRange(problem.Description.Length, 1, 2000);
    }

    // Trying all pairs of branches would exceed the limit of steps.
    [Fact]
    public void A_wide_recursive_choice_is_matched_in_any_order()
    {
        const int Count = 3000;
        static string Choice(Func<int, int> order, Func<int, string> type) =>
            $"{{'oneOf':[{Many(Count, i => $"{{'properties':{{'kind':{{'const':{order(i)}}},'inner':{{'$ref':'#'}},'size':{type(order(i))}}}}}")}]}}";
        string old = Choice(i => i, _ => Whole);

        Assert.Empty(Problems(old, Choice(i => i * 7 % Count, _ => Real)));
        Assert.Contains("'#/properties/size' is integer", Assert.Single(Problems(old, Choice(i => i * 7 % Count, kind => kind == 1234 ? Text : Real))).Description);
    }

    [Fact]
    [Trait("Needs", "Time")]
    public void A_comparison_past_the_limit_of_steps_says_so()
    {
        static string Choice(string title, Func<int, int> order) => $"{{'anyOf':[{Many(5000, i => $"{{'pattern':'a{order(i)}','description':'{title}'}}")}]}}";

        Incompatibility problem = Assert.Single(Problems(Choice("old", i => i), Choice("new", i => 4999 - i)));

        Assert.Equal("COMPARISON_FAILED", problem.Kind);
        Assert.Contains("limit of 50000000 steps", problem.Description);
    }

    [Fact]
    public void The_number_of_problems_is_limited() =>
        Assert.Equal(SchemaLimits.MaxIncompatibilities, Problems("{'type':'object'}", $"{{'properties':{{{Many(500, i => $"'p{i}':{Text}")}}}}}").Count);
}
