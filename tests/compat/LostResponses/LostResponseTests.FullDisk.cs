using Compat.Clients.Tests.Drivers;
using Compat.Testing;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>
/// A leader's disk fills up. Kafka stops, but this broker answers with an error. These cells run on a test cluster, because the disks of the
/// table's processes cannot be filled.
/// </summary>
public partial class LostResponseTests
{
    private const string Topic = "orders";
    private const int RecordsPerStep = 5;

    // An idempotent sarama 1.22 retries without a pause, so its usual retries can end before the disk is repaired.
    private const int SaramaRetries = 100_000;

    // Batches of one record make a client pipeline its requests.
    private static readonly ProduceSettings Settings = new(Idempotent: true, BatchRecords: 1) { Retries = SaramaRetries };

    public static MatrixTheoryData<string, int> FullDiskCells => new([ClientKinds.Dotnet.Name, ClientKinds.KafkaJs.Name, ClientKinds.Sarama.Name], [1, 3]);

    [Theory]
    [MemberData(nameof(FullDiskCells))]
    public async Task Records_that_a_full_leader_has_refused_are_stored_once_and_in_order(string name, int brokers)
    {
        Assert.SkipUnless(TableRunner.Selects($"{name}/full-disk/{brokers}", isInGate: false), "COMPAT_FAULT_CELLS does not select this cell");
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Brokers = brokers }, TestContext.Current.CancellationToken);
        await kafka.CreateTopicAsync(Topic);
        await using ClientProcess client = await ClientProcess.StartAsync(ClientKinds.Named(name), kafka.Brokers[0].Address);
        await SendAsync(client, step: 0);

        KafkaBroker leader = kafka.LeaderOf(Topic);
        DateTimeOffset filled = kafka.Traffic[^1].Time;
        leader.FillDisk();
        Task refused = SendAsync(client, step: 1);
        await Wait.UntilAsync(
            () => kafka.Traffic.Any(request => request is { Api: Api.Produce, Errors.Count: > 0 } && request.Time > filled),
            () => $"the leader refuses a batch; {client.Evidence}");

        // In a cluster, a follower must take over.
        if (brokers == 1)
        {
            leader.RepairDisk();
        }

        await refused;
        leader.RepairDisk();
        await SendAsync(client, step: 2);

        string[] expected = [.. ValuesOf(0), .. ValuesOf(1), .. ValuesOf(2)];
        await client.AssignAsync(Topic, [0]);
        await Wait.UntilAsync(() => client.Records.Any(record => record.Text == expected[^1]), () => client.Evidence);
        Assert.Equal(expected, client.Records.Select(record => record.Text));
    }

    private static IEnumerable<string> ValuesOf(int step) => Enumerable.Range(step * RecordsPerStep, RecordsPerStep).Select(value => $"{value}");

    private static async Task SendAsync(ClientProcess client, int step)
    {
        IReadOnlyList<Delivery> deliveries =
            await client.ProduceAsync(Topic, ValuesOf(step).Select(value => new OutgoingRecord(Reference.Utf8(value), Partition: 0)), Settings);
        Assert.All(deliveries, delivery => Assert.True(delivery.Succeeded, delivery.Failure));
    }
}
