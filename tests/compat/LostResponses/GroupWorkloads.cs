using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Clients.Tests.Drivers;
using Compat.Cluster.Tests.Histories.Transactions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>Workloads of a group's member. The group must read and commit every partition after each change of its members.</summary>
internal static class GroupWorkloads
{
    private const string InstanceId = "static";
    private const int QuotaBytesPerSecond = 10_000;

    // Four such records on one broker exceed the quota's window of ten seconds by a fifth.
    private const int LargeRecordBytes = 3 * QuotaBytesPerSecond;

    /// <summary>The subject joins, a peer joins and leaves, and the peer then replaces the subject.</summary>
    public static Workload Rebalance { get; } = new("rebalance", Role.Member, run => RebalanceAsync(run));

    public static Workload StaticMember { get; } = new("static-member", Role.Member, run => RebalanceAsync(run, instanceId: InstanceId));

    /// <summary>A static member of a classic group reads another topic, and restarts with the topic of its peer.</summary>
    public static Workload ChangedTopics { get; } = new("changed-topics", Role.Member, RestartWithOtherTopicsAsync);

    public static Workload TopicPattern { get; } = new("topic-pattern", Role.Member, run => RebalanceAsync(run, usesPattern: true));

    /// <summary>The group moves around all brokers, so its coordinator loads it again before the peer joins.</summary>
    public static Workload ReloadedGroup { get; } =
        new("reloaded-group", Role.Member, run => RebalanceAsync(run, () => run.Cluster.MoveCoordinatorsAsync(run.Cell.Brokers))) { NeedsUnstableCluster = true };

    public static Workload LeaderChange { get; } = new("leader-change", Role.Member, FollowLeadersAsync);

    public static Workload DeletedGroup { get; } = new("deleted-group", Role.Member, ReturnToDeletedGroupAsync);

    public static Workload LeaveDuringRebalance { get; } = new("leave-during-rebalance", Role.Member, LeaveDuringRebalanceAsync);

    public static Workload ExceededQuota { get; } = new("exceeded-quota", Role.Member, ExceedQuotaAsync);

    public static Workload OverlappingAborts { get; } = new("overlapping-aborts", Role.Member, ReadOverlappingAbortsAsync);

    private static async Task RebalanceAsync(CellRun run, Func<Task>? beforePeerJoins = null, string? instanceId = null, bool usesPattern = false)
    {
        CellGroup group = new(run, usesPattern);
        ClientProcess peer = await run.StartPeerAsync();

        // The first fetch then has records to lose.
        string[] backlog = await run.Records.WriteRoundAsync();
        await group.JoinSubjectAsync(instanceId);
        await group.UntilReadAsync(backlog);
        await group.ProcessRoundAsync(run.Subject);
        if (beforePeerJoins is not null)
        {
            await beforePeerJoins();
        }

        run.Injector.Enter(Stage.PeerJoins);
        await group.JoinAsync(peer);
        await group.ProcessRoundAsync(run.Subject, peer);

        run.Injector.Enter(Stage.PeerLeaves);
        await CellRun.ErrorOfAsync(peer.LeaveAsync(), "closing the peer");
        await group.ProcessRoundAsync(run.Subject);

        await group.CloseSubjectAsync();
        await group.JoinAsync(peer);
        await run.CompleteFaultAsync();
        await group.ProcessRoundAsync(peer);
        if (peer.Records.FirstOrDefault(record => backlog.Contains(record.Text)) is { } repeated)
        {
            run.Report($"LostCommit: the peer received {repeated.Text}, which was committed before it joined");
        }
    }

    private static async Task RestartWithOtherTopicsAsync(CellRun run)
    {
        CellGroup group = new(run);
        ClientProcess peer = await run.StartPeerAsync();
        string formerTopic = $"{run.Name}-former";
        await run.Cluster.CreateTopicAsync(formerTopic, run.Cell.Workload.TopicSettings);
        await group.JoinAsync(peer);
        await group.ProcessRoundAsync(peer);
        await group.JoinAsync(run.Subject, InstanceId, formerTopic);
        await CellRun.UntilAsync(() => run.Subject.Owned.Count == TableCluster.Partitions, "the member gets its former topic");

        // A static member sends no LeaveGroup. It returns in the same process, because its session could expire while another one starts.
        await CellRun.ErrorOfAsync(run.Subject.LeaveAsync(), "closing the consumer");
        run.Injector.Enter(Stage.Running);
        await group.JoinSubjectAsync(InstanceId);
        await group.ProcessRoundAsync(run.Subject, peer);

        // A late request has arrived by now. If it has fenced the member, the peer finishes the round alone.
        await group.ProcessRoundAsync(run.Subject, peer);
        if (run.Subject.Troubles.FirstOrDefault(trouble => trouble.Contains("fenced", StringComparison.Ordinal)) is { } error)
        {
            run.Report($"FailedCall: {error}");
            return;
        }

        await group.UntilBalancedAsync(run.Subject, peer);
    }

    private static async Task FollowLeadersAsync(CellRun run)
    {
        CellGroup group = new(run);
        await group.JoinSubjectAsync();
        await group.ProcessRoundAsync(run.Subject);

        run.Injector.Enter(Stage.Running);
        await run.Cluster.MoveLeadersAsync(run.Name);
        await group.ProcessRoundAsync(run.Subject);
    }

    private static async Task ReturnToDeletedGroupAsync(CellRun run)
    {
        CellGroup group = new(run);
        await group.JoinSubjectAsync();
        await group.ProcessRoundAsync(run.Subject);

        run.Injector.SetOffline(true);
        DeleteGroupsRequest deletion = new() { GroupsNames = [run.Name] };
        await CellRun.UntilAsync(
            async () => (await run.Cluster.Admin.SendAsync(Destination.Group(run.Name), deletion)).Results.Single().ErrorCode == ErrorCode.None,
            "the member expires and its group is deleted");
        run.Injector.Enter(Stage.PeerJoins);
        run.Injector.SetOffline(false);
        await group.ProcessRoundAsync(run.Subject);
    }

    private static async Task LeaveDuringRebalanceAsync(CellRun run)
    {
        CellGroup group = new(run);
        ClientProcess crashing = await run.StartPeerAsync();
        ClientProcess successor = await run.StartPeerAsync();
        await group.JoinSubjectAsync();
        await group.JoinAsync(crashing);
        await group.ProcessRoundAsync(run.Subject, crashing);

        // The next rebalance waits for the session of the crashed member.
        int joins = run.Injector.Sent[ApiKey.JoinGroup];
        crashing.Crash();
        await group.JoinAsync(successor);
        await CellRun.UntilAsync(() => run.Injector.Sent[ApiKey.JoinGroup] > joins, "the member joins again");
        await group.CloseSubjectAsync();
        await group.ProcessRoundAsync(successor);
    }

    private static async Task ExceedQuotaAsync(CellRun run)
    {
        await run.Cluster.Admin.SendAsync(Destination.Controller, new AlterClientQuotasRequest
        {
            Entries = [new() { Entity = [new() { EntityType = "client-id", EntityName = run.Name }], Ops = [new() { Key = "consumer_byte_rate", Value = QuotaBytesPerSecond }] }],
        });
        CellGroup group = new(run);
        await group.JoinSubjectAsync();
        await group.ProcessRoundAsync(run.Subject);

        run.Injector.Enter(Stage.Running);
        await group.UntilReadAsync(await run.Records.WriteRoundAsync(LargeRecordBytes));
        await group.ProcessRoundAsync(run.Subject);
    }

    // The inner transaction starts later and ends earlier, so an order by start and one by end differ.
    private static async Task ReadOverlappingAbortsAsync(CellRun run)
    {
        await using Producer outer = run.Records.CreateProducer($"{run.Name}-outer");
        await using Producer inner = run.Records.CreateProducer($"{run.Name}-inner");
        await run.Records.WriteRoundAsync(outer, run.Records.Begin());
        await run.Records.WriteRoundAsync(inner, run.Records.Begin());
        await inner.AbortAsync();
        ObservedTransaction committed = run.Records.Begin();
        string[] values = await run.Records.WriteRoundAsync(inner, committed);
        committed.Committing();
        await inner.CommitAsync();
        committed.Committed();
        await outer.AbortAsync();

        CellGroup group = new(run);
        await group.JoinSubjectAsync();
        await group.UntilReadAsync(values);
        await group.ProcessRoundAsync(run.Subject);
    }
}
