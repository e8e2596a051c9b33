using Compat.Schemas.Formats;
using CsCheck;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using static Compat.Schemas.Tests.Protobuf.Proto;

namespace Compat.Schemas.Tests.Protobuf;

public class ProtobufValueTests
{
    private static ParsedSchema One(string field) => Three($"message A {{ {field} v = 1; }} enum E {{ Z = 0; Y = 1; }}");

    [Fact]
    public void An_imported_enum_name_that_ends_in_a_digit_is_a_string() => Assert.Equal(
        """{"v":["EU-WEST-1",7]}""", Stored("syntax = \"proto3\"; message A { repeated E v = 1; } enum E { EU-WEST-1 = 0; }").ToJson([0, 8, 0, 8, 7]));

    private static byte[] Payload(string hex) => Convert.FromHexString("00" + hex);

    [Theory]
    [InlineData("int32", "-1", "08FFFFFFFFFFFFFFFFFF01")]
    [InlineData("int32", "0", "")]
    [InlineData("optional int32", "0", "0800")]
    [InlineData("uint32", "4294967295", "08FFFFFFFF0F")]
    [InlineData("sint32", "-2147483648", "08FFFFFFFF0F")]
    [InlineData("int64", "\"300\"", "08AC02")]
    [InlineData("sint64", "\"-2\"", "0803")]
    [InlineData("uint64", "\"18446744073709551615\"", "08FFFFFFFFFFFFFFFFFF01")]
    [InlineData("sfixed32", "-2", "0DFEFFFFFF")]
    [InlineData("fixed64", "\"1\"", "090100000000000000")]
    [InlineData("float", "1.1", "0DCDCC8C3F")]
    [InlineData("float", "\"NaN\"", "0D0000C07F")]
    [InlineData("double", "-0.0", "090000000000000080")]
    [InlineData("double", "1.0E10", "09000000205FA00242")]
    [InlineData("double", "\"-Infinity\"", "09000000000000F0FF")]
    [InlineData("bool", "true", "0801")]
    [InlineData("string", "\"\"", "")]
    [InlineData("bytes", "\"AQI=\"", "0A020102")]
    [InlineData("E", "\"Y\"", "0801")]
    [InlineData("E", "9", "0809")]
    [InlineData("A", "{}", "0A00")]
    [InlineData("repeated E", "[]", "")]
    [InlineData("repeated sint32", "[0,-1]", "0A020001")]
    [InlineData("repeated string", "[\"\",\"a\"]", "0A000A0161")]
    [InlineData("map<bool, E>", "{\"true\":\"Z\"}", "0A0408011000")]
    [InlineData("google.protobuf.Int32Value", "0", "0A00")]
    [InlineData("google.protobuf.Value", "null", "0A020800")]
    [InlineData("google.protobuf.Any", "{\"@type\":\"x/A\",\"v\":{}}", "0A090A03782F4112020A00")]
    [InlineData("google.protobuf.Any", "{\"@type\":\"x/Q\",\"value\":\"AQ==\"}", "0A080A03782F51120101")]
    public void A_value_converts_in_both_directions(string type, string value, string hex)
    {
        Assert.Equal(Payload(hex), One(type).ToPayload($"{{\"v\":{value}}}"));
        Assert.Equal($"{{\"v\":{value}}}", One(type).ToJson(Payload(hex)));
    }

    [Theory]
    [InlineData("int64", "9007199254740993", "\"9007199254740993\"")]
    [InlineData("int32", "\"1.2e2\"", "120")]
    [InlineData("int32", "null", "0")]
    [InlineData("bool", "\"true\"", "true")]
    [InlineData("string", "12", "\"12\"")]
    [InlineData("bytes", "\"_w\"", "\"/w==\"")]
    [InlineData("E", "1", "\"Y\"")]
    [InlineData("google.protobuf.Timestamp", "\"1970-01-01T00:30:00.5+01:00\"", "\"1969-12-31T23:30:00.500Z\"")]
    [InlineData("google.protobuf.Duration", "\"-0.00001s\"", "\"-0.000010s\"")]
    public void Other_notations_are_read(string type, string written, string printed) =>
        Assert.Equal($"{{\"v\":{printed}}}", One(type).ToJson(One(type).ToPayload($"{{\"v\":{written}}}")));

    [Theory]
    [InlineData("int32", "2147483648", "The field A.v must be a whole number in the range of int32, but it is '2147483648'.")]
    [InlineData("int32", "1.5", "whole number")]
    [InlineData("int64", "1e999999999", "whole number")]
    [InlineData("uint64", "-1", "whole number")]
    [InlineData("float", "1e39", "range of float")]
    [InlineData("bool", "1", "true or false")]
    [InlineData("string", "{}", "a string")]
    [InlineData("string", "\"\\ud800\"", "not valid Unicode")]
    [InlineData("bytes", "\"?\"", "base64")]
    [InlineData("E", "\"X\"", "such as \"Z\"")]
    [InlineData("A", "[]", "an object")]
    [InlineData("A", "{\"w\":1}", "has no field 'w'")]
    [InlineData("A", "{\"v\":{},\"v\":{}}", "set twice")]
    [InlineData("repeated A", "[null]", "an object")]
    [InlineData("repeated A", "{}", "an array")]
    [InlineData("map<int32, A>", "{\"k\":{}}", "A map key in A must be a whole number")]
    [InlineData("google.protobuf.Timestamp", "\"2023-02-29T00:00:00Z\"", "The field A.v must be a time")]
    [InlineData("google.protobuf.Timestamp", "\"2023-02-28T00:00:00\"", "a time")]
    [InlineData("google.protobuf.Duration", "5", "a duration")]
    [InlineData("google.protobuf.Any", "{\"a\":1}", "@type")]
    [InlineData("google.protobuf.Any", "{\"@type\":\"x/Q\"}", "does not know the type")]
    public void A_value_that_does_not_fit_is_refused(string type, string value, string reason) =>
        Assert.Contains(reason, Refusal(() => One(type).ToPayload($"{{\"v\":{value}}}")));

    [Theory]
    [InlineData("int32", "08", "ends within a value")]
    [InlineData("int32", "00", "invalid tag")]
    [InlineData("int32", "0C", "never started")]
    [InlineData("int32", "12FFFFFFFFFFFFFFFF7F", "ends within a value")]
    [InlineData("int32", "08FFFFFFFFFFFFFFFFFFFF01", "longer than 10 bytes")]
    [InlineData("repeated fixed32", "0A03010203", "ends within a value")]
    [InlineData("string", "0A01FF", "not valid UTF-8")]
    [InlineData("google.protobuf.Timestamp", "0A0B10FFFFFFFFFFFFFFFFFF01", "out of range")]
    public void A_malformed_payload_is_refused(string type, string hex, string reason) => Assert.Contains(reason, Refusal(() => One(type).ToJson(Payload(hex))));

    [Fact]
    public void Parts_are_merged_and_unknown_fields_are_skipped()
    {
        var schema = Three("message A { A part = 1; repeated int32 all = 2; int32 last_one = 3; oneof o { bool x = 4; bool y = 5; } map<int32, int32> m = 6; }");
        byte[] payload = Payload("0A021001" + "0A051201021807" + "18011802" + "20012800" + "320408011001320408011002" + "7801" + "7B08017C" + "1D00000000");

        Assert.Equal("""{"part":{"all":[1,2],"lastOne":7,"m":{}},"all":[],"lastOne":2,"y":false,"m":{"1":2}}""", schema.ToJson(payload));
        Assert.Contains("Only one field of the oneof o", Refusal(() => schema.ToPayload("""{"x":true,"y":true}""")));
        Assert.Equal(schema.ToPayload("""{"lastOne":1}"""), schema.ToPayload("""{"last_one":1}"""));
    }

    [Fact]
    public void Proto2_has_defaults_groups_closed_enums_and_required_fields()
    {
        var schema = Parse("""
            message A {
              required int32 id = 1; repeated int32 list = 2; repeated group Item = 3 { optional E e = 1; }
              optional sint32 n = 4 [default = -0x10]; optional float f = 5 [default = inf]; optional bytes b = 6 [default = "\377"]; optional E e = 7 [default = half];
            }
            enum E { FULL = 4; half = 2; }
            """);
        byte[] payload = Payload("0800" + "10011002" + "1B1C");

        Assert.Equal(payload, schema.ToPayload("""{"item":[{}],"list":[1,2],"id":0}"""));
        Assert.Equal("""{"id":0,"list":[1,2],"item":[{"e":"FULL"}],"n":-16,"f":"Infinity","b":"/w==","e":"half"}""", schema.ToJson(payload));
        Assert.Contains("required field A.id", Refusal(() => schema.ToPayload("{}")));
        Assert.Contains("required field A.id", Refusal(() => schema.ToJson([0])));
        Assert.Contains("enum E", Refusal(() => schema.ToPayload("""{"id":1,"e":3}""")));
    }

    [Fact]
    public void Fields_can_keep_their_declared_names()
    {
        var schema = Three("message A { bool is_new = 1; bool b = 2 [json_name = 'other']; }");
        using var stream = new MemoryStream();
        using (var json = new System.Text.Json.Utf8JsonWriter(stream))
        {
            schema.DecodeWithDeclaredNames([0], json);
        }

        Assert.Equal("""{"isNew":false,"other":false}""", schema.ToJson([0]));
        Assert.Equal("""{"is_new":false,"b":false}"""u8, stream.ToArray());
    }

    [Fact]
    public void The_message_index_selects_the_message()
    {
        var schema = Three("package p; enum E { Z = 0; } message A { bool a = 1; } message B { map<bool, bool> m = 1; message C { bool c = 1; } }");

        Assert.Equal([0], schema.ToPayload("{}", "p.A"));
        Assert.Equal([2, 2], schema.ToPayload("{}", "B"));
        Assert.Equal([4, 2, 0], schema.ToPayload("{}", "p.B.C"));
        Assert.Equal("""{"c":false}""", schema.ToJson([4, 2, 0]));
        Assert.Equal("""{"a":false}""", schema.ToJson([2, 0]));
        Assert.Contains("such as p.A", Refusal(() => schema.ToPayload("{}", "p.E")));
        Assert.Contains("message index", Refusal(() => schema.ToJson([2, 4])));
        Assert.Contains("message index", Refusal(() => schema.ToJson([1])));
        Assert.Contains("message index", Refusal(() => schema.ToJson([])));
    }

    [Fact]
    public void Well_known_types_agree_with_Google_s_runtime()
    {
        var nanos = Gen.Select(Gen.Int[0, 999], Gen.OneOf(1, 1000, 1_000_000), (digits, unit) => digits * unit);
        var text = Gen.String[Gen.Char["aé\"\n<"], 0, 200];
        var values = Gen.Recursive<Value>((depth, inner) => depth > 2 ? text.Select(Value.ForString) : Gen.OneOf(
            Gen.Const(Value.ForNull), Gen.Bool.Select(Value.ForBool), Gen.Double[-1e30, 1e30].Select(Value.ForNumber), inner.Array[0, 3].Select(Value.ForList),
            Gen.Select(text, inner, (key, value) => Value.ForStruct(new Struct { Fields = { ["k" + key] = value } }))));
        var plain = Gen.OneOf(
            Gen.Select(Gen.Long[-62_135_596_800, 253_402_300_799], nanos, IMessage (s, n) => new Timestamp { Seconds = s, Nanos = n }),
            Gen.Select(Gen.Long[-315_576_000_000, 315_576_000_000], nanos, IMessage (s, n) => new Duration { Seconds = s, Nanos = s < 0 ? -n : n }),
            Gen.OneOf("a", "first_name", "b.last_seen_at").Array[0, 3].Select(IMessage (paths) => new FieldMask { Paths = { paths } }),
            Gen.ULong.Select(IMessage (n) => new UInt64Value { Value = n }),
            Gen.Byte.Array[0, 300].Select(IMessage (bytes) => new BytesValue { Value = ByteString.CopyFrom(bytes) }),
            values.Select(IMessage (value) => value));
        var types = TypeRegistry.FromMessages(Timestamp.Descriptor, Duration.Descriptor, FieldMask.Descriptor, UInt64Value.Descriptor, Value.Descriptor);
        var formatter = new JsonFormatter(JsonFormatter.Settings.Default.WithTypeRegistry(types));
        var parser = new JsonParser(JsonParser.Settings.Default.WithTypeRegistry(types));

        Gen.OneOf(plain, plain.Select(IMessage (message) => Any.Pack(message))).ForAll(
            message =>
            {
                var schema = Three($"import public '{message.Descriptor.File.Name}';");
                string json = formatter.Format(message);
                byte[] payload = schema.ToPayload(json, message.Descriptor.FullName);

                Assert.Equal(message.ToByteArray(), payload[(payload[0] == 0 ? 1 : 2)..]);
                Assert.Equal(json, formatter.Format(parser.Parse(schema.ToJson(payload), message.Descriptor)));
            },
            iter: 500);
    }

    [Fact]
    public void The_built_in_descriptor_file_converts_a_real_descriptor_as_Google_s_runtime_does()
    {
        var schema = Parse("import public 'google/protobuf/descriptor.proto';");
        var files = new FileDescriptorSet { File = { DescriptorReflection.Descriptor.ToProto(), StructReflection.Descriptor.ToProto() } };
        byte[] payload = schema.ToPayload(JsonFormatter.Default.Format(files));

        Assert.Equal(files, FileDescriptorSet.Parser.ParseFrom(payload, 1, payload.Length - 1));
        Assert.Equal(
            files.File[0].MessageType.SelectMany(type => type.Field).Select(field => field.Name),
            JsonParser.Default.Parse<FileDescriptorSet>(schema.ToJson(payload)).File[0].MessageType.SelectMany(type => type.Field).Select(field => field.Name));
    }
}
