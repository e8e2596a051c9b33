using System.Collections.Concurrent;
using Confluent.Kafka;

namespace Compat.Clients.Tests.Drivers;

/// <summary>A consumer of librdkafka in this process, on a thread of its own, whose partitions the broker assigns (group.protocol=consumer).</summary>
internal sealed class AssignedConsumer : IAsyncDisposable
{
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(50);

    private readonly CancellationTokenSource _ending = new();
    private readonly ConsumerConfig _config;
    private readonly string _topic;
    private readonly Task _running;
    private readonly ConcurrentQueue<string> _troubles = new();
    private volatile TopicPartition[] _owned = [];
    private volatile bool _crashes;
    private int _assignments;

    /// <summary>Starts a consumer that subscribes to a topic, or to a pattern that begins with ^.</summary>
    public AssignedConsumer(string bootstrap, string group, string topic, Action<ConsumerConfig>? configure = null)
    {
        _topic = topic;
        _config = new ConsumerConfig
        {
            BootstrapServers = bootstrap,
            GroupId = group,
            GroupProtocol = GroupProtocol.Consumer,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            ReconnectBackoffMaxMs = 500,
            FetchWaitMaxMs = 50,
            TopicMetadataRefreshIntervalMs = 1000,
        };
        configure?.Invoke(_config);
        _running = Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>The partitions that it reads now.</summary>
    public IReadOnlyCollection<TopicPartition> Owned => _owned;

    /// <summary>The values that it has read, in order, with duplicates.</summary>
    public ConcurrentQueue<string> Values { get; } = new();

    /// <summary>How often it was given partitions.</summary>
    public int Assignments => Volatile.Read(ref _assignments);

    /// <summary>Errors that ended it, or that it was told.</summary>
    public IReadOnlyCollection<string> Troubles => _troubles;

    public override string ToString() => $"owns {string.Join(' ', _owned.Select(partition => $"{partition.Topic}-{partition.Partition}"))}; {string.Join("; ", _troubles)}";

    /// <summary>Ends it: it leaves the group, or is gone without a word.</summary>
    public async Task EndAsync(bool crashes)
    {
        _crashes = crashes;
        await _ending.CancelAsync();
        await _running.WaitAsync(Wait.Limit);
        _owned = [];
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync(crashes: false);
        _ending.Dispose();
    }

    private void Run()
    {
        IConsumer<Null, string> consumer = new ConsumerBuilder<Null, string>(_config)
            .SetErrorHandler((_, error) => _troubles.Enqueue(error.Reason))
            .SetPartitionsAssignedHandler((_, partitions) => Interlocked.Add(ref _assignments, partitions.Count))
            .Build();
        using FreedLater end = new(consumer);
        consumer.Subscribe(_topic);
        while (!_ending.IsCancellationRequested)
        {
            try
            {
                if (consumer.Consume(PollTimeout) is { } result)
                {
                    Values.Enqueue(result.Message.Value);
                    consumer.Commit(result);
                }
            }
            catch (KafkaException e)
            {
                _troubles.Enqueue(e.Error.ToString());
                if (e.Error.IsFatal)
                {
                    return;
                }
            }

            _owned = [.. consumer.Assignment.Select(partition => new TopicPartition(partition.Topic, partition.Partition.Value))];
        }

        if (!_crashes)
        {
            consumer.CloseInTime();
        }
    }
}
