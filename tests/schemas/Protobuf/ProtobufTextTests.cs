using Compat.Schemas.Formats;
using static Compat.Schemas.Tests.Protobuf.Proto;

namespace Compat.Schemas.Tests.Protobuf;

public class ProtobufTextTests
{
    [Fact]
    public void The_stored_text_orders_the_kinds_of_statements_and_keeps_the_rest_as_written() => Assert.Equal("""
        syntax = "proto2";
        package town.library;

        import "google/protobuf/descriptor.proto";
        import "confluent/meta.proto";
        import public "google/protobuf/duration.proto";

        option java_package = "org.town";

        message Book {
          reserved 30, 20 to 21;

          required string title = 3 [
            (limit).who = "b",
            (limit).inner.most = 0x10,
            (limit) = {
              who: [
                "a"
              ],
              inner: {
                who: "c"
              }
            }
          ];
          optional double weight = 1 [
            default = 2.50,
            json_name = "grams"
          ];
          map<string, Shelf> copies = 2 [(confluent.field_meta).tags = "X"];

          oneof state {
            google.protobuf.Duration due = 9;
            bool lost = 8;
          }

          repeated group Note = 4 {
            optional bytes text = 1 [default = "a ^A"];
          }

          extensions 100 to max;

          extend google.protobuf.FieldOptions {
            optional Limit limit = 51000;
          }

          message Limit {
            optional int32 most = 1;
            repeated string who = 2;
            optional Limit inner = 3;
          }
        }
        enum Shelf {
          reserved 7 to 9, "ATTIC";
          option allow_alias = true;
          TOP = 1;
          UPPER = 1 [deprecated = true];
          CELLAR = -2;
        }

        extend Book {
          repeated sint64 marks = 100 [packed = true];
        }

        service Desk {
          rpc Lend (stream Book) returns (Book) {
            option idempotency_level = IDEMPOTENT;
          };
        }

        """, Parse(Library).Text.Replace("\u0001", "^A"));

    [Fact]
    public void The_normalized_text_sorts_qualifies_and_merges()
    {
        string text = Parse(Library).NormalizedText;

        Assert.StartsWith("""
            package town.library;

            import "confluent/meta.proto";
            import "google/protobuf/descriptor.proto";
            import public "google/protobuf/duration.proto";

            option java_package = "org.town";

            message Book {
              reserved 20 to 21;
              reserved 30;

              optional double weight = 1 [
                default = 2.5,
                json_name = "grams"
              ];
              map<string, .town.library.Shelf> copies = 2 [(confluent.field_meta) = {
                tags: "X"
              }];
              required string title = 3 [(town.library.Book.limit) = {
                inner: {
                  most: 16,
                  who: "c"
                },
                who: [
                  "b",
                  "a"
                ]
              }];

              oneof state {
                bool lost = 8;
                .google.protobuf.Duration due = 9;
              }
            """, text);
        Assert.Contains("  CELLAR = -2;\n  TOP = 1;\n", text);
        Assert.Contains("extend .town.library.Book {", text);
        Assert.Contains("(stream .town.library.Book) returns (.town.library.Book)", text);
    }

    [Fact]
    public void An_empty_line_in_a_nested_message_is_indented() =>
        Assert.Contains("    reserved 1;\n  \n    int32 a = 2;\n", Three("message A { message B { reserved 1; int32 a = 2; } }").Text);

    [Fact]
    public void The_format_without_extensions_keeps_only_Confluent_s_custom_options()
    {
        string text = Parse(Library).TextAs("ignore_extensions");

        Assert.Contains("required string title = 3;", text);
        Assert.Contains("(confluent.field_meta)", text);
        Assert.DoesNotContain("exten", text);
    }

    [Theory]
    [InlineData("017", "15")]
    [InlineData("-0xFF", "-255")]
    [InlineData("4.", "4")]
    [InlineData("25e-1", "2.5")]
    [InlineData("7f", "7")]
    [InlineData("2.71828", "2.718")]
    [InlineData("-1.23456789012e20", "-123456789012000000000")]
    [InlineData("18446744073709551615", "18446744073709551615")]
    [InlineData("-inf", "-inf")]
    [InlineData("1e999999999", "1e999999999")]
    public void Normalization_writes_numbers_in_decimal(string written, string normal) =>
        Assert.Equal($"\noption (n) = {normal};\n", Parse($"option (n) = {written};").NormalizedText);

    [Theory]
    [InlineData("\uFEFFsyntax = \"proto3\"; message A { string s = 8 [json_name = \"é'\"]; }")]
    [InlineData("// one\r\nsyntax='proto3';;\r\nmessage\tA{/* two */string s=010[json_name='\\u00e9' \"\\'\"];/* three */;};// four")]
    [InlineData("// one\rsyntax = \"proto3\";\rmessage A { string s = 0x8 [json_name = \"é\\047\"]; }\r")]
    public void Layout_comments_and_notation_do_not_count(string text) =>
        Assert.Equal("syntax = \"proto3\";\n\nmessage A {\n  string s = 8 [json_name = \"é\\'\"];\n}\n", Parse(text).Text);

    [Fact]
    public void Keywords_are_allowed_as_names()
    {
        var schema = Three("package option; message map { map message = 1; option.map enum = 2; } enum stream { option = 0; reserved = 1; }");

        Assert.Contains(".option.map message = 1;\n  .option.map enum = 2;", schema.NormalizedText);
        Assert.Contains("  option = 0;\n  reserved = 1;", schema.Text);
    }

    [Fact]
    public void The_innermost_declaration_of_a_name_wins()
    {
        var other = new ReferencedText("other.proto", "package a; message T {} message U {}");

        string text = Three("package a.b; import 'other.proto'; message T {} message M { message T {} T x = 1; b.T y = 2; a.T z = 3; U u = 4; }", other).NormalizedText;

        Assert.Contains(".a.b.M.T x = 1;\n  .a.b.T y = 2;\n  .a.T z = 3;\n  .a.U u = 4;", text);
    }

    [Fact]
    public void A_name_is_found_further_out_if_an_inner_scope_has_only_its_start() =>
        Assert.Contains(".a.T t = 1;", Three("package a; message T {} message M { message a {} a.T t = 1; }").NormalizedText);

    [Fact]
    public void A_reference_hides_a_built_in_file_only_for_its_own_schema()
    {
        const string Text = "import 'google/type/date.proto'; message A { google.type.Date d = 1; }";
        var own = new ReferencedText("google/type/date.proto", "syntax = 'proto3'; package google.type; message Date { string text = 1; }");

        Assert.Equal("""{"d":{"text":""}}""", Three(Text, own).ToJson([0, 10, 0]));
        Assert.Equal("""{"d":{"year":0,"month":0,"day":0}}""", Three(Text).ToJson([0, 10, 0]));
    }

    [Theory]
    [InlineData("package p; enum E { Z = 0; } message A {} message B {}", "p.A")]
    [InlineData("enum E { Z = 0; }", "E")]
    [InlineData("import public 'google/type/money.proto';", "google.type.Money")]
    [InlineData("", null)]
    public void The_name_is_that_of_the_first_message(string body, string? name) => Assert.Equal(name, Three(body).Name);

    [Theory]
    [InlineData("message A {\n  int32 a = 1\n}", "Line 3, column 1: Expected ';', but found '}'.")]
    [InlineData("message A {", "Expected '}', but found the end of the schema")]
    [InlineData("message\u00A0A {}", "found '\\u00A0'")]
    [InlineData("/* message A {}", "no closing */")]
    [InlineData("import 'a;", "no closing quote")]
    [InlineData("import '\\x';", "invalid escape")]
    [InlineData("package a-b;", "Use an underscore")]
    [InlineData("package a; package b;", "second package")]
    [InlineData("syntax = 'proto3';", "must be the first")]
    [InlineData("edition = '2023';", "Editions are not supported")]
    [InlineData("message A {} enum A { Z = 0; }", "declares 'A' twice")]
    [InlineData("message A { int32 a = 1; oneof o { bool a = 2; } }", "A declares 'a' twice")]
    [InlineData("message A { int32 a = 1; oneof o { bool b = 1; } }", "both have the number 1")]
    [InlineData("message A { int32 a = 0; }", "Use a number from 1 to 536870911")]
    [InlineData("message A { int32 a = 536870912; }", "Use a number from 1 to 536870911")]
    [InlineData("message A { int32 a = 99999999999; }", "a 32-bit integer")]
    [InlineData("message A { required int32 a = 1; }", "cannot be required")]
    [InlineData("message A { oneof o { repeated int32 a = 1; } }", "cannot have a label")]
    [InlineData("message A { optional map<bool, A> a = 1; }", "cannot have a label")]
    [InlineData("message A { map<bytes, A> a = 1; }", "key of a map cannot be 'bytes'")]
    [InlineData("message A { oneof o { map<bool, A> a = 1; } }", "cannot be a map")]
    [InlineData("message A {} extend A { map<bool, A> a = 1; }", "cannot be a map")]
    [InlineData("message A { option map_entry = true; }", "has the option map_entry")]
    [InlineData("enum E {}", "has no values")]
    [InlineData("message A { map<bool, B> a = 1; }", "The field 'A.a' uses the unknown type 'B'. Declare it")]
    [InlineData("import 'b.proto'; message A { B b = 1; }", "The import 'b.proto' has no reference")]
    [InlineData("enum E { Z = 0; } service S { rpc M (E) returns (E); }", "E is an enum")]
    [InlineData("extend B { int32 b = 1; }", "unknown type 'B'")]
    public void An_invalid_schema_is_refused_with_the_reason(string body, string reason) => Assert.Contains(reason, Refusal(() => Three(body)));

    [Fact]
    public void A_file_without_syntax_is_proto2() => Assert.Contains("needs the label", Refusal(() => Parse("message A { int32 a = 1; }")));

    [Fact]
    public void An_invalid_reference_is_named() =>
        Assert.StartsWith("The reference 'b.proto' is not", Refusal(() => Three("", new ReferencedText("b.proto", "{\"type\":\"string\"}"))));

    [Fact]
    public void A_stored_schema_may_have_faults_that_a_new_one_may_not()
    {
        var schema = Stored("syntax = 'proto3'; package my-shop.2x; message A { int32 a = 1; int32 b = 1; Gone g = 2; my-shop.2x.A self = 3; }");

        Assert.Contains("Gone g = 2;\n  .my-shop.2x.A self = 3;", schema.NormalizedText);
        Assert.Equal("""{"a":5}""", schema.ToJson([0, 8, 5]));
        Assert.Contains("unknown type Gone", Refusal(() => schema.ToJson([0, 18, 0])));
    }
}
