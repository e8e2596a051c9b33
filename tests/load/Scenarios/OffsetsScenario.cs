using Compat.Load.Growth;
using Compat.Load.Model;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Load.Scenarios;

/// <summary>
/// Each copy commits the offsets of its own group, one request at a time, on a single broker. The topic and the groups stay, so that
/// later rounds meet the history and the compaction of earlier ones.
/// </summary>
internal sealed class OffsetsScenario : Scenario
{
    private const string Topic = "load-offsets";
    private const int Partitions = 12;
    private const int PartitionsOfIdleGroup = 3;
    private const int TransactionTimeoutMs = 60_000;
    private const sbyte TransactionKeyType = 1;

    // These versions name the topic, and keep the producer's epoch.
    private const short CommitVersion = 8;
    private const short FetchVersion = 5;
    private const short TransactionVersion = 2;

    private readonly Step _committed;

    public OffsetsScenario() => _committed = AddStep("committed");

    public override string Name => "offsets";

    public override string Summary =>
        "offsets --groups 0 [--transactional]: commits of 12 offsets beside so many idle groups (one broker; the topic and the groups stay)";

    public override async Task PrepareAsync(LoadContext context)
    {
        using var client = new RoutingClient(context.BootstrapServers, CancellationToken.None);
        var create = new CreateTopicsRequest
        {
            TimeoutMs = RoutingClient.TimeoutMs,
            Topics = [new() { Name = Topic, NumPartitions = Partitions, ReplicationFactor = 1 }],
        };
        RoutingClient.Check((await client.SendAsync(create)).Topics[0].ErrorCode, "creating the topic", accepted: ErrorCode.TopicAlreadyExists);
        await client.WaitForTopicAsync(Topic);
        await client.RepeatAsync(new FindCoordinatorRequest { Key = Topic }, response => response.ErrorCode, version: 2);
        await CreateIdleGroupsAsync(client, context.Options.Number("groups", 0));
    }

    public override async Task RunAsync(LoadContext context, int copy)
    {
        using var client = new RoutingClient(context.BootstrapServers, CancellationToken.None);
        var group = $"{Topic}-{copy}";
        var commit = context.Options.Flag("transactional") ? await TransactionOfAsync(client, group) : CommitOf(client, group, Partitions);
        var pacer = context.NewPacer();
        while (!context.Stop.IsCancellationRequested)
        {
            var intended = pacer.WaitForNext();
            await commit();
            _committed.Record(intended, bytes: 0);
        }
    }

    private static string IdleGroup(int number) => $"{Topic}-idle-{number}";

    private static async Task CreateIdleGroupsAsync(RoutingClient client, int count)
    {
        var last = new OffsetFetchRequest { GroupId = IdleGroup(count), Topics = null };
        if ((await client.RepeatAsync(last, response => response.ErrorCode, FetchVersion)).Topics.Count > 0)
        {
            return;
        }

        for (var number = 1; number <= count; number++)
        {
            await CommitOf(client, IdleGroup(number), PartitionsOfIdleGroup)();
        }
    }

    private static Func<Task> CommitOf(RoutingClient client, string group, int partitions)
    {
        var request = new OffsetCommitRequest { GroupId = group, Topics = [new() { Name = Topic }] };
        for (var partition = 0; partition < partitions; partition++)
        {
            request.Topics[0].Partitions.Add(new() { PartitionIndex = partition });
        }

        return () => client.RepeatAsync(request, response => response.Topics[0].Partitions[0].ErrorCode, CommitVersion);
    }

    private static async Task<Func<Task>> TransactionOfAsync(RoutingClient client, string id)
    {
        await client.RepeatAsync(new FindCoordinatorRequest { Key = id, KeyType = TransactionKeyType }, response => response.ErrorCode, version: 2);
        var start = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = TransactionTimeoutMs };
        var producer = await client.RepeatAsync(start, response => response.ErrorCode);
        var (producerId, epoch) = (producer.ProducerId, producer.ProducerEpoch);
        var add = new AddOffsetsToTxnRequest { TransactionalId = id, ProducerId = producerId, ProducerEpoch = epoch, GroupId = id };
        var end = new EndTxnRequest { TransactionalId = id, ProducerId = producerId, ProducerEpoch = epoch, Committed = true };
        var offsets = new TxnOffsetCommitRequest { TransactionalId = id, ProducerId = producerId, ProducerEpoch = epoch, GroupId = id, Topics = [new() { Name = Topic }] };
        for (var partition = 0; partition < Partitions; partition++)
        {
            offsets.Topics[0].Partitions.Add(new() { PartitionIndex = partition });
        }

        return async () =>
        {
            await client.RepeatAsync(add, response => response.ErrorCode, TransactionVersion);
            await client.RepeatAsync(offsets, response => response.Topics[0].Partitions[0].ErrorCode, TransactionVersion);
            await client.RepeatAsync(end, response => response.ErrorCode, TransactionVersion);
        };
    }
}
