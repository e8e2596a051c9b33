using System.Text.Json.Nodes;
using Compat.Load.Librdkafka;
using Confluent.Kafka;

namespace Compat.Clients;

/// <summary>A share consumer that accepts every record, and the thread that polls it.</summary>
internal sealed class ShareLoop
{
    private const int PollTimeoutMs = 200;

    private readonly NativeShareConsumer _consumer;
    private readonly string _topic;
    private readonly Thread _thread;
    private volatile bool _closing;

    public ShareLoop(string bootstrap, JsonObject args)
    {
        ConsumerConfig config = new(Security.Settings) { BootstrapServers = bootstrap, GroupId = Protocol.String(args, "group") };
        Tuning.ApplyToClient(config);
        _topic = args["topics"]!.AsArray().Single()!.GetValue<string>();
        _consumer = new NativeShareConsumer(config, _topic);
        _thread = new Thread(Run) { IsBackground = true };
        _thread.Start();
    }

    public void Close()
    {
        _closing = true;
        _thread.Join();
        _consumer.Dispose();
    }

    private void Run()
    {
        while (!_closing)
        {
            if (_consumer.Poll(PollTimeoutMs, Announce) is { } trouble)
            {
                Protocol.Trouble(trouble);
            }
        }
    }

    private void Announce(in NativeSharedRecord record) => Protocol.Write(new JsonObject
    {
        ["event"] = "record",
        ["t"] = _topic,
        ["p"] = record.Partition,
        ["o"] = record.Offset,
        ["ts"] = -1,
        ["v"] = Convert.ToBase64String(record.Value),
    });
}
