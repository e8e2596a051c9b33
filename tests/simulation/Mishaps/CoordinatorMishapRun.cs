using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Transactions;
using Compat.Simulation.PowerCuts;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Simulation.Mishaps;

/// <summary>The coordinators of a single broker meet unusual clients, limits, and logs that have lost or gained records.</summary>
internal sealed class CoordinatorMishapRun(Plan plan) : MishapRun(plan, "offsets.topic.num.partitions=1", "group.initial.rebalance.delay.ms=0")
{
    private const int CommittedOffset = 2;
    private const int SettleMs = 300;
    private const int BackgroundRepairMs = 12_000;
    private const int MaxHeartbeats = 40;

    private static readonly Choice Kind = new("coordinator-mishap", 100, Enum.GetNames<Mishap>());
    private static readonly TopicPartition Offsets = new(TopicName.ConsumerOffsets, 0);
    private static readonly byte[] Subscription = ScriptedGroup.Subscription(Events.Topic);
    private static readonly byte[] BothPartitions = ScriptedGroup.AssignmentOf(Events.Topic, 0, 1);

    private enum Mishap
    {
        MixedProtocols,
        UnreadableSubscription,
        LargeClassicAssignment,
        LargeAssignment,
        DamagedCommit,
        ForeignRecord,
        ShareStartBeyondEnd,
        LostShareState,
        LostEpochs,
    }

    private ScriptedGroup Group => field ??= new ScriptedGroup(Application);

    protected override async Task RunMishapAsync()
    {
        await WriteAsync(Events, CommittedOffset + 1);
        await CompleteAsync(Application.CommitAsync(ScriptedGroup.Name, Events, CommittedOffset), "the offset was committed");
        await (Pick<Mishap>(Kind) switch
        {
            Mishap.MixedProtocols => MixProtocolsAsync(),
            Mishap.UnreadableSubscription => SubscribeUnreadablyAsync(),
            Mishap.LargeClassicAssignment => ExceedClassicRecordAsync(),
            Mishap.LargeAssignment => ExceedRecordAsync(),
            Mishap.DamagedCommit => DamageCommitAsync(),
            Mishap.ForeignRecord => WriteForeignRecordAsync(),
            Mishap.ShareStartBeyondEnd => StartBeyondEndAsync(),
            Mishap.LostShareState => LoseShareStateAsync(),
            _ => LoseEpochsAsync(),
        });
        await CheckOffsetAsync(ScriptedGroup.Name, Events, CommittedOffset);
    }

    private async Task MixProtocolsAsync()
    {
        await ExpectAsync(Group.JoinAsync(Subscription, BothPartitions), ErrorCode.None);
        await ExpectAsync(Group.HeartbeatAsync(Events.Topic), ErrorCode.None);
        Require(Group.Owned is [], "a new consumer got a partition that the classic one still has");
        await PassAsync(5 * SettleMs);
        await ExpectAsync(Group.HeartbeatAsync(Events.Topic), ErrorCode.None);
        await ExpectAsync(Group.JoinAsync(Subscription, []), ErrorCode.None);
        await HeartbeatUntilAsync(partitions: 1);
        Require(Group.Assignment.SequenceEqual(ScriptedGroup.AssignmentOf(Events.Topic, 1 - Group.Owned[0])), "the classic consumer did not get the other partition");

        Group.Epoch = ScriptedGroup.Leaving;
        await ExpectAsync(Group.HeartbeatAsync(Events.Topic), ErrorCode.None);
        await ExpectAsync(Group.JoinAsync(Subscription, BothPartitions), ErrorCode.None);
        Require(Group.IsLeader && Group.Assignment.SequenceEqual(BothPartitions), "the remaining classic consumer does not assign the partitions");
    }

    private async Task SubscribeUnreadablyAsync()
    {
        await ExpectAsync(Group.JoinAsync(Subscription[..Random.Next(1, 8)], BothPartitions), ErrorCode.None);
        ErrorCode error = await ResultAsync(Group.DeleteOffsetAsync(Events), "the deletion was answered");
        Require(error is ErrorCode.GroupSubscribedToTopic or ErrorCode.NonEmptyGroup, $"deleting an offset that may be in use returned {error}");
    }

    private async Task ExceedClassicRecordAsync()
    {
        const int Limit = 1_000;
        await LimitRecordsAsync(Limit);
        await ExpectAsync(Group.JoinAsync(Subscription, new byte[Limit]), ErrorCode.UnknownServerError);
        await ExpectAsync(Group.JoinAsync(Subscription, BothPartitions), ErrorCode.None);
        Require(Group.Assignment.SequenceEqual(BothPartitions), "the group did not recover from a refused assignment");
    }

    private async Task ExceedRecordAsync()
    {
        await LimitRecordsAsync(500);
        await ExpectAsync(Group.HeartbeatAsync(Events.Topic), ErrorCode.None);
        await UntilLoggedAsync("so nothing is assigned");
        Require(Group.Owned is [], "a consumer got an assignment that was not logged");
        await LimitRecordsAsync(100_000);
        await HeartbeatUntilAsync(partitions: 2);
    }

    // The damaged commit is skipped, so the one before it counts.
    private async Task DamageCommitAsync()
    {
        const string Later = "later";
        await CompleteAsync(Application.CommitAsync(ScriptedGroup.Name, Events, CommittedOffset + 1), "the offset was committed");
        string segment = Files.Segments($"/{Offsets}/")[^1];
        int end = Files.Read(segment).Length;
        await CompleteAsync(Application.CommitAsync(Later, Events, 1), "the offset was committed");
        await StopAsync(Broker);
        Files.Damage(segment, end - 2);
        await StartAsync();
        await CheckOffsetAsync(Later, Events, 1);
        await UntilLoggedAsync("which no replica can read");
    }

    // Kafka lets a client of this name write to internal topics.
    private async Task WriteForeignRecordAsync()
    {
        const string Later = "later";
        var tool = new ClusterClient(Context, Context.NextClient(), "__admin_client");
        await CompleteAsync(tool.FindLeaderAsync(Offsets.Topic, Offsets.Partition), "the leader was found");
        using var builder = new RecordBatchBuilder();
        byte[] truncatedKey = [0, 1, 0];
        builder.Append(tool.Clock.GetUtcNow().ToUnixTimeMilliseconds(), truncatedKey, truncatedKey);
        var request = new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = SettleMs,
            TopicData = [new() { TopicId = tool.TopicId(Offsets.Topic), PartitionData = [new() { Records = builder.Build() }] }],
        };
        Broker.IsProvoked = exception => exception is WireFormatException;
        using PeerResult<ProduceResponse> written = await ResultAsync(tool.AskAnyAsync(ClusterClient.Request(request)), "the record was written");
        Require(written.IsAnswered && written.Response.Responses[0].PartitionResponses[0].ErrorCode == ErrorCode.None, "the tool's record was refused");
        await CompleteAsync(Application.CommitAsync(Later, Events, 1), "the offset was committed");
        await StopAsync(Broker);
        await StartAsync();
        await CheckOffsetAsync(Later, Events, 1);
        await UntilLoggedAsync("which cannot be read");
    }

    // The group is reset to the end of a log, which then loses records that no member has seen.
    private async Task StartBeyondEndAsync()
    {
        var shared = new ShareSessionClient(Application);
        int kept = Written.Count;
        Action loseRecords = Files.Save($"/{Events}/");
        await WriteAsync(Events, Random.Next(1, 4));
        int start = Written.Count;
        await CompleteAsync(shared.InitializeAsync(Events, start), "the share group was reset");
        Broker.Kill();
        loseRecords();
        await StartAsync();
        await PassAsync(SettleMs);
        Require(await ResultAsync(shared.ReadAsync(Events), "the share group had read") is [], "the share group got records before its start");
        await UntilLoggedAsync("The group will skip the records in between");
        await WriteAsync(Events, start + 1 - kept);
        await ExpectSharedAsync(shared, start);
    }

    private async Task LoseShareStateAsync()
    {
        var shared = new ShareSessionClient(Application);
        await CompleteAsync(shared.InitializeAsync(Events), "the share group was reset");
        await StopAsync(Broker);
        Files.Segments(TopicName.ShareGroupState).ForEach(segment => Files.Write(segment, []));
        await StartAsync();
        await UntilLoggedAsync("The group restarts at the earliest offset");
        await PassAsync(SettleMs);

        // A fetch ends with its segment.
        List<long> read = [];
        while (await ResultAsync(shared.ReadAsync(Events), "the share group had read") is [_, ..] more)
        {
            read.AddRange(more);
        }

        Require(read.SequenceEqual(Enumerable.Sequence(0L, Written.Count - 1, 1)), $"the share group got offsets [{string.Join(", ", read)}]");
        await WriteAsync(Events, 1);
        await ExpectSharedAsync(shared, Written.Count - 1);
    }

    // The partition would reject an epoch that is given out again, or drop its records as duplicates.
    private async Task LoseEpochsAsync()
    {
        bool isNewProtocol = Random.Next(2) == 0;
        await InitAsync(isNewProtocol);
        Action loseEpochs = Files.Save(TopicName.TransactionState);
        await CommitAsNewProducerAsync();
        await CommitAsNewProducerAsync();
        await PassAsync(SettleMs);
        Broker.Kill();
        loseEpochs();
        await StartAsync();
        await PassAsync(Random.Next(2) * BackgroundRepairMs);
        await CommitAsNewProducerAsync();
        await CheckRecordsAsync(Events);

        async Task CommitAsNewProducerAsync()
        {
            TransactionalProducer producer = await InitAsync(isNewProtocol);
            Written.Add(await WriteInTransactionAsync(producer, Events));
            await EndAsync(producer, isCommit: true);
        }
    }

    private async Task ExpectSharedAsync(ShareSessionClient shared, long offset)
    {
        List<long> read = await ResultAsync(shared.ReadAsync(Events), "the share group had read");
        Require(read.SequenceEqual([offset]), $"the share group got offsets [{string.Join(", ", read)}] instead of {offset}");
    }

    private async Task LimitRecordsAsync(int bytes)
    {
        await CompleteAsync(Admin.ConfigureAsync(Offsets.Topic, "max.message.bytes", $"{bytes}"), "the limit was set");
        await PassAsync(SettleMs);
    }

    private async Task HeartbeatUntilAsync(int partitions)
    {
        for (int count = 0; Group.Owned.Count != partitions; count++)
        {
            Require(count < MaxHeartbeats, $"the consumer has {Group.Owned.Count} partitions instead of {partitions}");
            await PassAsync(SettleMs);
            await ExpectAsync(Group.HeartbeatAsync(Events.Topic), ErrorCode.None);
        }
    }

    private async Task ExpectAsync(Task<ErrorCode> request, ErrorCode expected)
    {
        ErrorCode error = await ResultAsync(request, "the coordinator had answered");
        Require(error == expected, $"the coordinator answered {error} instead of {expected}");
    }
}
