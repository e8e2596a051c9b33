using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Following;

/// <summary>
/// Replicates the partitions that this broker follows. Each leader has num.replica.fetchers fetchers, each for many partitions,
/// and as many again while some partitions are catching up. The partition registry notifies it of metadata changes.
/// </summary>
public sealed class FollowerFetchers : IPartitionListener, IAsyncDisposable
{
    private readonly FetcherEnvironment _environment;
    private readonly Lock _lock = new();
    private readonly Dictionary<Partition, (LeaderFetcher Fetcher, int LeaderId, int LeaderEpoch)> _assigned = [];
    private readonly Dictionary<(int LeaderId, int Index, FollowerPace Pace), LeaderFetcher> _fetchers = [];
    private readonly HashSet<LeaderFetcher> _changedFetchers = [];
    private readonly List<Task> _ending = [];
    private int _fetchersPerLeader;
    private bool _isStopped;

    /// <summary>Starts without partitions.</summary>
    /// <param name="options">How to fetch.</param>
    /// <param name="peers">The other brokers.</param>
    /// <param name="endpointOf">A broker's inter-broker endpoint; null while it is unknown.</param>
    /// <param name="brokerEpoch">The epoch of this broker's registration.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">The logger.</param>
    /// <param name="onLost">Called as soon as the connection to a leader breaks. It must not block.</param>
    public FollowerFetchers(
        ReplicaFetchOptions options,
        IPeers peers,
        Func<int, BrokerEndpoint?> endpointOf,
        Func<long> brokerEpoch,
        TimeProvider time,
        ILogger<FollowerFetchers> logger,
        Action<int>? onLost = null)
    {
        _environment = new FetcherEnvironment(options, peers, endpointOf, brokerEpoch, time, logger, Move, onLost);
        _fetchersPerLeader = options.FetchersPerLeader;
    }

    /// <summary>num.replica.fetchers: the number of concurrent fetches to one leader. A change redistributes the partitions.</summary>
    public int FetchersPerLeader
    {
        get => Volatile.Read(ref _fetchersPerLeader);
        set
        {
            lock (_lock)
            {
                if (_isStopped || value == _fetchersPerLeader)
                {
                    return;
                }
                _fetchersPerLeader = value;
                foreach ((Partition partition, var now) in _assigned.ToArray())
                {
                    Release(partition);
                    _changedFetchers.Add(Assign(partition, now.LeaderId, now.LeaderEpoch, now.Fetcher.Pace));
                }
                WakeChangedFetchers();
            }
        }
    }

    /// <inheritdoc/>
    public void OnLeading(Partition partition) => Release(partition);

    /// <inheritdoc/>
    public void OnReplicaRemoved(Partition partition) => Release(partition);

    /// <inheritdoc/>
    public void OnFollowing(Partition partition)
    {
        (int leaderId, int leaderEpoch) = (partition.LeaderId, partition.LeaderEpoch);
        lock (_lock)
        {
            if (_assigned.TryGetValue(partition, out var now) && (now.LeaderId, now.LeaderEpoch) == (leaderId, leaderEpoch))
            {
                return;
            }
            Release(partition);
            if (_isStopped || partition.Log.IsFailed || leaderId == PartitionRegistration.NoLeader || leaderId == _environment.Options.BrokerId)
            {
                return;
            }
            _changedFetchers.Add(Assign(partition, leaderId, leaderEpoch, FollowerPace.InStep));
        }
    }

    /// <inheritdoc/>
    public void OnImageApplied(MetadataImage image)
    {
        lock (_lock)
        {
            WakeChangedFetchers();
        }
    }

    /// <summary>
    /// Stops following the partitions whose logs have failed. An idle one would keep fetching at its log end, and the leader would consider it in sync.
    /// </summary>
    public void ReleaseFailed()
    {
        lock (_lock)
        {
            foreach (Partition failed in _assigned.Keys.Where(partition => partition.Log.IsFailed).ToArray())
            {
                Release(failed);
            }
            EndIdle();
        }
    }

    /// <summary>Stops all fetchers; no log is appended to afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        Task[] ending;
        lock (_lock)
        {
            _isStopped = true;
            ending = [.. _ending, .. _fetchers.Values.Select(fetcher => fetcher.DisposeAsync().AsTask())];
            _fetchers.Clear();
        }
        await Task.WhenAll(ending).ConfigureAwait(false);
        Partition[] followed;
        lock (_lock)
        {
            followed = [.. _assigned.Keys];
        }
        Array.ForEach(followed, partition => partition.StopFollowing());
    }

    private void Release(Partition partition)
    {
        lock (_lock)
        {
            if (_assigned.Remove(partition, out var now))
            {
                now.Fetcher.Partitions.Remove(partition);
            }
        }
    }

    /// <summary>Chooses the same fetcher in every process, which <see cref="HashCode"/> would not.</summary>
    internal static int FetcherIndex(Uuid topicId, int partition, int fetchers)
    {
        // A leader has every n-th partition of a topic. Without the mixing, n fetchers would leave them all to one.
        const ulong GoldenRatio = 0x9E3779B97F4A7C15;
        ulong mixed = unchecked((topicId.Low + (ulong)partition) * GoldenRatio);
        return (int)Math.BigMul(mixed, (ulong)fetchers, out _);
    }

    private LeaderFetcher Assign(Partition partition, int leaderId, int leaderEpoch, FollowerPace pace)
    {
        int index = FetcherIndex(partition.TopicId, partition.TopicPartition.Partition, _fetchersPerLeader);
        if (!_fetchers.TryGetValue((leaderId, index, pace), out LeaderFetcher? fetcher))
        {
            fetcher = new LeaderFetcher(_environment, leaderId, pace);
            _fetchers.Add((leaderId, index, pace), fetcher);
        }
        fetcher.Partitions.Set(partition, leaderEpoch);
        _assigned[partition] = (fetcher, leaderId, leaderEpoch);
        return fetcher;
    }

    /// <summary>Moves a partition to a fetcher of the other pace, unless it was reassigned meanwhile.</summary>
    private void Move(LeaderFetcher from, FollowedPartition followed)
    {
        Partition partition = followed.Partition;
        lock (_lock)
        {
            if (_isStopped || !_assigned.TryGetValue(partition, out var now) || (now.Fetcher, now.LeaderEpoch) != (from, followed.LeaderEpoch))
            {
                return;
            }
            Release(partition);
            Assign(partition, now.LeaderId, now.LeaderEpoch, from.Pace == FollowerPace.InStep ? FollowerPace.Behind : FollowerPace.InStep).WakeUp();
            EndIdle();
        }
    }

    /// <summary>Runs once per image, not for each partition.</summary>
    private void WakeChangedFetchers()
    {
        foreach (LeaderFetcher fetcher in _changedFetchers)
        {
            fetcher.WakeUp();
        }
        _changedFetchers.Clear();
        EndIdle();
    }

    private void EndIdle()
    {
        foreach (((int, int, FollowerPace) key, LeaderFetcher fetcher) in _fetchers)
        {
            if (fetcher.Partitions.Count == 0)
            {
                _fetchers.Remove(key);
                _ending.RemoveAll(task => task.IsCompleted);
                _ending.Add(fetcher.DisposeAsync().AsTask());
            }
        }
    }
}
