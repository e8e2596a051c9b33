using System.Diagnostics;
using Confluent.Kafka;

namespace Compat.Load.Application;

/// <summary>Copies the topic NAME to NAME-out in the group NAME, with one known fault, until its process is killed.</summary>
internal static class PlantedWorker
{
    public static void Run(string servers, string name, string behaviour)
    {
        bool aborts = behaviour == "aborts";
        var reading = new ConsumerConfig { BootstrapServers = servers, GroupId = name, AutoOffsetReset = AutoOffsetReset.Earliest, EnableAutoOffsetStore = false };

        // Without batches, the fast worker would limit the rate. The others must add no latency of their own.
        int lingerMs = behaviour == "fast" ? 5 : 0;
        var writing = new ProducerConfig { BootstrapServers = servers, LingerMs = lingerMs, TransactionalId = aborts ? name : null };
        using IConsumer<byte[], byte[]> consumer = new ConsumerBuilder<byte[], byte[]>(reading)
            .SetPartitionsAssignedHandler((_, _) => Console.WriteLine("ready"))
            .Build();
        using IProducer<byte[], byte[]> producer = new ProducerBuilder<byte[], byte[]>(writing).Build();
        if (aborts)
        {
            producer.InitTransactions(TimeSpan.FromMinutes(1));
        }

        consumer.Subscribe(name);
        var clock = new Stopwatch();
        for (long count = 1; ; count++)
        {
            ConsumeResult<byte[], byte[]> input = consumer.Consume();
            clock.Start();
            if (behaviour == "stuck" && input.Partition.Value == 1)
            {
                continue;
            }

            if (DelayMs(behaviour, count) is > 0 and var delayMs)
            {
                Thread.Sleep(delayMs);
            }

            if (aborts)
            {
                producer.BeginTransaction();
                producer.Produce($"{name}-out", input.Message);
                producer.Flush();
                producer.AbortTransaction();
            }
            else if (behaviour != "silent" && !(behaviour == "drops" && count % 100 == 0))
            {
                producer.Produce($"{name}-out", input.Message);
            }

            consumer.StoreOffset(input);
            if (count % 500 == 0)
            {
                Console.WriteLine($"the worker counts {count / clock.Elapsed.TotalSeconds:0.0} records/s");
            }
        }
    }

    private static int DelayMs(string behaviour, long count) => behaviour switch
    {
        "10ms" => 10,
        "50ms" => 50,
        "pauses" when count == 200 => 2000,
        _ => 0,
    };
}
