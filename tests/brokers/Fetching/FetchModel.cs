using Compat.Brokers.Tests.Data;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Log.Flushing;
using Compat.Log.Timing;
using Compat.Replication.Partitions;
using Compat.Replication.Throttling;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Fetching;

/// <summary>A change whose notification the model removes, to prove that the comparison notices it.</summary>
public enum LostNotification
{
    None,
    Append,
    DeleteRecords,
    Retention,
    Truncation,
    Failure,
}

/// <summary>A broker whose partitions change at random while followers and consumers fetch. Everything runs on one thread.</summary>
internal sealed class FetchModel : IAsyncDisposable
{
    private const int MaxWaitMs = 500;
    private const int Topics = 5;

    private readonly DataFixture _fixture = new(flushes: new NoFlushes());
    private readonly Partition[] _partitions = new Partition[Topics];
    private readonly DeadlineQueue _deadlines;
    private readonly ReplicationQuota _quota;
    private readonly ModelClient[] _clients;
    private readonly Random _random;
    private readonly bool _scansAll;
    private readonly LostNotification _lost;
    private int _nextId = 100;

    public FetchModel(int seed, bool scansAll, LostNotification lost = LostNotification.None)
    {
        _random = new Random(seed);
        _scansAll = scansAll;
        _lost = lost;
        _deadlines = new DeadlineQueue(_fixture.Time);
        _quota = new ReplicationQuota(_fixture.Time, samples: 1, TimeSpan.FromDays(1));
        _quota.Record(int.MaxValue);
        var throttle = new ReplicationThrottle(1, _quota, _quota);
        _clients =
        [
            new(_fixture, _deadlines, 2, throttle),
            new(_fixture, _deadlines, 3, throttle),
            new(_fixture, _deadlines),
            new(_fixture, _deadlines) { Isolation = 1 },
            new(_fixture, _deadlines) { Rack = "near" },
        ];
        _fixture.AddBroker(2, "near");
        _fixture.AddBroker(3);
        for (int slot = 0; slot < Topics; slot++)
        {
            Create(slot);
        }
    }

    public long Reads => _fixture.Registry.Retired.FetchRequests + _partitions.Sum(partition => partition.Counters.FetchRequests);

    /// <summary>Takes a random step, and describes the responses and the leader's state after it.</summary>
    public string Step()
    {
        ModelClient client = _clients[_random.Next(_clients.Length)];
        Run(_random.Next(100) switch
        {
            < 76 => () => Fetch(client),
            < 88 => () => Pass(_random.Next(1, MaxWaitMs)),
            < 91 => () => ChangeClient(client),
            < 97 => ChangeLog,
            _ => (Action)ChangeCluster,
        });
        if (OneIn(200))
        {
            // The end of throttling wakes no fetch, so the waits end first.
            Run(() => Pass(MaxWaitMs + 1));
            _quota.BytesPerSecond = OneIn(2) ? 1 : ReplicationQuota.Unlimited;
        }

        string responses = string.Join(" | ", _clients.Select(each => each.Receive()));

        // Reading the followers' progress applies their skipped fetches, which must also work when it is rare.
        string leaders = OneIn(10) ? string.Join(" | ", _partitions.Select(Describe)) : "";
        return $"{responses} proposals={_fixture.IsrChanges.Proposals.Count} {leaders}";
    }

    public ValueTask DisposeAsync()
    {
        _deadlines.Dispose();
        return _fixture.DisposeAsync();
    }

    private static string Describe(Partition partition) =>
        $"high={partition.HighWatermark} low={partition.LowWatermark} sure={partition.IsSureToLead} {string.Concat(partition.ReadableFollowers(partition.HighWatermark))}";

    private bool OneIn(int count) => _random.Next(count) == 0;

    private void Pass(int ms) => _fixture.Time.Advance(TimeSpan.FromMilliseconds(ms));

    private void Run(Action action)
    {
        Array.ForEach(_clients, client => client.Burst.Begin());
        action();
        if (_scansAll)
        {
            // The reference depends on no notification: waits check after each step, and a closed session has no idle partitions.
            Array.ForEach(_partitions, partition => partition.NotifyWaiters());
            Array.ForEach(_clients, client => _fixture.Sessions.Find(client.SessionId)?.Close());
        }

        Array.ForEach(_clients, client => client.Burst.End(0));
    }

    private void Fetch(ModelClient client)
    {
        if (!client.IsWaiting)
        {
            client.Send(OneIn(3) ? MaxWaitMs : 0, minBytes: client.Rack.Length == 0 && OneIn(5) ? 150 : 1, maxBytes: OneIn(4) ? 1 : ModelClient.MaxBytes);
        }
    }

    private void ChangeClient(ModelClient client)
    {
        Partition partition = _partitions[_random.Next(Topics)];
        switch (_random.Next(14))
        {
            case 0: client.Reconnect(); break;
            case 1: client.Isolation ^= 1; break;
            case 2: client.Rack = OneIn(2) ? "near" : ""; break;
            case 3: client.Grant = new object(); break;
            case 4: client.Forget(partition.TopicId); break;
            case 5: _fixture.Sessions.Remove(client.SessionId); break;
            case 6: FetchLate(partition); break;
            default: client.Seek(partition, partition.HighWatermark + _random.Next(-1, 2)); break;
        }
    }

    private static void FetchLate(Partition partition) => partition.OnFollowerFetch(
        new FollowerFetch(2, -1, partition.Log.LogStartOffset, partition.Log.LogStartOffset, partition.NowMs), partition.Log.LogEndOffset);

    private void ChangeLog()
    {
        int slot = _random.Next(Topics);
        Partition partition = _partitions[slot];
        if (partition.Log.IsClosed || OneIn(50))
        {
            _fixture.RemoveTopic(partition.TopicId);
            Create(slot);
            return;
        }

        if (!partition.IsLeader)
        {
            Follow(partition);
            return;
        }

        switch (_random.Next(20))
        {
            case 0: partition.Log.Abandon(); break;
            case < 3: partition.Log.DeleteOldSegments(); break;
            case < 5 when _lost == LostNotification.DeleteRecords: partition.Log.DeleteRecordsBefore(-1); break;
            case < 5: partition.DeleteRecordsBefore(-1); break;
            case < 10: Transact(partition); break;
            case < 20 when _lost == LostNotification.Append: partition.Log.AppendAsLeader(_fixture.Batch("a"), partition.LeaderEpoch, AppendOrigin.Client, 0); break;
            default: partition.AppendAsLeader(_fixture.Batch("a"), 1, AppendOrigin.Client); break;
        }
    }

    private void Transact(Partition partition)
    {
        // A transaction's producer id is its first offset.
        PartitionLog log = partition.Log;
        for (long producer = 0; producer < log.LogEndOffset; producer++)
        {
            if (log.BeginVerification(producer, 0, bumpsEpoch: false, out var needed) == ErrorCode.None && needed is null)
            {
                partition.EndTransaction(new TransactionEnd(producer, 0, 0, IsCommitted: OneIn(2), 0));
                return;
            }
        }

        log.BeginVerification(log.LogEndOffset, 0, bumpsEpoch: false, out var verification);
        log.EndVerification(verification!, isVerified: true);
        using var builder = new RecordBatchBuilder { ProducerId = log.LogEndOffset, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
        Assert.Equal(ErrorCode.None, partition.AppendAsLeader(DataFixture.BatchOf(builder, "t"), 1, AppendOrigin.Client).ErrorCode);
    }

    private void Follow(Partition partition)
    {
        long end = partition.Log.LogEndOffset;
        if (OneIn(2) || end == partition.Log.LogStartOffset)
        {
            using var builder = new RecordBatchBuilder { BaseOffset = end, PartitionLeaderEpoch = partition.LeaderEpoch };
            partition.AppendAsFollower(partition.LeaderEpoch, new() { Records = DataFixture.BatchOf(builder, "f"), HighWatermark = end + 1 });
        }
        else if (OneIn(2))
        {
            partition.TruncateToDivergence(partition.LeaderEpoch, new(partition.Log.LatestEpoch, end - 1));
        }
        else if (_lost == LostNotification.Truncation)
        {
            partition.Log.TruncateTo(end - 1);
        }
        else
        {
            partition.ResetToLeader(partition.LeaderEpoch, 0, end - 1);
        }
    }

    private void ChangeCluster()
    {
        Partition partition = _partitions[_random.Next(Topics)];
        switch (_random.Next(10))
        {
            case < 6 when !partition.IsLeader:
                _fixture.Elect(partition.TopicId, 1);
                Array.ForEach(_clients, client => client.Seek(partition, partition.HighWatermark));
                break;
            case 0: _fixture.Elect(partition.TopicId, 2); break;
            case 1: _fixture.Replay(new PartitionChangeRecord { TopicId = partition.TopicId, PartitionId = 0, Isr = [1, _random.Next(2, 4)] }); break;
            case 2: _fixture.Configure(partition.TopicPartition.Topic, NextConfig()); break;
            case 3: _fixture.Replay(new RegisterBrokerRecord { BrokerId = 3, BrokerEpoch = _nextId++, Rack = OneIn(2) ? "near" : null, Fenced = OneIn(4) }); break;
            case 4:
                Pass(_random.Next(40_000));
                Array.ForEach(_partitions, each => each.RemoveLaggards());
                break;
            default: AnswerProposals(); break;
        }
    }

    private void AnswerProposals()
    {
        foreach (IsrProposal proposal in _fixture.IsrChanges.Proposals.Where(each => each.Partition.IsLeader))
        {
            if (OneIn(4))
            {
                proposal.Partition.OnIsrChangeResult(proposal, IsrChangeResult.Refused(ErrorCode.IneligibleReplica));
                continue;
            }

            _fixture.Replay(new PartitionChangeRecord { TopicId = proposal.Partition.TopicId, PartitionId = 0, Isr = [.. proposal.NewIsr.Select(member => member.BrokerId)] });
        }

        _fixture.IsrChanges.Proposals.Clear();
    }

    private LogConfig NextConfig() => LogConfig.Default with
    {
        RetentionBytes = 0,
        DeliveryDelayMs = OneIn(3) ? 3_000 : -1,
        MinInsyncReplicas = _random.Next(1, 4),
        LeaderThrottledReplicas = ThrottledReplicas.From(["*"]),
    };

    private void Create(int slot)
    {
        Partition partition = _fixture.AddReplicated($"t{slot}", new Uuid(1, (ulong)_nextId++), [1, 2, 3], [1, 2, 3], NextConfig());
        _partitions[slot] = partition;
        Array.ForEach(_clients, client => client.Seek(partition, 0));
        if (_lost == LostNotification.Retention)
        {
            partition.Log.OnSegmentsDeleted = null;
        }

        if (_lost == LostNotification.Failure)
        {
            partition.Log.OnFlushed = null;
        }
    }

    /// <summary>A finished flush notifies the waiters, which would hide a missing notification.</summary>
    private sealed class NoFlushes : IFlushScheduler
    {
        public void Schedule(string directory, Action flush)
        {
        }

        public void Dispose()
        {
        }
    }
}
