using Compat.Client.Admin;
using Compat.Clients.Tests.Drivers;
using Compat.Cluster.Tests.Histories.Transactions;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>Workloads of an idempotent producer. Each acknowledged record must be stored once and in order.</summary>
internal static class ProducerWorkloads
{
    private const int BusyPartition = 0;
    private const int QuietPartition = 1;

    // Batches of one record make a client pipeline its requests.
    private static readonly ProduceSettings Sequential = new(Idempotent: true, BatchRecords: 1);
    private static readonly ProduceSettings Concurrent = Sequential with { RecordsPerSend = 2 };

    public static Workload Producing { get; } = new("producing", Role.Producer, run => ProduceAsync(run, Sequential));

    public static Workload ConcurrentSends { get; } = new("concurrent-sends", Role.Producer, run => ProduceAsync(run, Concurrent));

    /// <summary>The producer writes to two partitions of one leader, of which one has forgotten it.</summary>
    public static Workload ForgottenProducer { get; } = new("forgotten-producer", Role.Producer, ProduceAfterExpiryAsync) { NeedsUnstableCluster = true };

    private static async Task ProduceAsync(CellRun run, ProduceSettings settings)
    {
        foreach (Stage stage in new[] { Stage.Start, Stage.Running, Stage.End })
        {
            run.Injector.Enter(stage);
            await SendAsync(run, CellRecords.Round, settings);
            await run.CompleteFaultAsync();
        }
    }

    private static async Task ProduceAfterExpiryAsync(CellRun run)
    {
        int[] both = [BusyPartition, QuietPartition];
        await SendAsync(run, both, Sequential);
        await CellRun.UntilAsync(
            async () =>
            {
                await SendAsync(run, [BusyPartition], Sequential);
                var described = await run.Cluster.Admin.DescribeProducersAsync([new(run.Name, QuietPartition)]);
                return described.Values.Single().OrThrow().ActiveProducers.Count == 0;
            },
            "the quiet partition forgets the producer");

        run.Injector.Enter(Stage.Running);
        await SendAsync(run, [.. both, .. both, .. both, .. both, .. both], Concurrent);
        await run.CompleteFaultAsync();
        await SendAsync(run, both, Sequential);
    }

    private static Task SendAsync(CellRun run, int[] partitions, ProduceSettings settings) =>
        run.RepeatAfterFailureAsync(() => SendOnceAsync(run, partitions, settings), "a send");

    private static async Task SendOnceAsync(CellRun run, int[] partitions, ProduceSettings settings)
    {
        List<(ObservedTransaction Write, int Partition, string Value)> sent = [];
        foreach (int partition in partitions)
        {
            ObservedTransaction write = run.Records.Begin();
            sent.Add((write, partition, run.Records.Add(write, partition)));
            write.Committing();
        }

        IReadOnlyList<Delivery> deliveries =
            await run.Subject.ProduceAsync(run.Name, sent.Select(record => new OutgoingRecord(Reference.Utf8(record.Value), Partition: record.Partition)), settings);
        Assert.Equal(sent.Count, deliveries.Count);
        foreach (var (record, delivery) in sent.Zip(deliveries).Where(pair => pair.Second.Succeeded))
        {
            record.Write.Committed();
            if (delivery.Offset is >= 0 and long offset)
            {
                run.Records.NoteOffset(record.Partition, offset, record.Value);
            }
        }

        if (deliveries.FirstOrDefault(delivery => !delivery.Succeeded) is { } failed)
        {
            throw new ClientException(run.Subject.Kind, "produce", failed.Code, failed.Failure!);
        }
    }
}
