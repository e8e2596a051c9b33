using System.Globalization;
using System.Text;
using Compat.Client.Peers;
using Compat.Replication.Partitions;
using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Invariants;
using Compat.Simulation.Nodes;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Simulation.Unclean;

/// <summary>Writes to a topic that prefers availability: it has two replicas, one of them is enough, and either may be elected.</summary>
internal sealed class UncleanTopic(SimulationContext context) : IPart
{
    public const string Name = "unclean";

    private const string BySetting = "setting";
    private const string ByRequest = "request";
    private const sbyte UncleanElection = 1;
    private const int TimeoutMs = 1_000;

    private static readonly Choice Election = new("unclean", 20, BySetting, ByRequest);

    private readonly UncleanHistory _history = new();
    private readonly ClusterClient _client = new(context, context.NextClient(), Name);

    /// <summary>Its one partition.</summary>
    public static TopicPartition Only { get; } = new(Name, 0);

    public IEnumerable<Invariant> Invariants => [_history];

    /// <summary>How many records were acknowledged.</summary>
    public int Acknowledged { get; private set; }

    private bool IsBySetting => context.Choices.Pick(Election) == BySetting;

    public static bool IsChosen(Plan plan) => plan.Brokers >= 3 && plan.Choices.Has(Election);

    public async Task RunAsync()
    {
        while (!await TryCreateAsync())
        {
            await _client.PauseAsync(50, 200);
        }

        while (!context.IsEnding)
        {
            if (!await TryWriteAsync())
            {
                await FindLeaderAsync();
            }

            await _client.PauseAsync(20, 300);
        }
    }

    public async Task CheckAsync(Driver driver)
    {
        await driver.SettleAsync(Driver.Patience, "before the replicas of unclean elections were compared");
        await driver.UntilAsync(() => Replicas().DistinctBy(each => each.Partition.Log.LogEndOffset).Count() == 1, Driver.Patience, $"the replicas of {Name} had one end");
        driver.CheckInvariants();
        _history.CheckEnd(Replicas());
    }

    public List<(SimulatedBroker Broker, Partition Partition)> Replicas() => Invariant.ReplicasOf(context.Brokers).FindAll(each => each.Partition.TopicPartition == Only);

    private async Task<bool> TryCreateAsync()
    {
        var topic = new CreateTopicsRequest.CreatableTopic
        {
            Name = Name,
            NumPartitions = 1,
            ReplicationFactor = 2,
            Configs =
            [
                new() { Name = "min.insync.replicas", Value = "1" },
                new() { Name = "segment.ms", Value = "2000" },
                new() { Name = "unclean.leader.election.enable", Value = IsBySetting ? "true" : "false" },
            ],
        };
        using PeerResult<CreateTopicsResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(new CreateTopicsRequest { TimeoutMs = TimeoutMs, Topics = [topic] }));
        return answer.IsAnswered && answer.Response.Topics[0].ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists;
    }

    private async Task FindLeaderAsync()
    {
        if (!await _client.RefreshAsync(Name) || _client.LeaderOf(Name, 0) is not null || IsBySetting)
        {
            return;
        }

        var request = new ElectLeadersRequest { ElectionType = UncleanElection, TimeoutMs = TimeoutMs, TopicPartitions = [new() { Topic = Name, Partitions = [0] }] };
        using PeerResult<ElectLeadersResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(1, request));
    }

    /// <summary>Sends a record once, so that the log may have it only once.</summary>
    private async Task<bool> TryWriteAsync()
    {
        if (_client.LeaderOf(Name, 0) is not { } leader)
        {
            return false;
        }

        // A deposed leader can still acknowledge, so its epoch counts and not the time.
        int epoch = context.Brokers.FirstOrDefault(broker => broker.Id == leader)?.Ready?.Parts.Image.Topics.Partition(Only)?.LeaderEpoch ?? -1;
        long value = _history.NextValue();
        using var builder = new RecordBatchBuilder();
        builder.Append(_client.Clock.GetUtcNow().ToUnixTimeMilliseconds(), null, Encoding.UTF8.GetBytes(value.ToString(CultureInfo.InvariantCulture)));
        var request = new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = TimeoutMs,
            TopicData = [new() { Name = Name, TopicId = _client.TopicId(Name), PartitionData = [new() { Index = 0, Records = builder.Build() }] }],
        };
        using PeerResult<ProduceResponse> answer = await _client.AskAsync(leader, ClusterClient.Request(request));
        if (!answer.IsAnswered || answer.Response.Responses[0].PartitionResponses[0] is not { ErrorCode: ErrorCode.None } produced)
        {
            return false;
        }

        _history.Acknowledge(value, produced.BaseOffset, epoch);
        Acknowledged++;
        return true;
    }
}
