using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Testing;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using static Compat.Tools.Tests.GroupSetup;

namespace Compat.Tools.Tests;

public sealed class TransactionsToolTests(SharedKafka shared) : IAsyncDisposable
{
    private readonly GroupSetup _setup = new(shared.Kafka);

    [Theory]
    [InlineData("abort --topic TOPIC --partition 0 --start-offset 0")]
    [InlineData("forceTerminateTransaction --transactionalId ID")]
    public async Task An_open_transaction_is_described_and_ended(string command)
    {
        string topic = await shared.CreateTopicAsync(), id = Names.Unique("tx");
        await using var producer = new Producer(_setup.Client, ProducerOptions.From(new ClientSettings(new Dictionary<string, string> { ["transactional.id"] = id })));
        await producer.InitializeAsync();
        await producer.ProduceAsync(new ProducerRecord(topic, null, new byte[1]) { Timestamp = 1_000 });

        Assert.Matches($"^TransactionalId\tCoordinator\tProducerId *\tTransactionState\t\n{id} *\t1 {{10}}\t\\d+ *\tOngoing {{9}}\t\n$", await Run($"list --transactional-id-pattern {id}"));
        Assert.Matches($@"^1 {id} \d+ 0 Ongoing \d+ \d+ -?\d+ {topic}-0$", Rows(await Run($"describe --transactional-id {id}"))[1]);
        Assert.EndsWith(" 0 -1 0 1000 0", Rows(await Run($"describe-producers --topic {topic} --partition 0 --broker-id 1"))[1]);
        Assert.Single(Rows(await Run($"find-hanging --topic {topic}")));
        Assert.Equal("", await Run(command.Replace("TOPIC", topic).Replace("ID", id)));
        await shared.Kafka.WaitUntilAsync(async () => await _setup.Client.ListOffsetAsync(new(topic, 0), OffsetRequests.Latest, readCommitted: true) == 2);
        Assert.EndsWith(" None", Rows(await Run($"describe-producers --topic {topic} --partition 0"))[1]);
    }

    [Fact]
    public async Task A_transaction_that_its_coordinator_has_forgotten_is_hanging()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Settings = new Dictionary<string, string> { ["transaction.partition.verification.enable"] = "false" } });
        await using var setup = new GroupSetup(kafka);
        await kafka.CreateTopicAsync("ledger");
        await setup.Client.SendAsync(new Destination.Leader(new("ledger", 0)), setup.Client.Request(OrphanedBatch(), maxVersion: 11));

        ToolResult result = await ToolCall.RunAsync("transactions", "--bootstrap-server", kafka.BootstrapServers, "find-hanging", "--broker-id", "1");

        Assert.StartsWith("ledger 0 77 0 -1 0 1000 ", Rows(result.Succeeded())[1]);
    }

    [Theory]
    [InlineData("describe --transactional-id nobody", "Failed to describe transaction state of transactional-id `nobody`: DescribeTransactions request for")]
    [InlineData("list --transactional-id-pattern (", "Failed to list transactions: ListTransactions request sent to broker 1 failed")]
    [InlineData("describe-producers --topic nowhere --partition 0", "Failed to describe producers for partition nowhere-0 on leader: ")]
    [InlineData("find-hanging", "The `find-hanging` command requires either --topic or --broker-id")]
    [InlineData("abort --topic t --partition 0", "The transaction to abort must be identified either with --start-offset")]
    [InlineData("abort --topic t --partition 0 --producer-id 1", "Missing required argument --producer-epoch")]
    public async Task A_failure_exits_with_1(string command, string message)
    {
        ToolResult result = await shared.RunAsync("transactions", command.Split(' '));

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.StartsWith(message, result.Error);
    }

    public ValueTask DisposeAsync() => _setup.DisposeAsync();

    private static ProduceRequest OrphanedBatch()
    {
        using var batch = new RecordBatchBuilder { ProducerId = 77, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
        batch.Append(1_000, key: null, value: new byte[1]);
        return new() { TransactionalId = "lost", Acks = -1, TimeoutMs = 30_000, TopicData = [new() { Name = "ledger", PartitionData = [new() { Records = batch.Build() }] }] };
    }

    private async Task<string> Run(string command) => (await shared.RunAsync("transactions", command.Split(' '))).Succeeded();
}
