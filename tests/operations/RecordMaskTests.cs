using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Compat.Operations.Masking;
using Compat.Schemas.Formats;
using Compat.Schemas.Parsing;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;
using Record = Compat.Wire.Records.Record;

namespace Compat.Operations.Tests;

public sealed class RecordMaskTests : ISchemaLookup
{
    private const string Avro = """
        {"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"int"},{"name":"total","type":"double"},
         {"name":"customer","type":["null",{"type":"record","name":"Customer","fields":[{"name":"email","type":"string"},{"name":"age","type":"long"}]}]},
         {"name":"phones","type":{"type":"array","items":"string"}},{"name":"notes","type":{"type":"map","values":"string"}}]}
        """;

    private const string AvroOrder = """{"id":7,"total":1.5,"customer":{"shop.Customer":{"email":"Secret","age":41}},"phones":["12","34"],"notes":{"email":"Secret","a":"b"}}""";

    private const string Protobuf = """
        syntax = "proto3"; import "google/protobuf/any.proto"; import "google/protobuf/struct.proto";
        message Customer { string e_mail = 1; sint64 age = 2; }
        message Order { int32 id = 1; Customer customer = 2; repeated int32 pins = 3; map<string, string> notes = 4; google.protobuf.Any extra = 5; google.protobuf.Struct more = 6; }
        """;

    private const string ProtobufOrder = """
        {"id":7,"customer":{"eMail":"Secret","age":"41"},"pins":[1,2],"notes":{"eMail":"Secret"},"extra":{"@type":"t/Customer","eMail":"Secret"},"more":{"customer":{"eMail":"Secret"}}}
        """;

    private readonly Pseudonyms _pseudonyms = new();
    private ParsedSchema? _schema;

    [Theory]
    [InlineData(MaskType.Mask, "a", """{"a":"Öb 1@😀","b":12.50,"c":1e400,"d":"\u00e4"}""", """{"a":"Xx n--","b":12.50,"c":1e400,"d":"\u00e4"}""")]
    [InlineData(MaskType.Mask, "a", """[{"x":[{"a":12},{"\u0061":true,"a":null}]}]""", """[{"x":[{"a":"nn"},{"\u0061":"xxxx","a":null}]}]""")]
    [InlineData(MaskType.Mask, "x.a", """{"a":"b","x":[{"a":"b"}],"yx":{"a":"b"},"x.a":"b"}""", """{"a":"b","x":[{"a":"x"}],"yx":{"a":"b"},"x.a":"x"}""")]
    [InlineData(MaskType.Mask, "a", """{ "b" : 1 }""", """{ "b" : 1 }""")]
    [InlineData(MaskType.Mask, "a", "\uFEFF{\"a\":\"b\"}\n", """{"a":"x"}""")]
    [InlineData(MaskType.Mask, "a", """{"after":"{\"a\":\"b\"}","text":"{\"z\":oops}","a":1}""", """{"after":"{\"a\":\"x\"}","text":"{\"z\":oops}","a":"n"}""")]
    [InlineData(MaskType.Mask, "", """{"a":"b","c":[1]}""", """{"a":"x","c":["n"]}""")]
    [InlineData(MaskType.Remove, "a", """{"a":{"b":[1]},"b":{"c":1,"a":2},"a":3}""", """{"b":{"c":1}}""")]
    [InlineData(MaskType.Replace, "a", """{"a":{"b":[1]}}""", """{"a":{"b":["***DATA_MASKED***"]}}""")]
    [InlineData(MaskType.Mask, "a", """{"b":1}{"a":2}""", "--x--n---x--n-")]
    [InlineData(MaskType.Mask, "a", "Ann 1", "Xxx n")]
    [InlineData(MaskType.Remove, "a", "Ann", "null")]
    [InlineData(MaskType.Mask, "a", "\0\0\0\0\u0001{\"a\":1}", "\0\0\0\0\u0001{\"a\":\"n\"}")]
    [InlineData(MaskType.Mask, "a", "\0\0\0\0\u0001\u0006Ann", "------Xxx")]
    [InlineData(MaskType.Mask, "x.a", """{"X":{"A":"b","a":"c","a":"d"}}""", """{"X":{"A":"x","a":"x","a":"x"}}""")]
    [InlineData(MaskType.Remove, "a", """["{\"a\":\"b","{\"a\":1} more","\"{\\\"a\\\":1}\""]""", """["","",""]""")]
    [InlineData(MaskType.Remove, "x.a", """["User(A=b)","<a>b</a>","a\u0000:\u0000b","ba=1, a"]""", """["","","","ba=1, a"]""")]
    [InlineData(MaskType.Remove, "a", "{\0\"\0a\0\"\0:\01\0}\0", "null")]
    [InlineData(MaskType.Remove, "x.a", """["x[a]=b","x[a][0]=b","x%5Ba%5D=b","x[c]=a","(a) b=1"]""", """["","","","x[c]=a","(a) b=1"]""")]
    [InlineData(MaskType.Remove, "x.a", """["Key (a)=(b)","Key (a, c)=(b, 1)","(lower(a))=(b)","t (a) VALUES (1)"]""", """["","","",""]""")]
    [InlineData(MaskType.Remove, "x.a", """["<a c='b'/>","&quot;a&quot;:1","%22a%22%3A1","50% a ("]""", """["","","","50% a ("]""")]
    [InlineData(MaskType.Mask, "x.a", """{"x":{"shop.X":{"a":"b"}}}""", """{"x":{"shop.X":{"a":"x"}}}""")]
    [InlineData(MaskType.Mask, "x.a", """{"x":{"array":[{"Y":{"a":"b"}}]}}""", """{"x":{"array":[{"Y":{"a":"x"}}]}}""")]
    [InlineData(MaskType.Mask, "x.a", """{"x":[{"y":{"a":"b"}},{"Y":{"a":"b"},"Z":1}]}""", """{"x":[{"y":{"a":"b"}},{"Y":{"a":"b"},"Z":1}]}""")]
    [InlineData(MaskType.Mask, "x.a", """{"x[0][a]":"b","y.x.a":"b","yx.a":"b","":"b"}""", """{"x[0][a]":"x","y.x.a":"x","yx.a":"b","":"b"}""")]
    public void Text_is_masked(MaskType type, string field, string value, string expected) =>
        Assert.Equal(expected, Encoding.UTF8.GetString(Mask(type, field, Encoding.UTF8.GetBytes(value))));

    [Theory]
    [InlineData("\"double\"", "1.5", "2.5")]
    [InlineData("\"boolean\"", "true", "false")]
    [InlineData("""["null","float"]""", """{"float":1.5}""", """{"float":2.5}""")]
    [InlineData("""{"type":"fixed","name":"F","size":1}""", "\"A\"", "\"B\"")]
    [InlineData("""{"type":"enum","name":"E","symbols":["A","B"]}""", "\"A\"", "\"B\"")]
    [InlineData("""{"type":"int","logicalType":"date"}""", "1", "2")]
    public void Avro_keys_of_a_type_without_a_hash_are_masked_and_stay_distinct(string schema, string one, string other)
    {
        var mask = new RecordMask("topic", this, _pseudonyms);
        mask.Keys.Add(new MaskRule(MaskType.Hash) { Fields = ["email"] }, masksWhole: true);
        using RecordBatchBuilder plain = new(), masked = new();
        foreach (string key in (string[])[one, other, one])
        {
            plain.Append(0, Encode(SchemaType.Avro, schema, key), null);
        }

        foreach (Record record in new RecordBatch(plain.Build()).Records())
        {
            mask.Append(record, masked);
        }

        List<byte[]> keys = [];
        foreach (Record record in new RecordBatch(masked.Build()).Records())
        {
            keys.Add(record.Key.ToArray());
        }

        Assert.NotEqual(Encode(SchemaType.Avro, schema, one), keys[0]);
        Assert.NotEqual(keys[0], keys[1]);
        Assert.Equal(keys[0], keys[2]);
    }

    [Fact]
    public void Json_that_is_too_deep_is_masked_whole() =>
        Assert.Equal("null"u8.ToArray(), Mask(MaskType.Remove, "a", Encoding.UTF8.GetBytes(new string('[', 100_000) + new string(']', 100_000))));

    [Fact]
    public void A_hash_depends_on_the_value_and_the_secret_and_not_on_the_format()
    {
        JsonNode json = JsonNode.Parse(Mask(MaskType.Hash, "", """{"n":7,"s":"7","e":"ann","u":"123e4567-e89b-12d3-a456-426614174000"}"""u8.ToArray()))!;

        Assert.Equal($"{(int)json["n"]!}", (string)json["s"]!);
        Assert.Equal((string)json["e"]!, Encoding.UTF8.GetString(Mask(MaskType.Hash, "", "ann"u8.ToArray())));
        Assert.NotEqual((string)json["e"]!, Encoding.UTF8.GetString(new RecordMaskTests().Mask(MaskType.Hash, "", "ann"u8.ToArray())));
        Assert.NotEqual(Guid.Parse("123e4567-e89b-12d3-a456-426614174000"), Guid.ParseExact((string)json["u"]!, "D"));
        Assert.Equal((int)json["n"]!, (int)JsonNode.Parse(Decode(Mask(MaskType.Hash, "id", Encode(SchemaType.Avro, Avro, AvroOrder))))!["id"]!);
        Assert.Equal((int)json["n"]!, (int)JsonNode.Parse(Decode(Mask(MaskType.Hash, "id", Encode(SchemaType.Protobuf, Protobuf, ProtobufOrder))))!["id"]!);
    }

    [Theory]
    [InlineData(MaskType.Mask, "customer.email", """{"id":7,"total":1.5,"customer":{"shop.Customer":{"email":"Xxxxxx","age":41}},"phones":["12","34"],"notes":{"email":"Secret","a":"b"}}""")]
    [InlineData(MaskType.Remove, "email,phones,total", """{"id":7,"total":0.0,"customer":{"shop.Customer":{"email":"","age":41}},"phones":[],"notes":{"a":"b"}}""")]
    [InlineData(MaskType.Remove, "customer,notes", """{"id":7,"total":1.5,"customer":null,"phones":["12","34"],"notes":{}}""")]
    [InlineData(MaskType.Mask, "", """{"id":0,"total":0.0,"customer":{"shop.Customer":{"email":"Xxxxxx","age":0}},"phones":["nn","nn"],"notes":{"email":"Xxxxxx","a":"x"}}""")]
    public void Avro_still_fits_its_schema(MaskType type, string fields, string expected) => Assert.Equal(expected, Decode(Mask(type, fields, Encode(SchemaType.Avro, Avro, AvroOrder))));

    [Theory]
    [InlineData(MaskType.Mask, "eMail,pins", "\"Xxxxxx\",\"age\":\"41\"},\"pins\":[0,0]", 0)]
    [InlineData(MaskType.Mask, "e_mail", "\"extra\":{\"@type\":\"t/Customer\",\"eMail\":\"Xxxxxx\"", 2)]
    [InlineData(MaskType.Mask, "customer.eMail", "\"more\":{\"customer\":{\"eMail\":\"Xxxxxx\"}}", 2)]
    [InlineData(MaskType.Remove, "eMail", "\"notes\":{}", 0)]
    public void Protobuf_still_fits_its_schema(MaskType type, string fields, string part, int secretsLeft)
    {
        string json = Decode(Mask(type, fields, Encode(SchemaType.Protobuf, Protobuf, ProtobufOrder)));

        Assert.Contains(part, json);
        Assert.Equal(secretsLeft, json.Split("Secret").Length - 1);
    }

    [Theory]
    [InlineData(SchemaType.Avro, Avro, AvroOrder)]
    [InlineData(SchemaType.Protobuf, Protobuf, ProtobufOrder)]
    [InlineData(SchemaType.Json, "{}", AvroOrder)]
    public void Damaged_payloads_never_throw_and_keep_no_value(SchemaType type, string schema, string json)
    {
        byte[] valid = Encode(type, schema, json.Replace("\"notes\":{\"e", "\"notes\":{\"Secr\":\"\",\"e"));
        var random = new Random(1);
        int readable = 0;
        for (int i = 0; i < 2000; i++)
        {
            byte[] damaged = valid[..(i % 4 == 0 ? random.Next(6, valid.Length) : valid.Length)];
            damaged[random.Next(5, damaged.Length)] = (byte)random.Next(256);

            byte[] masked = Mask(MaskType.Remove, "", damaged);

            Assert.DoesNotContain("Secret", Encoding.Latin1.GetString(masked), StringComparison.Ordinal);
            readable += masked[0] == 0 ? 1 : 0;
        }

        Assert.InRange(readable, 100, 1900);
    }

    [Fact]
    public void Protobuf_without_a_message_index_is_the_first_message()
    {
        Encode(SchemaType.Protobuf, Protobuf, ProtobufOrder);

        Assert.Equal(WireFormat.WithPrefix(1, "\n\u0003Xxx"u8), Mask(MaskType.Mask, "e_mail", WireFormat.WithPrefix(1, "\n\u0003Ann"u8)));
    }

    [Theory]
    [InlineData(MaskType.Mask, "\"string\"", "\"Ann\"", "\"Xxx\"")]
    [InlineData(MaskType.Mask, """["null","string"]""", """{"string":"Ann"}""", """{"string":"Xxx"}""")]
    [InlineData(MaskType.Remove, """["null","long"]""", """{"long":7}""", "null")]
    [InlineData(MaskType.Mask, """{"type":"fixed","name":"F","size":1}""", "\"A\"", "\"\\u0000\"")]
    [InlineData(MaskType.Mask, """["string",{"type":"map","values":"string"}]""", """{"map":{"email":"Ann","a":"b"}}""", """{"map":{"email":"Xxx","a":"b"}}""")]
    public void An_Avro_value_without_fields_is_masked_whole(MaskType type, string schema, string value, string expected) =>
        Assert.Equal(expected, Decode(Mask(type, "email", Encode(SchemaType.Avro, schema, value))));

    [Fact]
    public void A_map_entry_that_is_encoded_as_a_group_is_masked_by_its_key()
    {
        Encode(SchemaType.Protobuf, Protobuf, ProtobufOrder);
        byte[] entry = [0x0B, 0x0A, 1, (byte)'k', 0x12, 3, 0x1A, 1, (byte)'A', 0x0C];

        Assert.Contains("\"more\":{\"k\":\"X\"}", Decode(Mask(MaskType.Mask, "k", WireFormat.WithPrefix(1, [2, 2, 0x32, (byte)entry.Length, .. entry]))));
    }

    [Fact]
    public void Protobuf_loses_unknown_fields_and_Avro_with_trailing_bytes_is_masked_whole()
    {
        byte[] protobuf = Encode(SchemaType.Protobuf, Protobuf, """{"id":7}""");
        Assert.Equal(protobuf, Mask(MaskType.Remove, "email", [.. protobuf, 0x7A, 3, .. "Ann"u8]));

        byte[] avro = Encode(SchemaType.Avro, Avro, AvroOrder);
        Assert.Equal("null"u8.ToArray(), Mask(MaskType.Remove, "email", [.. avro, .. "Ann"u8]));
    }

    [Fact]
    public void Billions_of_empty_items_are_masked_whole()
    {
        _schema = SchemaParser.Parse(SchemaType.Avro, new SchemaSource("""{"type":"array","items":"null"}""", []));

        Assert.Equal("null"u8.ToArray(), Mask(MaskType.Remove, "a", WireFormat.WithPrefix(1, [0xFE, 0xFF, 0xFF, 0xFF, 0xFF, 0x7F, 0])));
    }

    ParsedSchema ISchemaLookup.Find(SchemaId id, string subject) => _schema ?? throw new SchemaException("unknown");

    private byte[] Encode(SchemaType type, string schema, string json)
    {
        _schema = SchemaParser.Parse(type, new SchemaSource(schema, []));
        var payload = new ArrayBufferWriter<byte>();
        _schema.Encode(JsonElement.Parse(json), payload, type == SchemaType.Protobuf ? "Order" : null);
        return WireFormat.WithPrefix(1, payload.WrittenSpan);
    }

    private string Decode(byte[] value)
    {
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json))
        {
            _schema!.Decode(value.AsSpan(5), writer);
        }

        return Encoding.UTF8.GetString(json.WrittenSpan);
    }

    private byte[] Mask(MaskType type, string fields, byte[] value)
    {
        var mask = new RecordMask("topic", this, _pseudonyms);
        mask.Values.Add(new MaskRule(type) { Fields = fields.Split(',', StringSplitOptions.RemoveEmptyEntries) }, masksWhole: true);
        using RecordBatchBuilder plain = new(), masked = new();
        plain.Append(0, null, value);
        foreach (Record record in new RecordBatch(plain.Build()).Records())
        {
            mask.Append(record, masked);
        }

        foreach (Record record in new RecordBatch(masked.Build()).Records())
        {
            return record.Value.ToArray();
        }

        throw new InvalidOperationException("The record is lost.");
    }
}
