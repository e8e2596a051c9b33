using Compat.Brokers.Peers;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;

namespace Compat.Web.Console.Records;

/// <summary>A topic's partitions on one leader: this broker, or a foreign broker for which it reads. Callers check the rights.</summary>
internal sealed class LeaderLogs(
    ConsoleCall call, TopicImage topic, ForeignLeader? foreign, Dictionary<TopicPartition, ForeignBounds> bounds)
{
    private const string LeaderParameter = "leader";

    /// <summary>Runs a route on a leader. This broker runs it in place of a foreign one.</summary>
    public static async Task<BrokerReply> AskAsync(
        ConsoleCall call, int leader, string path, ReadOnlyMemory<byte> body = default, int timeoutMs = ConsoleCall.AskTimeoutMs)
    {
        (ForeignLeader? foreignLeader, string? problem) = await call.Host.ProbeLeaderAsync(leader);
        if (problem is not null)
        {
            return new BrokerReply(leader, 503, default, problem);
        }

        if (foreignLeader is null)
        {
            return await call.AskAsync(leader, path, body: body, timeoutMs: timeoutMs);
        }

        char separator = path.Contains('?') ? '&' : '?';
        return await call.AskAsync(call.Host.NodeId, $"{path}{separator}{LeaderParameter}={leader}", body: body);
    }

    /// <summary>The logs for a route that <see cref="AskAsync"/> has called.</summary>
    public static async Task<LeaderLogs> OpenAsync(ConsoleCall call, TopicImage topic)
    {
        int leader = (int)(call.Number(LeaderParameter, 0, int.MaxValue) ?? call.Host.NodeId);
        return await TryOpenAsync(call, topic, leader) ?? throw ConsoleException.Unavailable($"Broker {leader} is down.");
    }

    /// <summary>The logs of a leader; null if that broker has to be asked.</summary>
    public static async Task<LeaderLogs?> TryOpenAsync(ConsoleCall call, TopicImage topic, int leader)
    {
        if (leader == call.Host.NodeId)
        {
            return new LeaderLogs(call, topic, foreign: null, []);
        }

        (ForeignLeader? foreign, string? problem) = await call.Host.ProbeLeaderAsync(leader);
        if (problem is not null)
        {
            throw ConsoleException.Unavailable(problem);
        }

        if (foreign is null)
        {
            return null;
        }

        return new LeaderLogs(call, topic, foreign, await foreign.ReadBoundsAsync([.. foreign.PartitionsOf(topic)], call.Aborted));
    }

    /// <summary>A partition's log; null if the leader cannot read it.</summary>
    public IRecordLog? Find(int index)
    {
        if (foreign is null)
        {
            call.Host.Partitions.TryGet(topic.Id, index, out Partition? local);
            return local is { IsLeader: true, Log.IsClosed: false } ? new LocalLog(local.Log) : null;
        }

        var partition = new TopicPartition(topic.Name, index);
        ForeignBounds? found = bounds.GetValueOrDefault(partition);
        return found is { Error: ErrorCode.None } ? new ForeignLog(foreign, partition, found, call.Aborted) : null;
    }

    /// <summary>Why <see cref="Find"/> has no log.</summary>
    public string ExplainMissing(int index) => bounds.TryGetValue(new TopicPartition(topic.Name, index), out ForeignBounds? found)
        ? foreign!.Explain(found.Error)
        : $"Broker {foreign?.Id ?? call.Host.NodeId} does not lead the partition yet, or no longer.";

    /// <summary>Runs a few reads. Those of a foreign leader wait for the network, so they get a thread of their own.</summary>
    public Task RunAsync(Action read)
    {
        if (foreign is not null)
        {
            return Worker.Run(read);
        }

        read();
        return Task.CompletedTask;
    }
}
