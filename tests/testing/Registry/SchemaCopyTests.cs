using System.Net;
using System.Text.Json.Nodes;

namespace Compat.Testing.Tests.Registry;

/// <summary>A record is decoded with a copy of the schemas, which needs no broker.</summary>
public sealed class SchemaCopyTests
{
    [Fact]
    public async Task References_contexts_and_GUIDs_are_found_after_the_disposal()
    {
        KafkaRecord[] records;
        await using (TestKafka kafka = await TestKafka.StartAsync())
        {
            using var registry = new RegistryHttp(kafka.SchemaRegistryUrl);
            await registry.RegisterAsync(":.shop:status", """{"type":"enum","name":"Status","symbols":["PAID","FAILED"]}""");
            JsonNode order = await RegisterAsync(registry, ":.shop:orders-value", new
            {
                schema = """{"type":"record","name":"Order","fields":[{"name":"status","type":"Status"}]}""",
                references = new[] { new { name = "Status", subject = "status", version = 1 } },
            });
            byte[] guid = Guid.Parse((string)order["guid"]!).ToByteArray(bigEndian: true);
            await kafka.Topic("orders").ProduceBytesAsync(null, [0, 0, 0, 0, (byte)order["id"]!, 2]);
            await kafka.Topic("orders").ProduceBytesAsync(null, [1, .. guid, 2]);
            await kafka.Topic("orders").ProduceBytesAsync(null, [2]);
            records = [.. await kafka.Topic("orders").ReadAsync()];
        }

        Assert.Equal(Enumerable.Repeat("""{"status":"FAILED"}""", 3), records.Select(record => record.ValueText));
    }

    [Fact]
    public async Task The_type_of_a_Protobuf_Any_is_found_after_the_disposal()
    {
        const string Envelope = """syntax = "proto3"; import "google/protobuf/any.proto"; message Envelope { google.protobuf.Any body = 1; }""";
        KafkaRecord record;
        await using (TestKafka kafka = await TestKafka.StartAsync())
        {
            using var registry = new RegistryHttp(kafka.SchemaRegistryUrl);
            await RegisterAsync(registry, "events-value", new { schemaType = "PROTOBUF", schema = Envelope });
            await RegisterAsync(registry, "paid", new { schemaType = "PROTOBUF", schema = """syntax = "proto3"; message Paid { int32 sum = 1; }""" });
            byte[] any = [10, 6, .. "x/Paid"u8, 18, 2, 8, 7];
            await kafka.Topic("events").ProduceBytesAsync(null, [0, 0, 0, 0, 1, 0, 10, (byte)any.Length, .. any]);
            record = await kafka.Topic("events").ShouldReceiveAsync();
        }

        Assert.Contains("\"sum\":7", record.ValueText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_schema_that_no_broker_has_is_an_error_and_not_garbled_text()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.CreateTopicAsync("_schemas", replicas: 1, settings: new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        using var registry = new RegistryHttp(kafka.SchemaRegistryUrl);
        await registry.RegisterAsync("names-value", "\"string\"");
        await kafka.CreateTopicAsync("names");
        await kafka.MoveLeaderAsync("names", 0, kafka.Brokers.First(broker => broker != kafka.LeaderOf("_schemas")));
        await kafka.Topic("names").ProduceBytesAsync(null, [0, 0, 0, 0, 1, 2, (byte)'a']);
        kafka.LeaderOf("_schemas").Pause();

        KafkaRecord record = await kafka.Topic("names").ShouldReceiveAsync();

        Assert.Contains("without the schema registry", Assert.Throws<InvalidOperationException>(() => record.ValueText).Message);
        Assert.Contains("7 bytes 00000000010261", record.ToString());
    }

    private static async Task<JsonNode> RegisterAsync(RegistryHttp registry, string subject, object request)
    {
        (HttpStatusCode status, JsonNode body) = await registry.AskAsync(HttpMethod.Post, $"/subjects/{subject}/versions", request);
        Assert.True(status == HttpStatusCode.OK, $"{status}: {body}");
        return body;
    }
}
