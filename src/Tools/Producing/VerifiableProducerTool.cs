using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Compat.Client.Producing;
using Compat.Schemas.Values;
using Compat.Tools.Framework;

namespace Compat.Tools.Producing;

/// <summary>kafka-verifiable-producer.</summary>
internal sealed class VerifiableProducerTool(ToolRun run, RecordSender sender)
{
    private readonly long _start = run.Time.GetTimestamp();
    private long _sent;
    private long _acked;

    public static Command Declare() => new(Dialect.Argparse, "Sends increasing numbers, and prints the outcome of each as a line of JSON.", RunAsync)
    {
        Name = "verifiable-producer",
        FinishesAfterInterrupt = true,
        OnFailure = ToolException.ReportUncaught,
        Options =
        [
            Option.Value("topic", "TOPIC", "the topic to write").Required(),
            Connection.BootstrapServer().InGroup("connection", required: true),
            Option.Value("max-messages", "N", "the number of records, or -1 to send until Ctrl+C").Integer().Default("-1"),
            Option.Value("throughput", "N", "the most records per second, or -1 for no limit").Integer().Default("-1"),
            Option.Value("acks", "ACKS", "0, 1, or -1 for all in-sync replicas").Integer().Choices("0", "1", "-1").Default("-1"),
            Option.Value("message-create-time", "MS", "the timestamp of the first record, or -1 for the current time").Long().Default("-1"),
            Option.Value("value-prefix", "N", "send N.0, N.1 and so on").Integer(),
            Option.Value("repeating-keys", "N", "send the keys from 0 to N-1 in turn").Integer(),
            Connection.CommandConfig(),
            ProducerPerfTool.OldConfig(),
            Connection.BrokerList(),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        if (run.Arguments.Int("repeating-keys") <= 0)
        {
            throw new UsageException("--repeating-keys should be greater than zero.");
        }

        Dictionary<string, string> properties = run.ClientProperties();
        properties.TryAdd("acks", run.Arguments.Text("acks")!);
        properties.TryAdd("client.id", "producer-1");

        // Printing is slower than sending. A small buffer keeps the backlog short enough to print it after Ctrl+C.
        properties.TryAdd("buffer.memory", "262144");
        return await new VerifiableProducerTool(run, await RecordSender.CreateAsync(run, properties, run.Arguments.Text("topic")!)).RunAsync();
    }

    private static string Quote(string? text) => text is null ? "null" : $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    private async Task<int> RunAsync()
    {
        int throughput = run.Arguments.Int("throughput")!.Value;
        Print("startup_complete");
        try
        {
            await SendAsync(new Throttle(throughput, run.Time));
        }
        finally
        {
            await sender.DisposeAsync();
            Print("shutdown_complete");
            double average = _acked / run.Time.GetElapsedTime(_start).TotalSeconds;
            Print("tool_data", $",\"sent\":{_sent},\"acked\":{_acked},\"target_throughput\":{throughput},\"avg_throughput\":{JavaNumber.Print(_acked == 0 ? 0 : average)}");
        }

        return _acked == _sent ? 0 : run.LenientExitCode;
    }

    private async Task SendAsync(Throttle throttle)
    {
        ParsedArguments arguments = run.Arguments;
        (int? count, int? prefix, int? keys) = (arguments.Int("max-messages"), arguments.Int("value-prefix"), arguments.Int("repeating-keys"));
        long? createTime = arguments.Long("message-create-time") is >= 0 and var given ? given : null;
        for (; (count < 0 || _sent < count) && !run.Out.IsClosed; _sent++)
        {
            await throttle.WaitAsync(_sent, run.Interrupted);
            (string? key, string value) = (keys is null ? null : $"{_sent % keys}", prefix is null ? $"{_sent}" : $"{prefix}.{_sent}");
            var record = new ProducerRecord(sender.Topic, ProducerRecord.BytesOf(key is null ? null : Encoding.UTF8.GetBytes(key)), Encoding.UTF8.GetBytes(value))
            {
                Timestamp = createTime + (_sent == 0 ? 0 : (long)run.Time.GetElapsedTime(_start).TotalMilliseconds),
            };
            await sender.SendAsync(record, delivery => Report(delivery, $",\"key\":{Quote(key)},\"value\":{Quote(value)}"));
        }
    }

    private void Report(Delivery delivery, string keyAndValue)
    {
        string topic = $",\"topic\":{Quote(sender.Topic)}";
        if (delivery.Error is null)
        {
            _acked++;
            Print("producer_send_success", $"{keyAndValue},\"partition\":{delivery.Partition.Partition},\"offset\":{delivery.Offset}{topic}");
        }
        else
        {
            ToolException error = sender.Describe(delivery.Error);
            Print("producer_send_error", $"{topic}{keyAndValue},\"exception\":\"class {error.JavaClass}\",\"message\":{Quote(error.Message)}");
        }
    }

    private void Print(string name, string members = "") => run.Out.WriteLine($"{{\"timestamp\":{run.Time.GetUtcNow().ToUnixTimeMilliseconds()},\"name\":\"{name}\"{members}}}");
}
