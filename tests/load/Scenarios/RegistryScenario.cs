using System.Buffers;
using System.Buffers.Text;
using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Compat.Load.Measure;
using Compat.Load.Model;
using Compat.Load.Protocol;

namespace Compat.Load.Scenarios;

/// <summary>
/// Registers different schemas, each under a subject of its own, looks them up in random order, and restarts the broker. One thread keeps --pipeline
/// requests in flight on every connection. Each response is checked, so a fast error does not count.
/// </summary>
internal sealed class RegistryScenario : Scenario
{
    private readonly Step _registered;
    private readonly Step _byId;
    private readonly Step _bySchema;

    public RegistryScenario()
    {
        _registered = AddStep("registrations");
        _byId = AddStep("lookups by id");
        _bySchema = AddStep("lookups by schema");
    }

    private delegate bool Check(int schema, ReadOnlySpan<byte> body);

    public override string Name => "registry";

    public override bool EndsByItself => true;

    public override string Summary =>
        "registry --command \"PROGRAM ARGS\" --bootstrap HOST:PORT --registry URL [--type AVRO|JSON|PROTOBUF] --schemas 100000 --lookups 500000 --connections 32 --pipeline 1: "
        + "registrations and lookups a second, and loading after a restart";

    public override async Task RunAsync(LoadContext context, int copy)
    {
        var url = Uri.TryCreate(context.Options.Text("registry", ""), UriKind.Absolute, out var given) && given.Scheme == "http"
            ? given
            : throw new ArgumentException("--registry wants the URL of the broker's schema.registry.listeners, such as http://localhost:8081");
        var (schemas, lookups) = (Positive(context, "schemas", 100_000), Positive(context, "lookups", 500_000));
        var (connections, type) = (Positive(context, "connections", 32), context.Options.Text("type", "AVRO").ToUpperInvariant());
        var all = Enumerable.Range(0, schemas).ToArray();
        var random = new Random(1);
        var shuffled = Enumerable.Range(0, lookups).Select(_ => random.Next(schemas)).ToArray();
        var names = Array.ConvertAll(all, schema => Encoding.UTF8.GetBytes(NameOf(schema)));
        var ids = new int[schemas];
        byte[][] byId;
        await using (var broker = StartedBroker.Start(context))
        {
            await UntilAsync(broker, url, HttpConnection.Request(url, "/subjects?limit=1"));
            using var load = new Connections(url, connections, Positive(context, "pipeline", 1));
            Measure(_registered, broker, load, Posts("/versions"), all, (schema, body) => (ids[schema] = IdOf(body)) > 0);
            byId = Array.ConvertAll(ids, id => HttpConnection.Request(url, $"/schemas/ids/{id}"));
            Measure(_byId, broker, load, byId, shuffled, (schema, body) => body.IndexOf(names[schema]) >= 0);
            Measure(_bySchema, broker, load, Posts(""), shuffled, (schema, body) => IdOf(body) == ids[schema]);
            Figures["MB before the restart"] = broker.Usage.ResidentBytes / 1048576.0;
        }

        if (_registered.Failures == 0)
        {
            await using var again = StartedBroker.Start(context);
            await UntilAsync(again, url, byId[^1]);
            Figures["seconds from the restart to the last schema"] = Stopwatch.GetElapsedTime(again.StartedTimestamp).TotalSeconds;
            Figures["MB after the restart"] = again.Usage.ResidentBytes / 1048576.0;
        }

        byte[][] Posts(string suffix) => Array.ConvertAll(all, schema => HttpConnection.Request(
            url, $"/subjects/{context.RunName}-{schema}{suffix}", new JsonObject { ["schemaType"] = type, ["schema"] = SchemaOf(type, NameOf(schema)) }.ToJsonString()));
    }

    private static int Positive(LoadContext context, string name, int fallback) =>
        context.Options.Number(name, fallback) is > 0 and var number ? number : throw new ArgumentException($"--{name} wants a number above 0");

    private static string NameOf(int schema) => $"Order{schema}Placed";

    private static string SchemaOf(string type, string name) => type switch
    {
        "AVRO" => $$"""
            {"type":"record","name":"{{name}}","namespace":"shop","fields":[{"name":"id","type":"long"},{"name":"customer","type":"string"},
            {"name":"price","type":"double"},{"name":"items","type":{"type":"array","items":"string"} },{"name":"note","type":["null","string"],"default":null}]}
            """,
        "JSON" => $$"""
            {"title":"{{name}}","type":"object","required":["id"],"properties":{"id":{"type":"integer"},"customer":{"type":"string"},
            "price":{"type":"number"},"items":{"type":"array","items":{"type":"string"} },"note":{"type":"string"} } }
            """,
        "PROTOBUF" => $$"""syntax = "proto3"; package shop; message {{name}} { int64 id = 1; string customer = 2; double price = 3; repeated string items = 4; string note = 5; }""",
        _ => throw new ArgumentException("--type wants AVRO, JSON or PROTOBUF"),
    };

    // Quotes within the schema's text are escaped, so only the member matches.
    private static int IdOf(ReadOnlySpan<byte> body) => body.IndexOf("\"id\":"u8) is >= 0 and var start && Utf8Parser.TryParse(body[(start + 5)..], out int id, out _) ? id : 0;

    private static Task UntilAsync(StartedBroker broker, Uri url, byte[] request) => broker.UntilAsync(_ =>
    {
        using var connection = new HttpConnection(url);
        connection.Send(request);
        return connection.Receive(out var _) ? Task.FromResult(true) : throw new IOException("the registry is not ready");
    });

    private void Measure(Step step, StartedBroker broker, Connections load, byte[][] requests, int[] order, Check isRight)
    {
        var (started, cpuBefore) = (Stopwatch.GetTimestamp(), broker.Usage.CpuSeconds);
        var (connections, depth) = (load.All, load.Depth);
        var groups = order.Chunk(depth).ToArray();
        var sending = new ArrayBufferWriter<byte>();
        for (var i = 0; i < groups.Length + connections.Length; i++)
        {
            var connection = connections[i % connections.Length];
            foreach (var schema in i >= connections.Length ? groups[i - connections.Length] : [])
            {
                if (connection.Receive(out var body) && isRight(schema, body))
                {
                    step.Record(connection.SentTimestamp, body.Length);
                }
                else
                {
                    step.Fail(Encoding.UTF8.GetString(body));
                }
            }

            if (i < groups.Length)
            {
                sending.ResetWrittenCount();
                Array.ForEach(groups[i], schema => sending.Write(requests[schema]));
                connection.Send(sending.WrittenSpan);
            }
        }

        step.Duration = Stopwatch.GetElapsedTime(started);
        Figures[$"{step.Name}, µs of broker CPU each"] = (broker.Usage.CpuSeconds - cpuBefore) * 1e6 / order.Length;
    }

    private sealed class Connections(Uri url, int count, int depth) : IDisposable
    {
        public int Depth => depth;

        public HttpConnection[] All { get; } = [.. Enumerable.Range(0, count).Select(_ => new HttpConnection(url))];

        public void Dispose() => Array.ForEach(All, connection => connection.Dispose());
    }
}
