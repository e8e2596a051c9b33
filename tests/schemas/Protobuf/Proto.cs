using System.Buffers;
using System.Text;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf;

namespace Compat.Schemas.Tests.Protobuf;

internal static class Proto
{
    /// <summary>Uses most of the language.</summary>
    public const string Library = """
        syntax = "proto2";
        package town.library;
        import public "google/protobuf/duration.proto";
        import "google/protobuf/descriptor.proto";
        import "confluent/meta.proto";
        option java_package = "org.town";
        enum Shelf { option allow_alias = true; reserved 7 to 9, "ATTIC"; TOP = 1; UPPER = 1 [deprecated = true]; CELLAR = -2; }
        service Desk { rpc Lend (stream Book) returns (Book) { option idempotency_level = IDEMPOTENT; } }
        message Book {
          message Limit { optional int32 most = 1; repeated string who = 2; optional Limit inner = 3; }
          extend google.protobuf.FieldOptions { optional Limit limit = 51000; }
          required string title = 3 [(limit).who = "b", (limit).inner.most = 0x10, (limit) = { who: ["a"] inner { who: 'c' } }];
          optional double weight = 1 [json_name = "grams", default = 2.50];
          map<string, Shelf> copies = 2 [(confluent.field_meta).tags = "X"];
          oneof state { google.protobuf.Duration due = 9; bool lost = 8; }
          repeated group Note = 4 { optional bytes text = 1 [default = "a \001"]; }
          reserved 30, 20 to 21;
          extensions 100 to max;
        }
        extend Book { repeated sint64 marks = 100 [packed = true]; }
        """;

    public static ParsedSchema Parse(string text, params ReferencedText[] references) => ProtobufSchema.Parse(new SchemaSource(text, references));

    public static ParsedSchema Three(string body, params ReferencedText[] references) => Parse("syntax = \"proto3\"; " + body, references);

    public static ParsedSchema Stored(string text) => ProtobufSchema.Parse(new SchemaSource(text, [], IsStrict: false));

    public static string Refusal(Func<object> action) => Assert.Throws<SchemaException>(action).Message;

    public static string Repeat(int count, Func<int, string> part) => string.Concat(Enumerable.Range(1, count).Select(part));

    public static string ToJson(this ParsedSchema schema, byte[] payload)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            schema.Decode(payload, json);
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    public static byte[] ToPayload(this ParsedSchema schema, string json, string? message = null)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = 2000 });
        schema.Encode(document.RootElement, buffer, message);
        return buffer.WrittenSpan.ToArray();
    }
}
