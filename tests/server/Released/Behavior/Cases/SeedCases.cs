using System.Text.Json.Nodes;

namespace Compat.Server.Tests.Released.Behavior.Cases;

/// <summary>The records that seed folders load into the topic "orders".</summary>
internal static class SeedCases
{
    private static readonly (string, string) Order = ("orders.avsc", SampleTopics.AvroOrder);
    private static readonly (string, string) SixPartitions = ("topics.yaml", "topics: {orders: {partitions: 6}}");

    private static readonly (string, string) Price = ("orders.avsc", """
        {"type":"record","name":"Offer","fields":[{"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":10,"scale":2}}]}
        """);

    private static readonly (string, string) Time = ("orders.avsc", """
        {"type":"record","name":"Visit","fields":[{"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}}]}
        """);

    public static IEnumerable<BehaviorCase> All() =>
    [
        Seed("keys", SixPartitions, Lines("""{"key":"a","value":"1"}""", """{"key":"b","value":null}""", """{"key":7,"value":{"n":1.50}}""")),
        Seed("events without keys", SixPartitions, Lines("""{"id":1}""", """{"id":2}""")),
        Seed("kcat export", Lines("""{"topic":"orders","partition":1,"offset":4,"key":"a","payload":"x","headers":["h","1"]}""")),
        Seed("events with Key and Value", Lines("""{"Key":"color","Value":"red"}""")),
        Seed("state and value", Lines("""{"state":"on","value":"1"}""")),
        Seed("JSON array", ("orders.json", """[{"id": 1}, {"id": 2}]""")),
        Seed("JSON list of topics", ("topics.json", """[{"name":"a","partitions":2}]"""), Lines("""{"id":1}""")),
        Seed("CSV", ("orders.csv", "\uFEFFid;customer.name;note\r\n1;\"Zoë; Lee\";\r\n")),
        Seed("Avro events", Order, Lines("""{"id":1,"item":"lamp"}""", """{"id":2}""")),
        Seed("Avro records", Order, Lines("""{"key":"a","value":{"id":1,"item":"lamp"}}""")),
        Seed("Avro CSV with an empty cell", Order, ("orders.csv", "id,item\n1,\n")),
        Seed("Avro CSV with a grouped number", Order, ("orders.csv", "id;item\n2.000;lamp\n")),
        Seed("timestamps", Time, Lines("""{"at":"2026-05-01T12:00:00Z"}""", """{"at":46053}""")),
        Seed("decimal number", Price, Lines("""{"price":19.99}""")),
        Seed("quoted decimal", Price, Lines("""{"price":"1234.50"}""")),
        Seed("printable decimal bytes in the first row", Price, Lines("""{"price":"u0"}""", """{"price":"\u0007\u00cf"}""")),
        Seed("printable decimal bytes in the last row", Price, Lines("""{"price":"\u0007\u00cf"}""", """{"price":"u0"}""")),
        Seed("printable decimal bytes in every row", Price, Lines("""{"price":"u0"}""")),
    ];

    private static (string, string) Lines(params string[] lines) => ("orders.jsonl", string.Join('\n', lines));

    private static BehaviorCase Seed(string name, params (string, string)[] files) => new($"seed {name}", async program =>
    {
        (int status, JsonNode body) = await program.CallAsync(HttpMethod.Post, "/clusters", new { from = new[] { program.NewFolder(files) } });
        if (status != 200)
        {
            return Observation.Refusal($"status {status}", (string)body["message"]!);
        }

        await using var cluster = new ObservedCluster(program, body);
        return new Observation(string.Join(' ', ["loaded", .. await cluster.RecordsAsync("orders")]));
    });
}
