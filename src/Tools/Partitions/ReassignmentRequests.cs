using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;
using Ongoing = Compat.Wire.Messages.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;

namespace Compat.Tools.Partitions;

/// <summary>Reads and changes the brokers and log directories of replicas.</summary>
internal sealed class ReassignmentRequests(ToolRun run, KafkaClient client)
{
    private readonly Dictionary<string, string> _directories = [];
    private readonly List<int> _describedBrokers = [];

    /// <summary>The partitions that are moving between brokers.</summary>
    public async Task<Dictionary<TopicPartition, Ongoing>> ListAsync()
    {
        run.Call = "listPartitionReassignments";
        ListPartitionReassignmentsResponse response = await client.SendAsync(Destination.Controller, new ListPartitionReassignmentsRequest { TimeoutMs = client.RequestTimeoutMs });
        ToolException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        Dictionary<TopicPartition, Ongoing> ongoing = [];
        response.Topics.ForEach(topic => topic.Partitions.ForEach(each => ongoing[new(topic.Name, each.PartitionIndex)] = each));
        return ongoing;
    }

    /// <summary>The replicas of all partitions of some topics.</summary>
    public async Task<Dictionary<TopicPartition, List<int>>> ReplicasAsync(IEnumerable<string> topics, bool mustExist)
    {
        run.Call = "describeTopics";
        Dictionary<TopicPartition, List<int>> replicas = [];
        foreach (TopicMetadata topic in await client.DescribeTopicsAsync([.. topics.Distinct()]))
        {
            bool isUnknown = topic.Error == ErrorCode.UnknownTopicOrPartition;
            ToolException.ThrowIfError(isUnknown && !mustExist ? ErrorCode.None : topic.Error, isUnknown ? $"Topic {topic.Name} not found." : null);
            foreach (MetadataResponse.MetadataResponsePartition partition in topic.Partitions)
            {
                replicas[new(topic.Name, partition.PartitionIndex)] = partition.ReplicaNodes;
            }
        }

        return replicas;
    }

    /// <summary>The log directory of a replica, or of its copy that is being built; null if there is none. Each broker is asked once.</summary>
    public async Task<string?> DirectoryAsync(TopicPartition partition, int broker, bool future = false)
    {
        if (!_describedBrokers.Contains(broker))
        {
            _describedBrokers.Add(broker);
            foreach (DescribeLogDirsResponse.DescribeLogDirsResult directory in await LogDirsTool.DescribeAsync(run, client, broker))
            {
                directory.Topics.ForEach(topic => topic.Partitions.ForEach(each => _directories[Key(new(topic.Name, each.PartitionIndex), each.IsFutureKey)] = directory.LogDir));
            }
        }

        return _directories.GetValueOrDefault(Key(partition, future));

        string Key(TopicPartition replica, bool isFuture) => $"{replica} {broker} {isFuture}";
    }

    /// <summary>Starts or cancels reassignments, and returns a line for each partition that failed.</summary>
    public async Task<List<string>> AlterAsync(List<Assignment> plan, bool cancel, bool mayChangeFactor = true)
    {
        var request = new AlterPartitionReassignmentsRequest { TimeoutMs = client.RequestTimeoutMs, AllowReplicationFactorChange = mayChangeFactor };
        foreach (IGrouping<string, Assignment> topic in plan.GroupBy(each => each.Partition.Topic))
        {
            request.Topics.Add(new() { Name = topic.Key });
            foreach (Assignment each in topic)
            {
                request.Topics[^1].Partitions.Add(new() { PartitionIndex = each.Partition.Partition, Replicas = cancel ? null : each.Replicas });
            }
        }

        run.Call = "alterPartitionReassignments";
        AlterPartitionReassignmentsResponse response = await client.SendAsync(Destination.Controller, request);
        ToolException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        return
        [
            .. from topic in response.Responses
               from each in topic.Partitions
               where each.ErrorCode != ErrorCode.None
               select $"{topic.Name}-{each.PartitionIndex}: {each.ErrorMessage ?? JavaText.MessageOf(each.ErrorCode)}",
        ];
    }

    /// <summary>Starts moves between log directories. A broker refuses one until it knows of its new replica, so this retries until --timeout.</summary>
    public async Task MoveAsync(List<ReplicaMove> moves)
    {
        long start = run.Time.GetTimestamp(), timeoutMs = run.Arguments.Long("timeout")!.Value;
        run.Call = "alterReplicaLogDirs";
        while (true)
        {
            foreach (ReplicaMove move in moves.ToList())
            {
                var request = new AlterReplicaLogDirsRequest();
                request.Dirs.Add(new() { Path = move.Directory, Topics = [new() { Name = move.Partition.Topic, Partitions = [move.Partition.Partition] }] });
                AlterReplicaLogDirsResponse response = await client.SendAsync(new Destination.Broker(move.Broker), request);
                ErrorCode error = response.Results is [{ Partitions: [var result] }] ? result.ErrorCode : ErrorCode.UnknownServerError;
                if (error == ErrorCode.None)
                {
                    run.Out.WriteLine($"Successfully started moving log directory to {move.Directory} for replica {move.Partition} with broker {move.Broker} ");
                    moves.Remove(move);
                }
                else if (error != ErrorCode.ReplicaNotAvailable)
                {
                    throw new ToolException($"Failed to alter dir for {move}\nCaused by: {ToolException.Of(error).WithClass}");
                }
            }

            if (moves.Count == 0)
            {
                return;
            }

            await (run.Time.GetElapsedTime(start).TotalMilliseconds < timeoutMs
                ? Task.Delay(TimeSpan.FromMilliseconds(100), run.Time, run.Interrupted)
                : throw new ToolException($"Timed out before log directory move{(moves.Count == 1 ? "" : "s")} could be started for: {string.Join(',', moves)}"));
        }
    }
}
