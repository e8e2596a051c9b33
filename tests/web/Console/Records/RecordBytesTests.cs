using System.Net;
using System.Text;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Client.Producing;
using Compat.Wire.Records;
using static Compat.Web.Tests.Console.Records.RecordCalls;

namespace Compat.Web.Tests.Console.Records;

public class RecordBytesTests
{
    [Fact]
    public async Task Every_payload_is_shown_downloaded_exported_imported_and_sent_again_exactly()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(3, "message.max.bytes=9000000");
        await kafka.CreateTopicAsync("t");
        byte[] large = new byte[3_000_000];
        new Random(1).NextBytes(large);
        string json = """{"id":9007199254740993,"x":1.10,"x":2}""", wide = "x" + new string('é', 70_000);
        ReadOnlyMemory<byte>?[] values = [Bytes(json), null, Bytes(""), Bytes("null"), Bytes(" "), new byte[] { 0xFF, 0x41 }, Bytes("=1+1"), Bytes(wide), large];
        RecordHeader[] headers = [new("a", Bytes("1")), new("a", null), new("b", new byte[] { 0xF8 })];
        await kafka.WriteAsync(values.Select(value => new ProducerRecord("t", Bytes("k"), value) { Headers = headers }), compression: CompressionType.Gzip);

        JsonElement[] rows = (await kafka.Http.PageAsync("from=oldest&fields=id,x,header.a,none")).Rows();
        Assert.Equal([json, null, "", "null", " ", "ff41", "=1+1", wide[..512], Convert.ToHexStringLower(large[..512])], rows.Select(row => row.Text()));
        Assert.Equal(["json", "empty", "text", "text", "hex", "text", "text", "hex"], rows.Where(row => row.Text() is not null).Select(row => row.GetProperty("value").Text("format")));
        Assert.Equal("""["9007199254740993","1.10","1",null]""", rows[0].GetProperty("fields").ToString());
        for (int broker = 0; broker < 3; broker++)
        {
            ConsoleHttp http = kafka.HttpOf(broker: broker);
            Assert.Equal(wide, (await http.JsonAsync("topics/t/records/0/7")).Text());
            Assert.Equal(large, await http.GetByteArrayAsync("topics/t/records/0/8/value"));
            Assert.Equal(large[5..8], await http.GetByteArrayAsync("topics/t/records/0/8/value?start=5&length=3"));
            Assert.Equal([0xF8], await http.GetByteArrayAsync("topics/t/records/0/0/headers/2"));
            Assert.Equal(HttpStatusCode.NoContent, (await http.GetAsync("topics/t/records/0/1/value")).StatusCode);
        }

        string exported = await kafka.Http.GetStringAsync("topics/t/records?format=ndjson");
        foreach (string format in (string[])["ndjson", "csv"])
        {
            await kafka.Http.JsonAsync("POST", $"topics/{format}/records?format={format}", await kafka.Http.GetStringAsync($"topics/t/records?format={format}&zone=-03:30"));
            await kafka.WaitForTopicAsync(format);
            Assert.Equal(exported, (await kafka.Http.GetStringAsync($"topics/{format}/records?format=ndjson")).Replace($"{{\"topic\":\"{format}\"", "{\"topic\":\"t\""));
        }

        Assert.Equal(9, (await kafka.Http.JsonAsync("POST", "topics/t/records/0/8/resend", """{"key":"other"}""")).Rows()[0].Number("offset"));
        JsonElement again = await kafka.Http.JsonAsync("topics/t/records/0/9");
        Assert.Equal(("other", 3), (again.Text("key"), again.Number("headerCount")));
        Assert.Equal(large, await kafka.Http.GetByteArrayAsync("topics/t/records/0/9/value"));
    }

    [Fact]
    public async Task A_bad_record_names_its_line_and_nothing_is_sent()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync("auto.create.topics.enable=false");
        await kafka.Client.CreateTopicAsync("t", 2, settings: new Dictionary<string, string> { ["cleanup.policy"] = "compact", ["max.message.bytes"] = "200" });
        foreach (string bad in (string[])["{\"key\":", """{"key":"a","vaule":1}""", """{"value":"no key"}""", """{"key":"a","partition":2}""", """{"key":"a","timestamp":"+9d"}""", """{"key":"a","value":1,"valueSubject":"none"}"""])
        {
            Assert.StartsWith("Line 3: ", await kafka.Http.RefusedAsync(HttpStatusCode.BadRequest, "topics/t/records", $"{{\"key\":\"good\"}}\r\n\r\n{bad}"), StringComparison.Ordinal);
        }

        await kafka.Http.RefusedAsync(HttpStatusCode.RequestEntityTooLarge, "topics/t/records", $$"""{"key":"a","value":"{{new string('x', 130)}}"}""");
        await kafka.Http.RefusedAsync(HttpStatusCode.BadRequest, "topics/t/records", "");
        await kafka.Http.RefusedAsync(HttpStatusCode.NotFound, "topics/new/records", """{"value":1}""");
        await kafka.Http.RefusedAsync(HttpStatusCode.BadRequest, "topics/a%20b/records?create=true", """{"value":1}""");
        JsonElement plan = await kafka.Http.JsonAsync("POST", "topics/new/records?create=true&dryRun=true", """{"key":"-k","value":"it's","headers":{"a":"1"}}""");

        Assert.Equal("Create the topic new with 1 partition, and send 1 record to it.", plan.Text("plan"));
        Assert.EndsWith(@"--key=-k --header a=1 -- 'it'\''s'", plan.Text("command"), StringComparison.Ordinal);
        JsonElement dashed = await kafka.Http.JsonAsync("POST", "topics/-t/records?create=true&dryRun=true", """{"value":"v"}""");
        Assert.Matches(@"^compat send --bootstrap-server \S+ -- -t v$", dashed.Text("command"));
        Assert.False(kafka.Brokers[0].Parts.Image.Topics.TryGet("new", out _));
        Assert.Empty((await kafka.Http.PageAsync()).Rows());
        await kafka.Http.JsonAsync("POST", "topics/t/records", $$"""{"key":"a","value":"{{new string('x', 129)}}"}""");
    }

    [Theory]
    [InlineData("AVRO", "avro", """{"type":"record","name":"O","fields":[{"name":"order_id","type":"long"},{"name":"note","type":["null","string"]}]}""", """{"order_id":9007199254740993,"note":{"string":"late"}}""")]
    [InlineData("PROTOBUF", "protobuf", """syntax = "proto3"; message O { int64 order_id = 1; string note = 2; }""", """{"orderId":"9007199254740993","note":"late"}""")]
    [InlineData("JSON", "json-schema", """{"type":"object","required":["order_id"],"additionalProperties":{"type":["integer","string"]}}""", """{"order_id":9007199254740993,"note":"late"}""")]
    public async Task Registry_formats_are_serialized_decoded_and_searched(string type, string format, string schema, string value)
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync("schema.registry.listeners=http://localhost:0");
        await kafka.CreateTopicAsync("t");
        await kafka.WriteAsync([new ProducerRecord("t", null, new byte[] { 0, 0, 0, 0, 9, 1 }), new ProducerRecord("t", null, new byte[] { 0, 0, 0, 0, 1, 0xFF })]);
        Assert.Contains("no schemas", (await kafka.Http.JsonAsync("topics/t/records/0/0")).GetProperty("value").Text("problem"));
        using var body = new StringContent(JsonSerializer.Serialize(new { schemaType = type, schema }), Encoding.UTF8, "application/json");
        (await kafka.Http.PostAsync($"{kafka.Brokers[0].RegistryUrls[0]}/subjects/orders/versions", body)).EnsureSuccessStatusCode();

        await kafka.Http.JsonAsync("POST", "topics/t/records", $$"""{"value":{{value}},"valueSubject":"orders"}""");
        await kafka.Http.JsonAsync("POST", "topics/t/records/0/2/resend", JsonSerializer.Serialize(new { value = value.Replace("993", "992"), valueSchemaId = 1 }));
        await kafka.Http.RefusedAsync(HttpStatusCode.BadRequest, "topics/t/records", """{"value":{"order_id":[]},"valueSubject":"orders"}""");

        JsonElement[] payloads = [.. (await kafka.Http.PageAsync("from=oldest")).Rows().Select(row => row.GetProperty("value"))];
        Assert.Equal(["hex", "hex", format, format], payloads.Select(payload => payload.Text("format")));
        Assert.Contains("not in the registry", payloads[0].Text("problem"));
        Assert.Contains("do not fit schema 1", payloads[1].Text("problem"));
        Assert.Equal([value], (await kafka.Http.PageAsync("q=order_id>9007199254740992 note%3Dlate")).Values());
        Assert.Equal(value, await kafka.Http.GetStringAsync("topics/t/records/0/2/value?decoded=true"));
        Assert.Contains($"\"valueDecoded\":{value}", await kafka.Http.GetStringAsync("topics/t/records?format=ndjson"));
    }
}
