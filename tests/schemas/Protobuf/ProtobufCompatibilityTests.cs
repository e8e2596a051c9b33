using Compat.Schemas.Formats;
using static Compat.Schemas.Tests.Protobuf.Proto;

namespace Compat.Schemas.Tests.Protobuf;

public class ProtobufCompatibilityTests
{
    private const string Types = " enum E { Z = 0; } message B {} message C {}";

    private static string Problems(ParsedSchema reader, ParsedSchema writer) =>
        string.Join(", ", reader.ProblemsReading(writer, new Comparison(ReaderIsNew: true)).Select(problem => $"{problem.Kind} {problem.Path}"));

    [Theory]
    [InlineData("int32 a = 1;", "E renamed = 1; string b = 2;", "", "")]
    [InlineData("sint32 a = 1; string b = 2; fixed64 c = 3;", "sint64 a = 1; bytes b = 2; sfixed64 c = 3;", "", "")]
    [InlineData("int32 a = 1;", "sint32 a = 1;", "FIELD_SCALAR_KIND_CHANGED #/A/1", "FIELD_SCALAR_KIND_CHANGED #/A/1")]
    [InlineData("float a = 1;", "fixed32 a = 1;", "FIELD_SCALAR_KIND_CHANGED #/A/1", "FIELD_SCALAR_KIND_CHANGED #/A/1")]
    [InlineData("bytes a = 1;", "B a = 1;", "FIELD_KIND_CHANGED #/A/1", "FIELD_KIND_CHANGED #/A/1")]
    [InlineData("B a = 1;", "C a = 1;", "FIELD_NAMED_TYPE_CHANGED #/A/1", "FIELD_NAMED_TYPE_CHANGED #/A/1")]
    [InlineData("B a = 1;", "repeated .B a = 1;", "", "")]
    [InlineData("int32 a = 1; optional string b = 2;", "repeated int32 a = 1; repeated string b = 2;", "", "")]
    [InlineData("optional E a = 1;", "repeated E a = 1;", "FIELD_NUMERIC_LABEL_CHANGED #/A/1", "FIELD_NUMERIC_LABEL_CHANGED #/A/1")]
    [InlineData("map<int32, B> a = 1;", "repeated X a = 1; message X { option map_entry = true; int64 key = 1; B value = 2; }", "", "")]
    [InlineData("map<int32, B> a = 1;", "repeated B a = 1;", "FIELD_KIND_CHANGED #/A/1", "FIELD_KIND_CHANGED #/A/1")]
    [InlineData("map<int32, B> a = 1;", "map<int32, C> a = 1;", "FIELD_NAMED_TYPE_CHANGED #/A/1", "FIELD_NAMED_TYPE_CHANGED #/A/1")]
    [InlineData("message N { message O {} } enum F { Y = 0; }", "message N {}", "MESSAGE_REMOVED #/A/N/O", "")]
    [InlineData("oneof o { bool a = 1; bool b = 2; }", "", "", "")]
    [InlineData("oneof o { bool a = 1; bool b = 2; }", "oneof p { bool a = 1; }", "ONEOF_FIELD_REMOVED #/A/o/2", "")]
    [InlineData("bool a = 1;", "oneof o { bool a = 1; bool b = 2; }", "", "ONEOF_FIELD_REMOVED #/A/o/2")]
    [InlineData("bool a = 1; bool b = 2;", "oneof o { bool a = 1; bool b = 2; }", "MULTIPLE_FIELDS_MOVED_TO_ONEOF #/A/o", "")]
    [InlineData("bool a = 1; oneof o { bool b = 2; }", "oneof o { bool a = 1; bool b = 2; }", "FIELD_MOVED_TO_EXISTING_ONEOF #/A/o", "")]
    [InlineData("oneof o { bool a = 1; } oneof p { bool b = 2; }", "oneof o { bool a = 1; bool b = 2; }", "FIELD_MOVED_TO_EXISTING_ONEOF #/A/o", "")]
    [InlineData("bool a = 1;", "oneof o { string a = 1; }", "FIELD_SCALAR_KIND_CHANGED #/A/o/1", "FIELD_SCALAR_KIND_CHANGED #/A/1")]
    public void A_change_of_fields_has_Confluent_s_verdict(string before, string after, string backward, string forward)
    {
        ParsedSchema old = Three($"message A {{ {before} }}{Types}"), changed = Three($"{Types} message A {{ {after} }}");

        Assert.Equal(backward, Problems(changed, old));
        Assert.Equal(forward, Problems(old, changed));
    }

    [Theory]
    [InlineData("message A { optional bool a = 1; oneof o { bool b = 1; bool c = 2; } }")]
    [InlineData("message A { message B { optional bool a = 1; } message B { optional string a = 1; } }")]
    public void A_stored_schema_with_duplicates_is_compatible_with_itself(string text) => Assert.Equal("", Problems(Stored(text), Stored(text)));

    [Fact]
    public void The_advice_for_a_required_field_depends_on_the_direction()
    {
        ParsedSchema old = Parse("package p; message A {}"), changed = Parse("package p; message A { required bool b = 4; }");

        Assert.Equal(
            new Incompatibility("REQUIRED_FIELD_ADDED", "#/A/4", "The new schema requires the field p.A.b (number 4), which the old schema lacks. Make the new field optional."),
            Assert.Single(changed.ProblemsReading(old, new Comparison(ReaderIsNew: true))));
        Assert.Equal(
            new Incompatibility("REQUIRED_FIELD_REMOVED", "#/A/4", "The required field p.A.b (number 4) of the new schema is missing in the old schema. Make the new field optional."),
            Assert.Single(old.ProblemsReading(changed, new Comparison(ReaderIsNew: false))));
    }

    [Fact]
    public void The_advice_names_the_old_type_and_package_in_both_directions()
    {
        ParsedSchema old = Three("package p; message A { int32 a = 1; }"), changed = Three("package q; message A { string a = 1; }");

        foreach (var problems in new[] { changed.ProblemsReading(old, new Comparison(true)), old.ProblemsReading(changed, new Comparison(false)) })
        {
            Assert.Equal(["PACKAGE_CHANGED", "FIELD_SCALAR_KIND_CHANGED"], problems.Select(problem => problem.Kind));
            Assert.EndsWith("Keep the package p.", problems[0].Description);
            Assert.EndsWith("Keep the type int32, or use a new field number.", problems[1].Description);
        }
    }

    [Fact]
    public void Imported_messages_are_compared_if_a_field_reaches_them()
    {
        static ParsedSchema With(string used, string unused) => Three(
            "import 'x.proto'; message A { x.X x = 7; }",
            new ReferencedText("x.proto", $"syntax = 'proto3'; package x; message X {{ X self = 1; Y y = 2; }} message Y {{ {used} v = 3; }} message Z {{ {unused} v = 1; }}"));

        Assert.Equal("", Problems(With("int64", "string"), With("int32", "int32")));
        Assert.Equal(
            "FIELD_SCALAR_KIND_CHANGED #/Y/3, FIELD_NAMED_TYPE_CHANGED #/X/2, FIELD_NAMED_TYPE_CHANGED #/A/7, FIELD_NAMED_TYPE_CHANGED #/X/1",
            Problems(With("string", "int32"), With("int32", "int32")));
    }

    [Fact]
    public void A_long_chain_of_shared_imported_messages_is_compared_once_and_without_recursion()
    {
        static ParsedSchema With(string last) => Three(
            "import 'x.proto'; message A { M1 m = 1; }",
            new ReferencedText("x.proto", "syntax = 'proto3';" + Repeat(20_000, i => $"message M{i} {{ M{i + 1} a = 1; M{i + 1} b = 2; }}") + $"message M20001 {{ {last} v = 1; }}"));
        var old = With("int32");

        Assert.Equal("", Problems(With("bool"), old));
        Assert.Equal(SchemaLimits.MaxIncompatibilities, With("string").ProblemsReading(old, new Comparison(true)).Count);
    }
}
