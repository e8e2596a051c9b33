using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Simulation.Time;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Clients.Shares;

/// <summary>A worker of a share group: it reads a partition for a while, works on its records, rejects them or gives them back, is slow, or dies with them, and begins again.</summary>
internal sealed class ShareWorker
{
    /// <summary>How many there are.</summary>
    public const int Workers = 3;

    private const int FinalEpoch = -1;
    private const sbyte Accept = 1;
    private const sbyte Release = 2;
    private const sbyte Reject = 3;

    /// <summary>So often no record is unlucky enough to be given up.</summary>
    private const int MaxDeliveries = 25;

    /// <summary>From this delivery on a record is always worked on.</summary>
    private const int LastTry = 5;

    private readonly SimulationContext _context;
    private readonly SharedQueue _queue;
    private readonly string _name;
    private ClusterClient _client;
    private CoordinatorClient _coordinator;
    private int _process;
    private int _memberEpoch;

    public ShareWorker(SimulationContext context, SharedQueue queue, int number)
    {
        (_context, _queue, _name) = (context, queue, $"worker {number}");
        _client = new ClusterClient(context, context.NextClient(), _name);
        _coordinator = new CoordinatorClient(_client, SharedQueue.Group, type: 0);
    }

    private static ConfigResource Group => new(ConfigResourceType.Group, SharedQueue.Group);

    private TimeSpan Now => _context.Timeline.Elapsed;

    private string MemberId => $"{_name}-{_process}";

    public async Task RunAsync()
    {
        await _client.FindLeaderAsync(SimulationContext.Topic, 0);
        while (!await TryConfigureAsync())
        {
            await _client.PauseAsync(50, 200);
        }

        // A leader that has not applied the setting yet starts the group at the end of its partition, as in Kafka.
        while (_context.Brokers.Any(broker => broker.Ready?.Parts.Image.Configs.Of(Group).ContainsKey("share.auto.offset.reset") == false))
        {
            await _client.PauseAsync(1, 10);
        }

        while (!_queue.IsOver)
        {
            await HeartbeatAsync();
            if (_memberEpoch > 0)
            {
                await ReadAsync(_client.Random.Next(SimulationContext.Partitions));
            }

            await _client.PauseAsync(10, 300);
        }
    }

    /// <summary>Has the group read everything from the beginning.</summary>
    private async Task<bool> TryConfigureAsync()
    {
        using PeerResult<IncrementalAlterConfigsResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new()
                {
                    ResourceType = (sbyte)ConfigResourceType.Group,
                    ResourceName = SharedQueue.Group,
                    Configs =
                    [
                        new() { Name = "share.auto.offset.reset", Value = "earliest" },
                        new() { Name = "share.delivery.count.limit", Value = $"{MaxDeliveries}" },
                        new() { Name = "errors.deadletterqueue.topic.name", Value = SharedQueue.DeadLetters },
                        new() { Name = "errors.deadletterqueue.keep.record.enable", Value = "true" },
                    ],
                },
            ],
        }));
        return answer.IsAnswered && answer.Response.Responses[0].ErrorCode == ErrorCode.None;
    }

    private async Task HeartbeatAsync()
    {
        ErrorCode error = await _coordinator.AskAsync(
            ClusterClient.Request(new ShareGroupHeartbeatRequest
            {
                GroupId = SharedQueue.Group,
                MemberId = MemberId,
                MemberEpoch = _memberEpoch,
                SubscribedTopicNames = _memberEpoch == 0 ? [SimulationContext.Topic] : null,
            }),
            response => response.ErrorCode,
            response => _memberEpoch = response.MemberEpoch);
        if (error is ErrorCode.UnknownMemberId or ErrorCode.FencedMemberEpoch)
        {
            _memberEpoch = 0;
        }

        if (error != ErrorCode.None)
        {
            _context.Story.Tell(_name, $"is answered {error} to its heartbeat");
        }
    }

    private async Task ReadAsync(int partition)
    {
        int leader = await _client.FindLeaderAsync(SimulationContext.Topic, partition);
        var reading = new ShareReading($"{_name} of process {_process}", partition, leader);
        List<ShareDelivery>? held = [];
        int last = _client.Random.Next(1, 8);
        for (int epoch = 0; epoch <= last; epoch++)
        {
            held = await AskAsync(reading, epoch == last ? FinalEpoch : epoch, held);
            if (held is null)
            {
                await _client.FindLeaderAsync(SimulationContext.Topic, partition, again: true);
                return;
            }

            int chance = _context.IsEnding ? 0 : _client.Random.Next(60);
            if (chance == 1)
            {
                Die();
                return;
            }

            // Now and then for longer than it may.
            await _client.PauseAsync(0, chance == 2 ? 2 * (int)SharedQueue.Lock.TotalMilliseconds : 200);
        }
    }

    /// <summary>Says what has become of records and asks for more; null if the session is over.</summary>
    private async Task<List<ShareDelivery>?> AskAsync(ShareReading reading, int epoch, List<ShareDelivery> held)
    {
        (ShareDelivery Delivery, sbyte Type)[] answers = [.. held.Select(delivery => (delivery, Work(delivery)))];
        bool wasLeader = _queue.IsLedBy(reading.Broker, reading.Partition);
        (int Leader, int Epoch) before = _queue.LeaderOf(reading.Partition);
        TimeSpan askedAt = Now;
        using PeerResult<ShareFetchResponse> answer = await _client.AskAsync(reading.Broker, ClusterClient.Request(Request(reading, epoch, answers)));
        if (!answer.IsAnswered || answer.Response.ErrorCode is not ErrorCode.None)
        {
            Judge(reading, answer.IsAnswered ? answer.Response.ErrorCode : ErrorCode.NetworkException);
            return null;
        }

        if (epoch > 0)
        {
            _queue.Tell(rule => rule.OnContinued(reading, askedAt));
        }

        ShareFetchResponse.PartitionData? data = answer.Response.Responses.SelectMany(topic => topic.Partitions).FirstOrDefault();
        Judge(reading, data?.ErrorCode ?? ErrorCode.None);
        Judge(reading, data?.AcknowledgeErrorCode ?? ErrorCode.None);
        if (data?.AcknowledgeErrorCode is null or ErrorCode.None)
        {
            Array.ForEach(answers, each => _queue.Tell(rule => rule.OnNoted(each.Delivery, each.Type != Release, Now)));
        }

        bool isLeader = wasLeader && before == _queue.LeaderOf(reading.Partition);
        return data is { ErrorCode: not ErrorCode.None } ? null : Take(reading, data, askedAt, isLeader ? before.Epoch : null);
    }

    private List<ShareDelivery> Take(ShareReading reading, ShareFetchResponse.PartitionData? data, TimeSpan askedAt, int? leaderEpoch)
    {
        var taken = new List<ShareDelivery>();
        foreach (ShareFetchResponse.AcquiredRecords acquired in data?.AcquiredRecords ?? [])
        {
            for (long offset = acquired.FirstOffset; offset <= acquired.LastOffset; offset++)
            {
                int count = _context.Mutant == Mutant.UncountedDeliveries ? 1 : acquired.DeliveryCount;
                taken.Add(new ShareDelivery(reading, offset, count, askedAt, Now, leaderEpoch));
                _queue.Tell(rule => rule.OnDelivered(taken[^1]));
                if (_context.Mutant == Mutant.SharedLocks)
                {
                    var another = new ShareReading("another worker", reading.Partition, reading.Broker);
                    _queue.Tell(rule => rule.OnDelivered(taken[^1] with { Reading = another, Count = count + 1 }));
                }
            }
        }

        return taken;
    }

    /// <summary>What becomes of the record.</summary>
    private sbyte Work(ShareDelivery delivery)
    {
        sbyte type = _context.IsEnding || delivery.Count >= LastTry ? Accept : _client.Random.Next(20) switch
        {
            0 or 1 => Release,
            2 => Reject,
            _ => Accept,
        };
        if (type == Accept && !(_context.Mutant == Mutant.SwallowedRecords && delivery.Offset % 50 == 49))
        {
            _queue.Work(delivery);
        }

        _queue.Tell(rule => rule.OnAnswering(delivery));
        return type;
    }

    private ShareFetchRequest Request(ShareReading reading, int epoch, (ShareDelivery Delivery, sbyte Type)[] answers) => new()
    {
        GroupId = SharedQueue.Group,
        MemberId = MemberId,
        ShareSessionEpoch = epoch,
        MaxWaitMs = epoch == FinalEpoch ? 0 : 200,
        MinBytes = 1,
        MaxRecords = _client.Random.Next(1, 100),
        BatchSize = 20,
        Topics =
        [
            new()
            {
                TopicId = _client.TopicId(SimulationContext.Topic),
                Partitions =
                [
                    new()
                    {
                        PartitionIndex = reading.Partition,
                        AcknowledgementBatches =
                        [
                            .. answers.Where(each => !(each.Type == Accept && _context.Mutant == Mutant.SilentAcknowledgements))
                                .OrderBy(each => each.Delivery.Offset)
                                .Select(each => new ShareFetchRequest.AcknowledgementBatch
                                {
                                    FirstOffset = each.Delivery.Offset, LastOffset = each.Delivery.Offset, AcknowledgeTypes = [each.Type],
                                }),
                        ],
                    },
                ],
            },
        ],
    };

    /// <summary>kill -9, and another process after it.</summary>
    private void Die()
    {
        _client.Kill();
        _process++;
        _memberEpoch = 0;
        _client = new ClusterClient(_context, _context.NextClient(), _name);
        _coordinator = new CoordinatorClient(_client, SharedQueue.Group, type: 0);
    }

    private void Judge(ShareReading reading, ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            _context.Story.Tell(_name, $"is answered {error} for {SimulationContext.NameOf(reading.Partition)} by node {reading.Broker}");
        }

        if (error is not (ErrorCode.None or ErrorCode.NetworkException or ErrorCode.ShareSessionNotFound or ErrorCode.InvalidShareSessionEpoch or ErrorCode.InvalidRecordState)
            && !error.IsRetriable())
        {
            throw new SimulationException($"{reading} was answered {error}");
        }
    }
}
