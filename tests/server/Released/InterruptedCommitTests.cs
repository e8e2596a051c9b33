using System.Formats.Tar;
using System.IO.Compression;
using System.Net.Sockets;
using System.Text;
using Compat.Brokers.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Seeding.Saving;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Server.Tests.Released;

/// <summary>
/// Directories that releases 0.10.0 and 0.11.0 left in the middle of a commit. The producer "tx" wrote "debit" to topic a, and with 0.11.0
/// also "credit" to topic b. Then the flushes of some logs were held back, and an ext4 file system was shut down as by a power failure.
/// </summary>
public sealed class InterruptedCommitTests : IDisposable
{
    private const string Id = "tx";
    private const string Release10 = "b3a03454";
    private const string Release11 = "1032d863";

    private readonly TemporaryDirectory _directory = new();

    /// <summary>The release, the directory, and the committed values of both topics.</summary>
    public static TheoryData<string, string, string> Directories => new()
    {
        // Topic a has the marker, and the decision is lost.
        { Release10, "only-marker", "debit" },
        { Release11, "only-marker", "debit credit" },

        // The same, after the records and the marker of topic a were deleted.
        { Release11, "deleted-marker", "credit" },

        // Topic a lacks the marker.
        { Release10, "only-decision", "debit" },
        { Release11, "only-decision", "debit credit" },

        // The completion is lost, and topic a has a record of the next transaction.
        { Release11, "next-transaction", "debit credit" },

        // The same, after topic a was deleted and created again.
        { Release11, "new-topic", "credit" },
    };

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(Directories))]
    public async Task A_start_commits_exactly_the_interrupted_transaction(string release, string name, string committed)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { DataDirectory = Extract(release, name) });

        await UntilResolvedAsync(kafka);

        Assert.Equal(committed, await ReadAsync(kafka));
    }

    [Theory]
    [MemberData(nameof(Directories))]
    public async Task A_saved_state_has_what_a_start_would_commit(string release, string name, string committed)
    {
        IStorage storage = HostMachine.CreateStorage();
        BrokerConfig config = BrokerFixture.Options(storage, new LevelLoggers(), $"log.dirs={Extract(release, name)}").Config;
        string state = Path.Combine(_directory.Path, "state.tar");
        using (StoppedCluster stopped = StoppedCluster.TryFind(storage, [config])!)
        using (FrozenCluster frozen = stopped.Freeze())
        using (FileStream output = File.Create(state))
        {
            var options = new SaveOptions(CompressionType.None, WithPasswords: false, AllowsIncomplete: false);
            DataDirectory.Save(frozen, output, options, TimeProvider.System, TestContext.Current.CancellationToken);
        }

        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { From = [state] });

        Assert.Equal(committed, await ReadAsync(kafka));
    }

    // With the present protocol, a torn end and a transaction that its coordinator lacks would show a damaged marker.
    [Fact]
    public async Task A_torn_end_after_an_unacknowledged_write_refuses_no_records()
    {
        string directory = Extract(Release11, "next-transaction");
        File.AppendAllBytes(Path.Combine(directory, "a-0", "00000000000000000000.log"), [.. Enumerable.Repeat((byte)1, 100)]);
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { DataDirectory = directory });

        await UntilResolvedAsync(kafka);

        Assert.False(File.Exists(Path.Combine(directory, "a-0", "unknown-results")));
        Assert.Equal("debit credit", await ReadAsync(kafka));
    }

    // Release 0.11.0 had confirmed that topic b was added.
    [Theory]
    [InlineData(false, ErrorCode.None)]
    [InlineData(true, ErrorCode.UnknownProducerId)]
    public async Task A_surviving_producer_commits_unless_its_lost_partition_has_refused_a_write(bool writes, ErrorCode expected)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { DataDirectory = Extract(Release11, "lost-partition") });
        using SocketClient client = Connect(kafka);
        await UntilStateAsync(client, "Ongoing");
        long producerId = (await DescribeAsync(client)).ProducerId;
        if (writes)
        {
            using var builder = new RecordBatchBuilder { ProducerId = producerId, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
            builder.Append(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(), null, "credit"u8.ToArray());
            ProduceResponse refused = await client.AskAsync<ProduceRequest, ProduceResponse>(
                new() { TransactionalId = Id, Acks = -1, TopicData = [new() { Name = "b", PartitionData = [new() { Records = builder.Build() }] }] }, 7);
            Assert.Equal(ErrorCode.InvalidTxnState, refused.Responses[0].PartitionResponses[0].ErrorCode);
        }

        EndTxnResponse ended = await client.AskAsync<EndTxnRequest, EndTxnResponse>(new() { TransactionalId = Id, ProducerId = producerId, Committed = true }, 3);

        Assert.Equal(expected, ended.ErrorCode);
    }

    private static SocketClient Connect(TestKafka kafka)
    {
        var address = new Uri($"tcp://{kafka.BootstrapServers}");
        return new SocketClient(new TcpClient(address.Host, address.Port));
    }

    private static async Task<DescribeTransactionsResponse.TransactionStateData> DescribeAsync(SocketClient client) =>
        (await client.AskAsync<DescribeTransactionsRequest, DescribeTransactionsResponse>(new() { TransactionalIds = [Id] }, 0)).TransactionStates[0];

    private static Task UntilStateAsync(SocketClient client, string state) => Eventually.True(async () => (await DescribeAsync(client)).TransactionState == state);

    private static async Task UntilResolvedAsync(TestKafka kafka)
    {
        using SocketClient client = Connect(kafka);
        await UntilStateAsync(client, "CompleteCommit");
        await Eventually.True(async () =>
        {
            DescribeProducersResponse described = await client.AskAsync<DescribeProducersRequest, DescribeProducersResponse>(
                new() { Topics = [new() { Name = "a", PartitionIndexes = [0] }] }, 0);
            return described.Topics[0].Partitions[0].ActiveProducers.TrueForAll(producer => producer.CurrentTxnStartOffset < 0);
        });
    }

    private static async Task<string> ReadAsync(TestKafka kafka)
    {
        KafkaRecord[] records = [.. await kafka.Topic("a").ReadAsync(), .. await kafka.Topic("b").ReadAsync()];
        return string.Join(' ', records.Select(record => Encoding.UTF8.GetString(record.ValueBytes!.Value.Span)));
    }

    private string Extract(string release, string name)
    {
        using var archive = new GZipStream(File.OpenRead(Path.Combine(Paths.SourceFolder(), $"{release}-commits.tar.gz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, _directory.Path, overwriteFiles: false);
        return Path.Combine(_directory.Path, name);
    }
}
