using Compat.Cluster.Tests.Chaos;
using Compat.Cluster.Tests.Chaos.Clients;
using Confluent.Kafka;

namespace Compat.Cluster.Tests.Workloads;

/// <summary>A member of a group whose partitions the broker assigns. It reads, commits, and checks where it begins.</summary>
internal sealed class AssignedMember
{
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan CommitInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan AssignmentTimeout = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _ending = new();
    private readonly string _name;
    private readonly string _topic;
    private readonly PartitionClaims _claims;
    private readonly GroupProgress _progress;
    private readonly Findings _findings;
    private readonly Dictionary<int, long> _mayBeginAt = [];
    private readonly Dictionary<int, long> _read = [];
    private readonly Task _running;
    private volatile bool _crashes;
    private bool _wasAssigned;

    // A closing librdkafka leaves the group after the first rebalance callback that it serves, even if that one is an assignment or a partial revocation
    // from before the close. The callback that revokes the rest comes after the leave, or never.
    private bool _isClosing;

    public AssignedMember(string name, string bootstrap, string topic, PartitionClaims claims, GroupProgress progress, Findings findings)
    {
        _name = name;
        _topic = topic;
        _claims = claims;
        _progress = progress;
        _findings = findings;
        ConsumerConfig config = new()
        {
            BootstrapServers = bootstrap,
            ClientId = name,
            GroupId = topic,
            GroupProtocol = GroupProtocol.Consumer,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            ReconnectBackoffMaxMs = 500,
            SocketTimeoutMs = 10_000,
            FetchWaitMaxMs = 100,
        };
        _running = Task.Factory.StartNew(() => Run(config), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Stops the member. It leaves the group unless it crashes.</summary>
    public async Task EndAsync(bool crashes)
    {
        _crashes = crashes;
        await _ending.CancelAsync();
        await _running;
        _ending.Dispose();
    }

    private void Run(ConsumerConfig config)
    {
        IConsumer<Null, long> consumer = new ConsumerBuilder<Null, long>(config)
            .SetErrorHandler((_, error) => Note(error))
            .SetPartitionsAssignedHandler((_, partitions) => OnAssigned(partitions))
            .SetPartitionsRevokedHandler((each, partitions) =>
            {
                Commit(each);
                Release(partitions);
            })
            .SetPartitionsLostHandler((_, partitions) =>
            {
                _read.Clear();
                Release(partitions);
            })
            .Build();
        using FreedLater end = new(consumer);
        consumer.Subscribe(_topic);
        long committedAt = TimeProvider.System.GetTimestamp();
        long startedAt = committedAt;

        // librdkafka can hang if it closes while its first assignment arrives.
        while (!_ending.IsCancellationRequested || (!_wasAssigned && TimeProvider.System.GetElapsedTime(startedAt) < AssignmentTimeout))
        {
            try
            {
                OnRead(consumer.Consume(PollTimeout));
            }
            catch (ConsumeException e)
            {
                Note(e.Error);
            }

            if (TimeProvider.System.GetElapsedTime(committedAt) > CommitInterval)
            {
                Commit(consumer);
                committedAt = TimeProvider.System.GetTimestamp();
            }
        }

        if (!_crashes)
        {
            _isClosing = true;
            consumer.CloseInTime();
        }

        _claims.ReleaseAll(_name);
    }

    private void OnAssigned(List<TopicPartition> partitions)
    {
        if (_isClosing)
        {
            _claims.ReleaseAll(_name);
            return;
        }

        _wasAssigned |= partitions.Count > 0;
        _claims.Claim(_name, partitions.Select(partition => partition.Partition.Value));
        foreach (TopicPartition partition in partitions)
        {
            _mayBeginAt[partition.Partition] = _progress.Assign(partition.Partition);
        }
    }

    private void Release(List<TopicPartitionOffset> partitions)
    {
        if (_isClosing)
        {
            _claims.ReleaseAll(_name);
        }
        else
        {
            _claims.Release(_name, partitions.Select(partition => partition.Partition.Value));
        }
    }

    private void OnRead(ConsumeResult<Null, long>? result)
    {
        if (result is null)
        {
            return;
        }

        if (_mayBeginAt.Remove(result.Partition, out long lowest) && result.Offset < lowest)
        {
            _findings.Add($"{_name}: partition {result.Partition.Value} began at {result.Offset.Value} although {lowest} was committed");
        }

        _read[result.Partition] = result.Offset + 1;
    }

    private void Commit(IConsumer<Null, long> consumer)
    {
        if (_read.Count == 0)
        {
            return;
        }

        KeyValuePair<int, long>[] offsets = [.. _read];
        _read.Clear();
        try
        {
            consumer.Commit(offsets.Select(offset => new TopicPartitionOffset(_topic, offset.Key, offset.Value)));
            Array.ForEach(offsets, offset => _progress.Acknowledge(offset.Key, offset.Value));
        }
        catch (KafkaException e)
        {
            Note(e.Error);
            Array.ForEach(offsets, offset => _progress.Lose(offset.Key, offset.Value));
        }
    }

    private void Note(Error error)
    {
        if (error.IsFatal)
        {
            _findings.Add($"{_name}: {error.Code}: {error.Reason}");
        }
        else
        {
            _findings.Count($"{error.Code}");
        }
    }
}
