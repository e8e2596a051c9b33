using System.Text;
using Compat.Client.Peers;
using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Faults;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Producers;

/// <summary>
/// An idempotent producer that rests past its expiry, while compaction removes its last batch and keeps an earlier one.
/// A new replica then copies the log and is asked to lead. The producer must be able to go on.
/// </summary>
internal sealed class RestingProducer : IPart
{
    private const string Topic = "rested";
    private const string OverwrittenKey = "overwritten";
    private const int Replicas = 3;
    private const int TimeoutMs = 3_000;
    private const int ShortestPauseMs = 100;
    private const int LongestPauseMs = 700;

    private static readonly Choice Rests = new("resting-producer", 40);

    // The brokers must notice the expiry, and then compact the log once more.
    private static readonly TimeSpan AfterExpiry = TimeSpan.FromSeconds(3);
    private static readonly (string Name, string Value)[] Configs = [("cleanup.policy", "compact"), ("segment.ms", "300"), ("min.cleanable.dirty.ratio", "0.01")];

    private readonly SimulationContext _context;
    private readonly ClusterClient _client;
    private readonly BatchSender _resting;
    private readonly BatchSender _other;
    private readonly TimeSpan _rest;
    private readonly Queue<Func<Task>> _steps = [];
    private TimeSpan _wakesAt;
    private int _rounds;

    public RestingProducer(SimulationContext context)
    {
        _context = context;
        _client = new ClusterClient(context, context.NextClient(), "resting producer");
        _resting = new BatchSender(context, _client);
        _other = new BatchSender(context, _client);
        _rest = TimeSpan.FromMilliseconds(context.Plan.ExpiryMs!.Value) + AfterExpiry;
    }

    private bool IsResting => _context.Timeline.Elapsed < _wakesAt;

    public static bool IsChosen(Plan plan) => plan is { ExpiryMs: not null, Brokers: >= Replicas } && !LostBrokers.IsChosen(plan) && plan.Choices.Has(Rests);

    public async Task RunAsync()
    {
        await CreateAsync();
        await _resting.InitAsync();
        while (!_context.IsEnding)
        {
            await StepAsync();
        }
    }

    /// <summary>Short faults end before the first rest does, so the last round is completed here.</summary>
    public async Task CheckAsync(Driver driver)
    {
        await driver.CompleteAsync(FinishRoundAsync(), _rest + Driver.Patience, "the resting producer had gone on");
        await driver.SettleAsync(Driver.Patience, "after the resting producer");
    }

    private async Task FinishRoundAsync()
    {
        while (_steps.Count > 0)
        {
            await StepAsync();
        }
    }

    private async Task StepAsync()
    {
        if (_steps.Count == 0)
        {
            await BeginRoundAsync();
        }
        else if (IsResting)
        {
            await WriteAsync(_other, OverwrittenKey);
        }
        else
        {
            await _steps.Dequeue()();
        }

        await _client.PauseAsync(ShortestPauseMs, LongestPauseMs);
    }

    private async Task BeginRoundAsync()
    {
        _rounds++;
        await WriteAsync(_resting, $"kept {_rounds}");
        await WriteAsync(_resting, OverwrittenKey);
        _wakesAt = _context.Timeline.Elapsed + _rest;

        int[] brokers = [.. _context.Brokers.Select(broker => broker.Id)];
        _client.Random.Shuffle(brokers);
        _steps.Enqueue(() => AssignAsync(brokers[1..Replicas]));
        _steps.Enqueue(() => AssignAsync(brokers[..Replicas]));
        _steps.Enqueue(ElectAsync);
        _steps.Enqueue(GoOnAsync);
    }

    private async Task GoOnAsync()
    {
        await WriteAsync(_resting, OverwrittenKey);
        Reach.Mark("model: an expired producer went on");
    }

    private Task<Delivery> WriteAsync(BatchSender sender, string key) =>
        sender.DeliverAsync(Topic, 0, [(Encoding.ASCII.GetBytes(key), Encoding.ASCII.GetBytes($"{_rounds}"))]);

    private async Task CreateAsync()
    {
        var topic = new CreateTopicsRequest.CreatableTopic
        {
            Name = Topic,
            NumPartitions = 1,
            ReplicationFactor = Replicas,
            Configs = [.. Configs.Select(config => new CreateTopicsRequest.CreatableTopicConfig { Name = config.Name, Value = config.Value })],
        };
        while (true)
        {
            using PeerResult<CreateTopicsResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(new CreateTopicsRequest { TimeoutMs = TimeoutMs, Topics = [topic] }));
            if (answer.IsAnswered && answer.Response.Topics[0].ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists)
            {
                return;
            }

            await _client.PauseAsync(ShortestPauseMs, LongestPauseMs);
        }
    }

    private async Task AssignAsync(int[] replicas)
    {
        var request = new AlterPartitionReassignmentsRequest
        {
            TimeoutMs = TimeoutMs,
            Topics = [new() { Name = Topic, Partitions = [new() { PartitionIndex = 0, Replicas = [.. replicas] }] }],
        };
        using PeerResult<AlterPartitionReassignmentsResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(request));
    }

    private async Task ElectAsync()
    {
        var request = new ElectLeadersRequest { TimeoutMs = TimeoutMs, TopicPartitions = [new() { Topic = Topic, Partitions = [0] }] };
        using PeerResult<ElectLeadersResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(request));
    }
}
