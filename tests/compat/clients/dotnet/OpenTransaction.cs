using System.Text.Json.Nodes;
using Confluent.Kafka;

namespace Compat.Clients;

/// <summary>A transaction. It has a new producer, which fences the previous one, unless the previous transaction kept its producer.</summary>
internal sealed class OpenTransaction
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly string _bootstrap;
    private readonly IProducer<Null, string> _producer;
    private readonly bool _keepsProducer;

    private OpenTransaction(string bootstrap, IProducer<Null, string> producer, bool keepsProducer)
    {
        _bootstrap = bootstrap;
        _producer = producer;
        _keepsProducer = keepsProducer;
    }

    public static async Task<OpenTransaction> BeginAsync(string bootstrap, JsonObject args, OpenTransaction? previous)
    {
        IProducer<Null, string> producer = previous is { _keepsProducer: true } ? previous._producer : CreateProducer(bootstrap, args);
        producer.BeginTransaction();
        await Task.WhenAll(args["values"]!.AsArray().Select((value, index) =>
        {
            TopicPartition target = new(Protocol.String(args, "topic"), args["partitions"]?[index]?.GetValue<int>() ?? Partition.Any.Value);
            return producer.ProduceAsync(target, new Message<Null, string> { Value = value!.GetValue<string>() });
        }));
        return new OpenTransaction(bootstrap, producer, args["keepsProducer"]?.GetValue<bool>() ?? false);
    }

    public void End(JsonObject args)
    {
        using (_keepsProducer ? null : _producer)
        {
            if (Protocol.String(args, "group") is { Length: > 0 } group)
            {
                using IConsumer<Ignore, Ignore> member = new ConsumerBuilder<Ignore, Ignore>(new ConsumerConfig { BootstrapServers = _bootstrap, GroupId = group }).Build();
                TopicPartitionOffset offset = new(Protocol.String(args, "topic"), 0, Protocol.Int(args, "offset", 0));
                _producer.SendOffsetsToTransaction([offset], member.ConsumerGroupMetadata, Patience);
            }

            if (args["commits"]!.GetValue<bool>())
            {
                _producer.CommitTransaction(Patience);
            }
            else
            {
                _producer.AbortTransaction(Patience);
            }
        }
    }

    private static IProducer<Null, string> CreateProducer(string bootstrap, JsonObject args)
    {
        ProducerConfig config = new()
        {
            BootstrapServers = bootstrap,
            TransactionalId = Protocol.String(args, "transactionalId"),
            TransactionTimeoutMs = Protocol.Int(args, "timeoutMs", 60_000),
        };
        Tuning.ApplyToTransactions(config);
        IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        producer.InitTransactions(Patience);
        return producer;
    }
}
