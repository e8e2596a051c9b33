using Compat.Testing;
using Confluent.Kafka;

namespace Compat.Operations.Tests.Laws;

/// <summary>Composes tests from sends, commits, waits and absences, and runs each against a correct and a faulty application.</summary>
[Trait("Needs", "Time")]
public sealed class FindingLawTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(20);

    /// <summary>Why the correct application must not answer an order. The faulty one does.</summary>
    private enum Reason
    {
        Invalid,
        HasInvoice,
        IsCommitted,
        IsDeleted,
    }

    [Fact]
    public Task Law_12_A_test_that_finds_a_fault_passes_without_it() => Law.CheckAsync(async (bench, table, dice) =>
    {
        Reason reason = dice.Pick(Enum.GetValues<Reason>());
        bool waitsForGroup = dice.OneIn(2);
        bool sendsAudit = dice.OneIn(3);
        await using Bench other = await Bench.StartAsync();

        string? faulty = await RunAsync(other, isFaulty: true);
        string? correct = await RunAsync(bench, isFaulty: false);

        Law.Demand(faulty?.Contains("has come to", StringComparison.Ordinal) == true, "the fault is not found", faulty);
        Law.Demand(correct is null, $"a sound test fails ({(sendsAudit ? "unread last send" : reason)})", correct);

        async Task<string?> RunAsync(Bench used, bool isFaulty)
        {
            TestKafka kafka = used.Kafka;
            foreach (string name in (string[])["orders", "invoices", "audit", "mails"])
            {
                await used.CreateTopicAsync(name: name);
            }

            foreach (object?[] row in table.Rows)
            {
                await kafka.Topic("orders").ProduceAsync(Table.KeyOf(row), "order");
            }

            await ArrangeAsync(used, reason, sendsAudit);
            await RunApplicationAsync(used, reason, isFaulty);
            try
            {
                await (waitsForGroup ? kafka.Group("billing").ShouldCatchUpAsync("orders") : Task.CompletedTask);
                await kafka.Topic("mails").ShouldNotReceiveAsync(Moment);
                return null;
            }
            catch (KafkaAssertionException e)
            {
                return e.Message;
            }
        }
    });

    private static async Task ArrangeAsync(Bench bench, Reason reason, bool sendsAudit)
    {
        string server = $"--bootstrap-server={bench.Kafka.BootstrapServers}";
        await (reason switch
        {
            Reason.HasInvoice => bench.Kafka.Topic("invoices").ProduceAsync("all", "invoice"),
            Reason.IsCommitted => Tools.Tests.ToolCall.RunAsync("consumer-groups", server, "--reset-offsets", "--group=billing", "--topic=orders", "--to-latest", "--execute"),
            Reason.IsDeleted => DeleteOrdersAsync(bench.Kafka),
            _ => Task.CompletedTask,
        });
        if (sendsAudit && reason is Reason.Invalid or Reason.HasInvoice)
        {
            await bench.Kafka.Topic("audit").ProduceAsync(null, "arranged");
        }
    }

    private static async Task DeleteOrdersAsync(TestKafka kafka)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = kafka.BootstrapServers }).Build();
        await admin.DeleteRecordsAsync([new TopicPartitionOffset("orders", 0, Offset.End)]);
    }

    /// <summary>Reads the orders from the group's position, and commits. The faulty application also sends a mail.</summary>
    private static async Task RunApplicationAsync(Bench bench, Reason reason, bool isFaulty)
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = bench.Kafka.BootstrapServers,
            GroupId = "billing",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            EnablePartitionEof = true,
            FetchWaitMaxMs = 5,
            RetryBackoffMs = 1,
        };
        using IConsumer<byte[], byte[]> consumer = new ConsumerBuilder<byte[], byte[]>(config).SetLogHandler((_, _) => { }).Build();
        consumer.Assign(new TopicPartitionOffset("orders", 0, reason == Reason.IsCommitted ? Offset.Stored : Offset.Beginning));
        ConsumeResult<byte[], byte[]> result;
        do
        {
            result = consumer.Consume(Eventually.Patience);
        }
        while (!result.IsPartitionEOF);

        consumer.Commit([result.TopicPartitionOffset]);
        await bench.FillAsync("mails", isFaulty ? [Stored.Of(null, "mail")] : []);
    }
}
