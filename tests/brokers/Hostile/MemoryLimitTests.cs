using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Tests.Transport;
using Compat.Server.Tests.Hosting;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Hostile;

/// <summary>
/// The broker with the memory that .NET takes in a container of 256 MB. COMPAT_BEHIND_MEGABYTES is how much the consumers have to read; the
/// output says how much memory it took.
/// </summary>
[Collection(MemoryCollection.Name)]
[Trait("Needs", "Time")]
public sealed class MemoryLimitTests : IDisposable
{
    private const int Clients = 100;
    private const int RecordBytes = 1_000_000;
    private const int MostKilobytes = 256 * 1024;
    private const string Topic = "behind";

    private static readonly int Records = int.Parse(Environment.GetEnvironmentVariable("COMPAT_BEHIND_MEGABYTES") ?? "30", CultureInfo.InvariantCulture);

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_hundred_consumers_that_are_behind_and_as_many_producers_fit_into_256_megabytes()
    {
        // Three quarters of the container, which is what the runtime takes for objects.
        var environment = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = (MostKilobytes * 1024L * 3 / 4).ToString("X", CultureInfo.InvariantCulture) };
        using ServerProcess broker = ServerProcess.Start(
            // The records are old, and reading much of them takes longer than the first look for what is to be deleted.
            ["--override", "listeners=PLAINTEXT://127.0.0.1:0", "--override", $"log.dirs={_directory.Path}/data", "--override", "log.retention.ms=-1"],
            environment);
        await broker.ReadyAsync();
        using SocketClient producer = await ConnectAsync(broker);
        await CreateTopicAsync(producer, Topic);
        await CreateTopicAsync(producer, "others");
        await ProduceAsync(producer, Topic, Records);

        // All answers are under way before anybody reads more than the beginning of one.
        ConsumerThatIsBehind[] consumers = [.. Enumerable.Range(0, Clients).Select(_ => new ConsumerThatIsBehind(broker.Port))];
        await Task.WhenAll(consumers.Select(consumer => consumer.AskAsync(0)));
        Task<long[]> reading = Task.WhenAll(consumers.Select(consumer => consumer.ReadUntilAsync(Records)));
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async _ =>
        {
            using SocketClient client = await ConnectAsync(broker);
            await ProduceAsync(client, "others", 3);
        }));

        Assert.All(await reading, offset => Assert.Equal(Records, offset));
        Assert.Empty(broker.Errors);
        long peak = PeakKilobytes(broker.Id);
        TestContext.Current.TestOutputHelper!.WriteLine($"At most {peak / 1024} MB resident, while {Clients} consumers read {Records} MB each.");
        Assert.InRange(peak, 1, MostKilobytes);
        Array.ForEach(consumers, consumer => consumer.Dispose());
    }

    private static long PeakKilobytes(int process) => OperatingSystem.IsLinux()
        ? long.Parse(File.ReadLines($"/proc/{process}/status").First(line => line.StartsWith("VmHWM:", StringComparison.Ordinal)).Split(' ', StringSplitOptions.RemoveEmptyEntries)[^2], CultureInfo.InvariantCulture)
        : 1;

    private static async Task<SocketClient> ConnectAsync(ServerProcess broker)
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, broker.Port);
        return new SocketClient(client);
    }

    private static async Task CreateTopicAsync(SocketClient client, string topic)
    {
        var create = new CreateTopicsRequest { Topics = [new() { Name = topic, NumPartitions = 1, ReplicationFactor = 1 }] };
        Assert.Equal(ErrorCode.None, (await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(create, 5)).Topics[0].ErrorCode);
    }

    private static async Task ProduceAsync(SocketClient client, string topic, int records)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(1_700_000_000_000, null, new byte[RecordBytes]);
        var request = new ProduceRequest
        {
            TransactionalId = null,
            Acks = -1,
            TimeoutMs = 30_000,
            TopicData = [new() { Name = topic, PartitionData = [new() { Records = builder.Build() }] }],
        };
        for (int i = 0; i < records; i++)
        {
            ProduceResponse response = await client.AskAsync<ProduceRequest, ProduceResponse>(request, 9);
            Assert.Equal(ErrorCode.None, response.Responses[0].PartitionResponses[0].ErrorCode);
        }
    }

    /// <summary>Asks for 50 MB at a time and keeps nothing of it.</summary>
    private sealed class ConsumerThatIsBehind(int port) : IDisposable
    {
        private const short Version = 4;
        private const int MaxBytes = 50 * 1024 * 1024;
        private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

        private readonly TcpClient _client = new("127.0.0.1", port);
        private readonly byte[] _buffer = new byte[64 * 1024];

        public async Task AskAsync(long offset)
        {
            var request = new FetchRequest
            {
                MaxWaitMs = 500,
                MinBytes = 1,
                MaxBytes = MaxBytes,
                Topics = [new() { Topic = Topic, Partitions = [new() { FetchOffset = offset, PartitionMaxBytes = MaxBytes }] }],
            };
            await _client.GetStream().WriteAsync(TestClient.Encode(ApiKey.Fetch, Version, 1, body => body.Write(request, Version)));
        }

        /// <summary>Reads the answer that was asked for, and asks for more until it has everything below an offset.</summary>
        public async Task<long> ReadUntilAsync(long end)
        {
            long next = 0;
            while ((next = await ReadAnswerAsync(next)) < end)
            {
                await AskAsync(next);
            }

            return next;
        }

        public void Dispose() => _client.Dispose();

        private async Task<long> ReadAnswerAsync(long next)
        {
            // Length, correlation id, throttle time, topics, the topic's name, partitions, index, error, two offsets, no aborted transactions.
            await ReadAsync(4 + 4 + 4 + 4 + 2 + Topic.Length + 4 + 4 + 2 + 8 + 8 + 4);
            int left = BinaryPrimitives.ReadInt32BigEndian(await ReadAsync(4));
            const int Head = 8 + 4;
            while (left > Head)
            {
                byte[] head = await ReadAsync(Head);
                int size = BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(8));
                left -= Head;
                if (size <= left)
                {
                    Assert.Equal(next, BinaryPrimitives.ReadInt64BigEndian(head));
                    next++;
                }

                // The last batch may be cut off.
                size = Math.Min(size, left);
                left -= size;
                await SkipAsync(size);
            }

            await SkipAsync(left);
            return next;
        }

        private async Task<byte[]> ReadAsync(int count)
        {
            await _client.GetStream().ReadExactlyAsync(_buffer.AsMemory(0, count)).AsTask().WaitAsync(Patience);
            return _buffer;
        }

        private async Task SkipAsync(int count)
        {
            for (; count > _buffer.Length; count -= _buffer.Length)
            {
                await ReadAsync(_buffer.Length);
            }

            await ReadAsync(count);
        }
    }
}
