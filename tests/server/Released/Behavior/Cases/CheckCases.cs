using System.Text.Json.Nodes;
using Compat.Tools.Tests;

namespace Compat.Server.Tests.Released.Behavior.Cases;

/// <summary>The exit code and report of <c>compat check</c> for correct applications.</summary>
internal static class CheckCases
{
    private const string Python = "/usr/bin/python3";
    private const int NotJudged = 2;

    // At its first input, it looks for an optional topic and warms up.
    private const string Application = """
        import os, signal, sys, time
        from confluent_kafka import Consumer, Producer
        broker = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
        consumer = Consumer({**broker, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
        producer = Producer({**broker, "enable.idempotence": True})
        signals = []
        signal.signal(signal.SIGTERM, lambda number, frame: signals.append(number))
        consumer.subscribe(["orders"])
        warm_up = int(sys.argv[1])
        while not signals:
            orders = [order for order in consumer.consume(50, 0.2) if not order.error()]
            if not orders:
                continue
            if warm_up:
                consumer.list_topics("overrides")
                time.sleep(warm_up)
                warm_up = 0
            for order in orders:
                producer.produce("invoices", order.value(), order.key())
            producer.flush()
            consumer.commit(asynchronous=False)
        consumer.close()
        """;

    public static IEnumerable<BehaviorCase> All() =>
    [
        new("check of a correct application", program => CheckAsync(program, warmUpSeconds: 0)),
        new("check of a slow application that looks for a missing topic", program => CheckAsync(program, warmUpSeconds: 12)),
        new("check --strict of a correct application", program => CheckAsync(program, warmUpSeconds: 0, "--strict")),
    ];

    public static async Task RequireClientAsync()
    {
        Programs.Require(Python);
        if (await ChildProcess.RunAsync(Python, ["-c", "import confluent_kafka"]) is not { ExitCode: 0 })
        {
            Programs.Missing("confluent-kafka", $"{Python} cannot import it");
        }
    }

    private static async Task<Observation> CheckAsync(ObservedProgram program, int warmUpSeconds, params string[] options)
    {
        string input = program.NewFile("orders.jsonl", """{"key":"a","value":{"id":"{id}","item":"lamp"}}""");
        string report = program.NewPath("report.json");
        ToolResult result = await program.RunProcessAsync([
            "check", "--input", input, "--output", "invoices", "--scenario", "no-faults", "--json", report, .. options,
            "--", Python, program.NewFile("app.py", Application), $"{warmUpSeconds}"]);
        if (result.ExitCode == NotJudged)
        {
            return Observation.Refusal($"exit {NotJudged}", result.Out + result.Error);
        }

        // A slow run's report has members that depend on timing.
        string members = warmUpSeconds == 0 && File.Exists(report) ? Observation.MembersOf(JsonNode.Parse(await File.ReadAllTextAsync(report))) : "";
        return new($"exit {result.ExitCode}", members, result.Out + result.Error);
    }
}
