using Compat.Schemas.Formats;
using Compat.Schemas.Tests.Registry;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using static Compat.Schemas.Tests.Protobuf.Proto;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Types.Type;

namespace Compat.Schemas.Tests.Protobuf;

/// <summary>Google's runtime writes the descriptors that are read here, and loads those that are written.</summary>
public class ProtobufDescriptorTests
{
    private static FileDescriptorProto Serialized(ParsedSchema schema) => FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(schema.TextAs("serialized")));

    private static FileDescriptor Load(ParsedSchema schema, params FileDescriptor[] imports) =>
        FileDescriptor.BuildFromByteStrings([.. imports.Select(file => file.SerializedData), Serialized(schema).ToByteString()])[^1];

    private static string Base64(FileDescriptorProto file) => file.ToByteString().ToBase64();

    [Fact]
    public void A_descriptor_is_stored_as_text_with_qualified_names_and_map_entries()
    {
        var schema = Parse(StructReflection.Descriptor.SerializedData.ToBase64());

        Assert.Contains("""
            message Struct {
              repeated .google.protobuf.Struct.FieldsEntry fields = 1;

              message FieldsEntry {
                option map_entry = true;
            """, schema.Text);
        Assert.Contains("message Struct {\n  map<string, .google.protobuf.Value> fields = 1;\n}", schema.NormalizedText);
        Assert.Contains("option java_multiple_files = true;\noption go_package = ", schema.Text);
    }

    [Fact]
    public void Base64_may_lack_padding_and_have_line_breaks()
    {
        byte[] descriptor = DurationReflection.Descriptor.SerializedData.ToByteArray();

        Assert.Equal(
            Parse(Convert.ToBase64String(descriptor)).Text,
            Parse(Convert.ToBase64String(descriptor, Base64FormattingOptions.InsertLineBreaks).TrimEnd('=') + "\n").Text);
    }

    [Fact]
    public void The_runtime_loads_the_serialized_form()
    {
        var file = Load(
            Three("""
                package p; import public "google/protobuf/timestamp.proto";
                message A { optional int32 n = 1; map<int64, E> ids = 2; oneof o { google.protobuf.Timestamp at = 3; A.B b = 4; } message B {} repeated bool bits = 5 [packed = false]; }
                enum E { Z = 0; }
                service S { rpc M (A) returns (stream A.B); }
                """),
            TimestampReflection.Descriptor);

        var fields = file.MessageTypes[0].Fields;
        Assert.True(fields[1].ContainingOneof.IsSynthetic);
        Assert.Equal("p.E", fields[2].MessageType.Fields[2].EnumType.FullName);
        Assert.True(fields[2].IsMap);
        Assert.Equal(["at", "b"], file.MessageTypes[0].Oneofs[0].Fields.Select(field => field.Name));
        Assert.False(fields[5].IsPacked);
        Assert.Equal("google/protobuf/timestamp.proto", Assert.Single(file.PublicDependencies).Name);
        Assert.True(file.Services[0].Methods[0] is { IsClientStreaming: false, IsServerStreaming: true, OutputType.FullName: "p.A.B" });
    }

    [Fact]
    public void The_serialized_form_has_protoc_s_names_types_and_labels()
    {
        var file = Serialized(Parse(Library));

        var book = file.MessageType[0];
        Assert.Equal("default", file.Name);
        Assert.Equal(["title", "weight", "copies", "note", "due", "lost"], book.Field.Select(field => field.Name));
        Assert.Equal(["Limit", "CopiesEntry", "Note"], book.NestedType.Select(type => type.Name));
        Assert.True(book.Field[2] is { Type: FieldType.Message, TypeName: ".town.library.Book.CopiesEntry" });
        Assert.True(book.Field[3] is { Type: FieldType.Group, TypeName: ".town.library.Book.Note" });
        Assert.True(book.NestedType[1].Field[1] is { HasLabel: true, Type: FieldType.Enum, TypeName: ".town.library.Shelf" });
        Assert.Equal(".town.library.Book", file.Extension[0].Extendee);
        Assert.Equal(".town.library.Book", file.Service[0].Method[0].InputType);
        Assert.Null(book.Field[0].Options);
        Assert.True(book.ExtensionRange[0] is { Start: 100, End: 1 << 29 });
        Assert.True(file.EnumType[0].ReservedRange[0] is { Start: 7, End: 9 });
    }

    [Fact]
    public void The_serialized_form_imports_what_the_text_uses_and_nothing_that_is_missing()
    {
        ReferencedText[] references = [new("leaf.proto", "message Leaf {}"), new("tree.proto", "import public 'leaf.proto';")];

        var schema = Three("import 'gone.proto'; import 'tree.proto'; message A { Leaf leaf = 1; map<bool, google.protobuf.Empty> empty = 2; }", references);

        Assert.Equal(["tree.proto", "google/protobuf/empty.proto"], Serialized(schema).Dependency);
    }

    [Fact]
    public void A_group_s_type_stays_in_the_serialized_form_if_a_field_names_it()
    {
        var file = Load(Parse("message A { optional group G = 1 { message In {} } optional G.In other = 2; }"));

        Assert.Equal("A.G.In", file.MessageTypes[0].Fields[2].MessageType.FullName);
    }

    [Theory]
    [InlineData("message A { repeated group te = 4 {} }", "capital letter")]
    [InlineData("message A { oneof o { group _1 = 4 {} } }", "capital letter")]
    [InlineData("message A { extensions 4; } extend A { optional group te = 4 {} }", "capital letter")]
    [InlineData("message A { repeated group G = 1 { option map_entry = true; optional bool key = 1; optional bool value = 2; } }", "map_entry")]
    public void A_group_without_a_valid_descriptor_is_refused_unless_it_is_stored(string text, string advice)
    {
        Assert.Contains(advice, Refusal(() => Parse(text)));
        Assert.Equal("A", Stored(text).Name);
        Assert.Equal("A", Stored(Stored(text).TextAs("serialized")).Name);
    }

    [Fact]
    public void The_entry_of_a_map_does_not_take_the_name_of_a_group()
    {
        var schema = Parse("message A { map<string, bool> tag = 1; optional group TagEntry = 2 {} }");

        Assert.Equal(["TagEntry", "XTagEntry"], Load(schema).MessageTypes[0].NestedTypes.Select(type => type.Name).Order());
        Assert.Equal("A", Parse(schema.TextAs("serialized")).Name);
    }

    [Fact]
    public void The_zero_of_a_normalized_proto3_enum_is_serialized_first() =>
        Assert.Equal([0, -1], Serialized(Parse(Three("enum E { Z = 0; N = -1; }").NormalizedText)).EnumType[0].Value.Select(value => value.Number));

    [Fact]
    public void Confluent_s_options_and_binary_defaults_survive_the_serialized_form()
    {
        var schema = Parse("""
            import "confluent/meta.proto";
            message A {
              option (confluent.message_meta) = { doc: "d" rules { name: "r" expr: "e" } };
              optional bytes b = 1 [default = "\000\377", (confluent.field_meta).tags = "T", (confluent.field_meta).params = { key: "scale" value: "2" }, jstype = JS_NORMAL];
            }
            """);

        var again = Parse(schema.TextAs("serialized"));

        Assert.Equal("\\000\\377", Serialized(schema).MessageType[0].Field[0].DefaultValue);
        Assert.Equal(schema.NormalizedText, again.NormalizedText);
        Assert.Matches("value: \"2\",\\s+key: \"scale\"", again.Text);
    }

    [Fact]
    public void The_largest_real_descriptor_survives_the_serialized_form()
    {
        var schema = Parse(DescriptorReflection.Descriptor.SerializedData.ToBase64());

        Assert.Contains("edition_defaults = {", schema.Text);
        Assert.Equal(schema.Text, Parse(schema.TextAs("serialized")).Text);
    }

    [Fact]
    public void The_serialized_form_of_a_text_equals_the_descriptor_that_protoc_generated()
    {
        var file = Serialized(Three("""
            package google.protobuf;
            message Struct { map<string, Value> fields = 1; }
            message Value {
              oneof kind {
                NullValue null_value = 1; double number_value = 2; string string_value = 3;
                bool bool_value = 4; Struct struct_value = 5; ListValue list_value = 6;
              }
            }
            message ListValue { repeated Value values = 1; }
            """));

        Assert.Equal(StructReflection.Descriptor.ToProto().MessageType, file.MessageType);
    }

    [Fact]
    public void Implied_names_avoid_declared_ones()
    {
        var file = Load(Three("message A { map<bool, bool> my_ID = 1; message MyIDEntry {} optional bool _n = 2; }"));

        Assert.Equal("XMyIDEntry", file.MessageTypes[0].Fields[1].MessageType.Name);
        Assert.Equal("X_n", file.MessageTypes[0].Oneofs[0].Name);
    }

    [Theory]
    [InlineData("int32", "-0x1F", "-31")]
    [InlineData("uint64", "017", "15")]
    [InlineData("string", "'017'", "017")]
    public void A_numeric_default_is_serialized_in_decimal(string type, string written, string expected)
    {
        var file = Serialized(Parse($"message A {{ optional {type} a = 1 [default = {written}]; }}"));

        Assert.Equal(expected, file.MessageType[0].Field[0].DefaultValue);
    }

    [Fact]
    public void Features_are_serialized_only_together_with_an_edition()
    {
        var file = Serialized(Parse("message A { optional string id = 1; }"));
        file.Syntax = "editions";
        file.Edition = Edition._2023;
        file.Options = new() { Features = new() { FieldPresence = FeatureSet.Types.FieldPresence.Implicit } };
        var schema = Parse(Base64(file));

        Assert.Equal(file, Serialized(Stored(schema.Text)));
        Assert.Equal(file, Serialized(Stored(schema.NormalizedText)));
        Assert.Null(Serialized(Three("option features = { field_presence: IMPLICIT };")).Options);
    }

    [Fact]
    public void A_subject_finds_a_version_by_its_serialized_form()
    {
        const string Text = "message A { optional A next = 1; map<string, A> more = 2; }";
        var registry = new MemoryRegistry();
        int id = registry.Register("s", new { schemaType = "PROTOBUF", schema = Text }).Id;
        var serialized = new { schemaType = "PROTOBUF", schema = Parse(Text).TextAs("serialized") };

        Assert.Equal(id, registry.LookUp("s", serialized).Id);
        Assert.Equal(id, registry.Register("s", serialized).Id);
        registry.Refuses(40403, () => registry.LookUp("s", serialized with { schema = Parse("message A {}").TextAs("serialized") }));
    }

    [Fact]
    public void An_invalid_descriptor_is_refused()
    {
        static string Refused(FieldDescriptorProto field) =>
            Refusal(() => Parse(Base64(new FileDescriptorProto { MessageType = { new DescriptorProto { Name = "A", Field = { field } } } })));

        Assert.Contains("not a valid name", Refused(new() { Name = "a = 1; optional int32 b", Number = 2, Type = FieldType.Bool }));
        Assert.Contains("has no type", Refused(new() { Name = "a", Number = 1, Type = FieldType.Message }));
        Assert.Contains("oneof", Refused(new() { Name = "a", Number = 1, Type = FieldType.Bool, OneofIndex = 3 }));
        Assert.Contains("unknown type '.B'", Refused(new() { Name = "a", Number = 1, TypeName = ".B" }));
        Assert.StartsWith("The schema is neither", Refusal(() => Parse("AAAA")));
        Assert.Contains("declares nothing", Refusal(() => Parse("eAE=")));
    }

    [Fact]
    public void A_descriptor_past_the_limit_of_depth_is_refused()
    {
        var message = new DescriptorProto { Name = "A" };
        for (int depth = 0; depth < SchemaLimits.MaxDepth; depth++)
        {
            message = new DescriptorProto { Name = "A", NestedType = { message } };
        }

        Assert.Contains("limit of 256", Refusal(() => Parse(Base64(new FileDescriptorProto { MessageType = { message } }))));
    }
}
