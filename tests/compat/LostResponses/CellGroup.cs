using System.Text.Json.Nodes;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Clients.Tests.Drivers;
using Compat.Wire.Messages;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>The steps of a cell's group, for all three protocols.</summary>
internal sealed class CellGroup(CellRun run, bool usesPattern = false)
{
    private bool IsShareGroup => run.Cell.Client == TableClient.DotnetShare;

    private KafkaClient Admin => run.Cluster.Admin;

    public Task JoinSubjectAsync(string? instanceId = null) => run.RepeatAfterFailureAsync(() => JoinAsync(run.Subject, instanceId), "the subscription");

    public Task JoinAsync(ClientProcess member, string? instanceId = null, string? otherTopic = null) => member.CallAsync("subscribe", new JsonObject
    {
        ["group"] = run.Name,
        ["topics"] = new JsonArray(otherTopic ?? (usesPattern ? $"^{run.Name}.*" : run.Name)),
        ["protocol"] = run.Cell.Client.Protocol,
        ["sessionTimeoutMs"] = run.Timeouts.SessionMs,
        ["instanceId"] = instanceId,
    });

    /// <summary>Closes the subject. An error is no finding, because the session timeout removes a member that cannot leave.</summary>
    public Task CloseSubjectAsync()
    {
        run.Injector.Enter(Stage.End);
        return CellRun.ErrorOfAsync(run.Subject.LeaveAsync(), "closing the consumer");
    }

    /// <summary>Waits until these members have divided the partitions, and have read and committed new records of each.</summary>
    public async Task ProcessRoundAsync(params ClientProcess[] members)
    {
        await UntilBalancedAsync(members);
        string[] values = await run.Records.WriteRoundAsync();
        await UntilReadAsync(values);
        await CellRun.UntilAsync(() => IsShareGroup ? AreAcknowledgedAsync() : TryCommitAsync(members), "the group commits every record");
        await run.CompleteFaultAsync();
    }

    public Task UntilBalancedAsync(params ClientProcess[] members) =>
        CellRun.UntilAsync(() => AreBalancedAsync(members), $"{members.Length} members divide the partitions");

    public Task UntilReadAsync(string[] values) =>
        CellRun.UntilAsync(() => !values.Except(run.Consumed.Select(record => record.Text)).Any(), "the group reads every partition");

    private async Task<bool> AreBalancedAsync(ClientProcess[] members)
    {
        int[][] owned = IsShareGroup ? await DescribeSharesAsync() : [.. members.Select(PartitionsOf)];
        return owned.Length == members.Length
            && owned.All(partitions => partitions.Length > 0)
            && owned.SelectMany(partitions => partitions).Order().SequenceEqual(Enumerable.Range(0, TableCluster.Partitions));
    }

    private int[] PartitionsOf(ClientProcess member) => [.. member.Owned.Where(each => each.Topic == run.Name).Select(each => each.Partition)];

    // A share consumer does not tell its application what it is assigned.
    private async Task<int[][]> DescribeSharesAsync()
    {
        ShareGroupDescribeResponse response = await Admin.SendAsync(Destination.Group(run.Name), new ShareGroupDescribeRequest { GroupIds = [run.Name] });
        return [.. response.Groups.Single().Members.Select(member => member.Assignment.TopicPartitions.SelectMany(topic => topic.Partitions).ToArray())];
    }

    private async Task<bool> AreAcknowledgedAsync()
    {
        DescribeShareGroupOffsetsRequest request = new() { Groups = [new() { GroupId = run.Name, Topics = null }] };
        DescribeShareGroupOffsetsResponse response = await Admin.SendAsync(Destination.Group(run.Name), request);
        return response.Groups.Single().Topics.SelectMany(topic => topic.Partitions).Count(partition => partition.Lag == 0) == TableCluster.Partitions;
    }

    private async Task<bool> TryCommitAsync(ClientProcess[] members)
    {
        // Any commit may fail, for example during a rebalance. The application then commits again.
        await Task.WhenAll(members.Select(member => CellRun.ErrorOfAsync(member.CommitAsync(), "a commit")));
        Dictionary<Wire.TopicPartition, long> committed = await Admin.CommittedOffsetsAsync(run.Name);
        return run.Consumed.All(record => record.Offset < committed.GetValueOrDefault(new Wire.TopicPartition(record.Topic, record.Partition)));
    }
}
