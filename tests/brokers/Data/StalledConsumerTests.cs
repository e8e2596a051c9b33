using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Log.Segments;
using Compat.Platform;
using Compat.Platform.Files;
using Compat.Server.Tests.Hosting;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Data;

/// <summary>A consumer stops reading within a response, while its socket refers to the pages of a real segment file.</summary>
public sealed class StalledConsumerTests : IDisposable
{
    private const string Topic = "orders";
    private const short FetchVersion = 11;
    private const int FirstValueBytes = 500;
    private const int UnreadBytes = 8192;

    private readonly TemporaryDirectory _directory = new();
    private readonly TcpClient _consumer = new(AddressFamily.InterNetwork) { ReceiveBufferSize = 64 * 1024 };
    private byte[] _original = [];

    private string Data => Path.Combine(_directory.Path, "data");

    private string[] Settings => [$"log.dirs={Data}", "socket.send.buffer.bytes=65536", "log.cleaner.threads=0"];

    public void Dispose()
    {
        _consumer.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task Retention_changes_no_sent_byte_and_removes_the_pin()
    {
        await using BrokerFixture broker = await StartAsync();
        await StallAsync(broker.EndPoint.Port);

        LogOf(broker).Roll();
        LogOf(broker).DeleteRecordsBefore(-1);
        LogOf(broker).DeleteOldSegments();

        await AssertOriginalAsync(mayClose: false);
        Assert.False(File.Exists(SegmentFile(LogFileNames.PinnedSuffix)));
    }

    [Fact]
    public async Task Compaction_changes_no_sent_byte()
    {
        await using BrokerFixture broker = await StartAsync("log.cleanup.policy=compact");
        await StallAsync(broker.EndPoint.Port);

        LogOf(broker).Roll();
        Assert.True(broker.Broker.Parts.Logs.Cleaner.Clean(LogOf(broker)));

        await AssertOriginalAsync(mayClose: false);
    }

    [Fact]
    public async Task A_deleted_and_recreated_topic_changes_no_sent_byte()
    {
        await using BrokerFixture broker = await StartAsync();
        await StallAsync(broker.EndPoint.Port);
        using SocketClient client = await broker.ConnectClientAsync();

        await client.AskAsync<DeleteTopicsRequest, DeleteTopicsResponse>(new() { TopicNames = [Topic], TimeoutMs = 30_000 }, 4);
        await Eventually.True(() => !File.Exists(SegmentFile(LogFileNames.LogSuffix)));
        broker.Broker.Parts.Logs.PurgeDeleted();
        await FillAsync(client, 'y');

        await AssertOriginalAsync(mayClose: false);
    }

    [Fact]
    [Trait("Needs", "Time")]
    public async Task A_restore_changes_no_sent_byte()
    {
        RequireSendFile();
        string[] settings = [.. Settings, "listeners=PLAINTEXT://127.0.0.1:0", "schema.registry.listeners="];
        string[] overrides = [.. settings.SelectMany(setting => (string[])["--override", setting])];
        using ServerProcess broker = await ServerProcess.StartReadyAsync(overrides);
        await RunAsync("save");
        await StallAsync(broker.Port);

        await RunAsync("restore");
        using SocketClient client = await ConnectAsync(broker.Port);
        await FillAsync(client, 'y');

        await AssertOriginalAsync(mayClose: true);

        async Task RunAsync(string command)
        {
            using ServerProcess tool = ServerProcess.Start([command, Path.Combine(_directory.Path, "state.tar"), .. overrides]);
            Assert.True(await tool.ExitAsync() == 0, string.Join('\n', tool.Output));
        }
    }

    [Fact]
    public async Task The_truncation_after_an_unclean_election_changes_no_sent_byte()
    {
        await using BrokerFixture broker = await StartAsync();
        await StallAsync(broker.EndPoint.Port);

        Diverge(LogOf(broker));

        await AssertOriginalAsync(mayClose: true);
    }

    [Fact]
    public async Task A_truncation_after_a_restart_changes_no_sent_byte()
    {
        await StallAndStopAsync();
        await using BrokerFixture broker = await StartAsync();

        Diverge(LogOf(broker));

        await AssertOriginalAsync(mayClose: true);
    }

    [Fact]
    public async Task The_recovery_of_a_damaged_segment_changes_no_sent_byte()
    {
        // The second batch is damaged before it is sent.
        await StallAndStopAsync(() =>
        {
            using IStorageFile file = new FileSystemStorage().Open(SegmentFile(LogFileNames.LogSuffix), StorageOpenMode.Existing);
            file.Write([0], 2 * FirstValueBytes);
        });
        File.Delete(Path.Combine(Data, ".kafka_cleanshutdown"));

        // Recovery truncates only above the recovery point.
        File.Delete(Path.Combine(Data, "recovery-point-offset-checkpoint"));

        await using BrokerFixture broker = await StartAsync();

        Assert.Equal(1, LogOf(broker).LogEndOffset);
        await AssertOriginalAsync(mayClose: true);
    }

    [Fact]
    public async Task A_segment_that_cannot_be_pinned_is_sent_with_a_copy()
    {
        await using BrokerFixture broker = await StartAsync();
        await StallAsync(broker.EndPoint.Port, () => Directory.CreateDirectory(SegmentFile(LogFileNames.PinnedSuffix)));

        Diverge(LogOf(broker));

        await AssertOriginalAsync(mayClose: true);
    }

    private static void RequireSendFile() => Assert.SkipUnless(Capabilities.HasSendFile, "this platform has no sendfile");

    private static PartitionLog LogOf(BrokerFixture broker) => broker.Broker.Parts.Logs.Logs.Single(log => log.TopicPartition.Topic == Topic);

    private static byte[] Batch(char letter, int length)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(SteadyClock.Shared.GetUtcNow().ToUnixTimeMilliseconds(), "key"u8.ToArray(), Enumerable.Repeat((byte)letter, length).ToArray());
        return builder.Build();
    }

    private static async Task<SocketClient> ConnectAsync(int port)
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port);
        return new SocketClient(client);
    }

    private static async Task FillAsync(SocketClient client, char letter)
    {
        var create = new CreateTopicsRequest { TimeoutMs = 30_000, Topics = [new() { Name = Topic, NumPartitions = 1, ReplicationFactor = 1 }] };
        Assert.Equal(ErrorCode.None, (await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(create, 4)).Topics[0].ErrorCode);
        foreach (int length in (int[])[FirstValueBytes, FirstValueBytes, 900_000])
        {
            var produce = new ProduceRequest
            {
                Acks = -1,
                TimeoutMs = 30_000,
                TopicData = [new() { Name = Topic, PartitionData = [new() { Records = Batch(letter, length) }] }],
            };
            Assert.Equal(ErrorCode.None, (await client.AskAsync<ProduceRequest, ProduceResponse>(produce, 7)).Responses[0].PartitionResponses[0].ErrorCode);
        }
    }

    /// <summary>Replaces all batches but the first, as a follower does whose new leader lacks them.</summary>
    private void Diverge(PartitionLog log)
    {
        int epoch = log.LatestEpoch + 1;
        Assert.True(log.TruncateTo(1));
        Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batch('y', 900_000), epoch, AppendOrigin.Client).ErrorCode);
        Assert.Equal("xy", string.Concat(DataFixture.Values(File.ReadAllBytes(SegmentFile(LogFileNames.LogSuffix))).Select(record => record.Value[0])));
    }

    private string SegmentFile(string suffix) => Path.Combine(Data, $"{Topic}-0", LogFileNames.Name(0, suffix));

    private Task<BrokerFixture> StartAsync(params string[] settings)
    {
        RequireSendFile();
        return BrokerFixture.StartAsync(BrokerFixture.Options(new FileSystemStorage(), new LevelLoggers(), [.. Settings, .. settings]));
    }

    private async Task StallAndStopAsync(Action? beforeFetch = null)
    {
        await using BrokerFixture broker = await StartAsync();
        await StallAsync(broker.EndPoint.Port, beforeFetch);

        // A normal shutdown would wait for the consumer.
        await broker.Broker.Server.StopAsync(TimeSpan.Zero);
    }

    private async Task StallAsync(int port, Action? beforeFetch = null)
    {
        using SocketClient client = await ConnectAsync(port);
        await FillAsync(client, 'x');
        beforeFetch?.Invoke();
        var fetch = new FetchRequest { Topics = [new() { Topic = Topic, Partitions = [new() { PartitionMaxBytes = 1_000_000 }] }] };
        byte[] request = TestClient.Encode(ApiKey.Fetch, FetchVersion, 1, body => body.Write(fetch, FetchVersion));
        await client.SendAsync(request);
        _original = (await client.ReadFrameAsync())!;

        await _consumer.ConnectAsync(IPAddress.Loopback, port);
        await _consumer.GetStream().WriteAsync(request);
        await _consumer.GetStream().ReadExactlyAsync(new byte[sizeof(int)]);
        await Eventually.True(() => _consumer.Available >= UnreadBytes);
        Assert.True(Path.Exists(SegmentFile(LogFileNames.PinnedSuffix)));
    }

    private async Task<int> ReceiveAsync(Memory<byte> buffer)
    {
        int count = 0;
        try
        {
            int read;
            do
            {
                read = await _consumer.Client.ReceiveAsync(buffer[count..], SocketFlags.None);
                count += read;
            }
            while (read > 0 && count < buffer.Length);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionReset)
        {
            // A stopping broker may reset the connection. Linux delivers the bytes that have arrived first.
        }

        return count;
    }

    private async Task AssertOriginalAsync(bool mayClose)
    {
        byte[] received = new byte[_original.Length];
        int count = await ReceiveAsync(received).WaitAsync(Eventually.Patience);

        Assert.InRange(count, mayClose ? UnreadBytes : received.Length, received.Length);
        Assert.Equal(count, received.AsSpan(0, count).CommonPrefixLength(_original));
    }
}
