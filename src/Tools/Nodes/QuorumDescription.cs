using Compat.Client.Cluster;
using Compat.Replication.Metadata;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;
using Quorum = Compat.Wire.Messages.DescribeQuorumResponse.PartitionData;
using Replica = Compat.Wire.Messages.DescribeQuorumResponse.ReplicaState;

namespace Compat.Tools.Nodes;

/// <summary>The subcommand describe of kafka-metadata-quorum.</summary>
internal static class QuorumDescription
{
    public static async Task<int> PrintAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        string? problem = arguments.Count("status", "replication") switch
        {
            0 => "One of --status or --replication must be specified with describe sub-command",
            2 => "Only one of --status or --replication should be specified with describe sub-command",
            _ => arguments.Count("status", "human-readable") == 2 ? "The option --human-readable is only supported along with --replication" : null,
        };
        KafkaClient client = problem is null ? await run.ConnectAsync() : throw new ToolException(problem);
        string? clusterId = arguments.Has("status") ? (await run.DescribeNodesAsync(client)).ClusterId : null;
        run.Call = "describeMetadataQuorum";
        var request = new DescribeQuorumRequest { Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [new() { PartitionIndex = 0 }] }] };
        DescribeQuorumResponse response = await client.SendAsync(
            Destination.Any, client.Request(request), each => each.Topics is [{ Partitions: [var only] }] ? only.ErrorCode : each.ErrorCode);
        ToolException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        Quorum quorum = response.Topics[0].Partitions[0];
        ToolException.ThrowIfError(quorum.ErrorCode, quorum.ErrorMessage);
        quorum.CurrentVoters.Sort((one, other) => one.ReplicaId.CompareTo(other.ReplicaId));
        quorum.Observers.Sort((one, other) => one.ReplicaId.CompareTo(other.ReplicaId));

        // A leader that removes itself is an observer until it resigns.
        Replica leader = quorum.CurrentVoters.Concat(quorum.Observers).FirstOrDefault(each => each.ReplicaId == quorum.LeaderId) ?? throw ToolException.Of(ErrorCode.LeaderNotAvailable);
        if (clusterId is null)
        {
            PrintReplication(run, quorum, leader);
        }
        else
        {
            PrintStatus(run, clusterId, quorum, leader, response.Nodes);
        }

        return 0;
    }

    public static string Endpoint(string listener, string host, int port) => $"{listener}://{(host.Contains(':') ? $"[{host}]" : host)}:{port}";

    private static void PrintStatus(ToolRun run, string clusterId, Quorum quorum, Replica leader, List<DescribeQuorumResponse.Node> nodes)
    {
        Replica slowest = quorum.CurrentVoters.Aggregate(leader, (one, other) => other.LogEndOffset < one.LogEndOffset ? other : one);
        long lagMs = slowest == leader ? 0 : Math.Min(leader.LastCaughtUpTimestamp, slowest.LastCaughtUpTimestamp) < 0 ? -1 : leader.LastCaughtUpTimestamp - slowest.LastCaughtUpTimestamp;
        Dictionary<string, object?> status = new()
        {
            ["clusterId"] = clusterId,
            ["leaderId"] = quorum.LeaderId,
            ["leaderEpoch"] = quorum.LeaderEpoch,
            ["highWatermark"] = quorum.HighWatermark,
            ["maxFollowerLag"] = leader.LogEndOffset - slowest.LogEndOffset,
            ["maxFollowerLagTimeMs"] = lagMs,
            ["currentVoters"] = ListOf(quorum.CurrentVoters),
            ["currentObservers"] = ListOf(quorum.Observers),
        };
        run.Print(string.Join('\n', status.Select(line => $"{char.ToUpperInvariant(line.Key[0]) + line.Key[1..] + ":",-24}{(line.Value as Cell)?.Text ?? line.Value}")), status);

        Cell ListOf(List<Replica> replicas)
        {
            List<Cell> cells = replicas.ConvertAll(replica => Describe(replica, nodes.Find(node => node.NodeId == replica.ReplicaId)));
            return new($"[{string.Join(", ", cells.Select(cell => cell.Text))}]", cells);
        }
    }

    private static Cell Describe(Replica replica, DescribeQuorumResponse.Node? node)
    {
        List<string> endpoints = node?.Listeners.ConvertAll(each => Endpoint(each.Name, each.Host, each.Port)) ?? [];
        string? directory = replica.ReplicaDirectoryId == Uuid.Zero ? null : replica.ReplicaDirectoryId.ToString();
        return new(
            $"{{\"id\": {replica.ReplicaId}" + (directory is null ? "" : $", \"directoryId\": \"{directory}\"")
                + (endpoints.Count == 0 ? "" : $", \"endpoints\": [\"{string.Join("\", \"", endpoints)}\"]") + "}",
            new Dictionary<string, object?> { ["id"] = replica.ReplicaId, ["directoryId"] = directory, ["endpoints"] = endpoints });
    }

    private static void PrintReplication(ToolRun run, Quorum quorum, Replica leader)
    {
        long now = run.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var table = new Table(
            TableLayout.Tabbed, new("NodeId"), new("DirectoryId"), new("LogEndOffset"), new("Lag"), new("LastFetchTimestamp"), new("LastCaughtUpTimestamp"), new("Status"));
        foreach (Replica each in quorum.CurrentVoters.Concat(quorum.Observers).OrderBy(each => each == leader ? 0 : 1))
        {
            string status = each == leader ? "Leader" : quorum.Observers.Contains(each) ? "Observer" : "Follower";
            table.Add(
                each.ReplicaId, each.ReplicaDirectoryId, each.LogEndOffset, leader.LogEndOffset - each.LogEndOffset, Time(each.LastFetchTimestamp), Time(each.LastCaughtUpTimestamp), status);
        }

        run.Print(table);

        Cell Time(long timestamp) => new(timestamp >= 0 && run.Arguments.Has("human-readable") ? $"{Math.Max(0, now - timestamp)} ms ago" : $"{timestamp}", timestamp);
    }
}
