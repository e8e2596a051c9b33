using Compat.Client.Peers;
using Compat.Log;
using Compat.Platform;
using Compat.Platform.Background;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Partitions;

/// <summary>
/// Reports the log directory of each local replica to the controller if the metadata differs (KIP-858), because only the broker knows which
/// directory it chose. Failed reports are retried. Add it to the loader after the <see cref="PartitionRegistry"/>, which creates the logs.
/// </summary>
/// <param name="brokerId">node.id of this broker.</param>
/// <param name="brokerEpoch">The epoch of its current registration.</param>
/// <param name="logs">The logs and their directories.</param>
/// <param name="controller">The channel to the active controller.</param>
/// <param name="time">For the pauses between attempts.</param>
public sealed class DirectoryAssignments(
    int brokerId, Func<long> brokerEpoch, LogManager logs, IControllerChannel controller, TimeProvider time)
    : IMetadataPublisher, IPartitionListener, IDisposable
{
    /// <summary>The maximum number of replicas per request, as in Kafka.</summary>
    private const int MaxPerRequest = 2250;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly Backoff Retries = Backoff.FromMilliseconds(100, 10_000);

    private readonly Lock _lock = new();
    private readonly Dictionary<(Uuid TopicId, int Partition), Assignment> _unreported = [];

    // Replicas whose logs are opened once there is disk space.
    private readonly HashSet<(Uuid TopicId, int Partition)> _unopened = [];
    private readonly CancellationTokenSource _stopping = new();
    private bool _isStarted;
    private bool _isReporting;

    /// <summary>The number of replicas that are not reported yet.</summary>
    public int UnreportedCount
    {
        get
        {
            lock (_lock)
            {
                return _unreported.Count;
            }
        }
    }

    /// <summary>Starts reporting, once the broker has registered.</summary>
    public void Start()
    {
        lock (_lock)
        {
            _isStarted = true;
        }
        MaybeReport();
    }

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        foreach (TopicDelta topic in delta.Topics?.Changed ?? [])
        {
            foreach ((int index, PartitionRegistration registration) in topic.ChangedPartitions)
            {
                if (registration.Replicas.Contains(brokerId))
                {
                    Compare(topic.Name, topic.Id, index, registration.DirectoryOf(brokerId));
                }
            }
        }
        MaybeReport();
    }

    /// <inheritdoc/>
    void IPartitionListener.OnImageApplied(MetadataImage image)
    {
        foreach ((Uuid topicId, int index) in TakeUnopened())
        {
            if (image.Topics.TryGet(topicId, out TopicImage? topic) && topic.Partition(index) is { } registration && registration.Replicas.Contains(brokerId))
            {
                Compare(topic.Name, topicId, index, registration.DirectoryOf(brokerId));
            }
        }
        MaybeReport();
    }

    /// <summary>Reports a replica's log directory: the target of a move, or the current directory if the move was cancelled.</summary>
    public void Assign(TopicPartition partition, Uuid topicId, Uuid directoryId)
    {
        lock (_lock)
        {
            _unreported[(topicId, partition.Partition)] = new Assignment(partition, directoryId);
        }
        MaybeReport();
    }

    /// <summary>Stops reporting.</summary>
    public void Dispose()
    {
        _stopping.Cancel();
        lock (_lock)
        {
            _stopping.Dispose();
        }
    }

    private (Uuid TopicId, int Partition)[] TakeUnopened()
    {
        lock (_lock)
        {
            (Uuid, int)[] unopened = _unopened.Count == 0 ? [] : [.. _unopened];
            _unopened.Clear();
            return unopened;
        }
    }

    private void Compare(string topic, Uuid topicId, int index, Uuid assigned)
    {
        var partition = new TopicPartition(topic, index);
        lock (_lock)
        {
            // The metadata may predate an unreported move, so it is compared with the move's target.
            LogDirectory? directory = logs.Mover.AssignedDirectoryOf(partition);
            if (directory is null)
            {
                _unopened.Add((topicId, index));
            }
            else if (directory.DirectoryId == assigned)
            {
                _unreported.Remove((topicId, index));
                logs.Mover.ConfirmMove(partition, assigned);
            }
            else
            {
                _unreported[(topicId, index)] = new Assignment(partition, directory.DirectoryId);
            }
            // A pending report stays even if its log has failed since, because the controller needs it to elect another leader.
        }
    }

    private void MaybeReport()
    {
        CancellationToken stopping;
        lock (_lock)
        {
            if (_isReporting || !_isStarted || _unreported.Count == 0 || _stopping.IsCancellationRequested)
            {
                return;
            }
            _isReporting = true;
            stopping = _stopping.Token;
        }
        time.StartWork("directory assignment", OnFailure.Retry, () => ReportAsync(stopping), stopping);
    }

    private async Task ReportAsync(CancellationToken cancellation)
    {
        // Leaves the thread that publishes images, which must not block.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        int failures = 0;
        try
        {
            while (NextToReport() is { Count: > 0 } next)
            {
                using PeerResult<AssignReplicasToDirsResponse> answer = await controller.SendAsync(PeerRequest.Of(Request(next), Timeout), cancellation)
                    .ConfigureAwait(false);
                if (answer.IsAnswered && answer.Response.ErrorCode == ErrorCode.None)
                {
                    Forget(next, Refused(answer.Response));
                    failures = 0;
                    continue;
                }
                if (answer.IsAnswered && answer.Response.ErrorCode == ErrorCode.UnsupportedVersion)
                {
                    ConfirmMoves();
                }
                TimeSpan pause = Retries.After(++failures);
                await Task.Delay(pause, time, cancellation).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The broker is stopping. The next start compares all replicas again.
        }
    }

    private List<(Uuid TopicId, Assignment Assignment)> NextToReport()
    {
        lock (_lock)
        {
            _isReporting = _unreported.Count > 0;
            return [.. _unreported.Take(MaxPerRequest).Select(each => (each.Key.TopicId, each.Value))];
        }
    }

    private static HashSet<(Uuid TopicId, int Partition)> Refused(AssignReplicasToDirsResponse response) =>
    [
        .. from directory in response.Directories
           from topic in directory.Topics
           from partition in topic.Partitions
           where partition.ErrorCode != ErrorCode.None
           select (topic.TopicId, partition.PartitionIndex),
    ];

    // A replica that the controller rejects is removed or about to be, which the metadata will show.
    private void Forget(List<(Uuid TopicId, Assignment Assignment)> assigned, HashSet<(Uuid TopicId, int Partition)> refused)
    {
        lock (_lock)
        {
            foreach ((Uuid topicId, Assignment assignment) in assigned)
            {
                (Uuid, int Partition) replica = (topicId, assignment.Partition.Partition);
                if (_unreported.GetValueOrDefault(replica) == assignment)
                {
                    _unreported.Remove(replica);
                    if (!refused.Contains(replica))
                    {
                        logs.Mover.ConfirmMove(assignment.Partition, assignment.DirectoryId);
                    }
                }
            }
        }
    }

    /// <summary>If the metadata version has no log directories, moves must not wait for an assignment.</summary>
    private void ConfirmMoves()
    {
        lock (_lock)
        {
            foreach (Assignment assignment in _unreported.Values)
            {
                logs.Mover.ConfirmMove(assignment.Partition, assignment.DirectoryId);
            }
        }
    }

    private AssignReplicasToDirsRequest Request(List<(Uuid TopicId, Assignment Assignment)> replicas) => new()
    {
        BrokerId = brokerId,
        BrokerEpoch = brokerEpoch(),
        Directories =
        [
            .. replicas.GroupBy(replica => replica.Assignment.DirectoryId).Select(directory => new AssignReplicasToDirsRequest.DirectoryData
            {
                Id = directory.Key,
                Topics =
                [
                    .. directory.GroupBy(replica => replica.TopicId).Select(topic => new AssignReplicasToDirsRequest.TopicData
                    {
                        TopicId = topic.Key,
                        Partitions =
                        [
                            .. topic.Select(replica => new AssignReplicasToDirsRequest.PartitionData { PartitionIndex = replica.Assignment.Partition.Partition }),
                        ],
                    }),
                ],
            }),
        ],
    };

    private sealed record Assignment(TopicPartition Partition, Uuid DirectoryId);
}
