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

    // Replicas that may have lost records, and so are reported as lost. The value says whether each must also stay out of the ISR.
    private readonly Dictionary<(Uuid TopicId, int Partition), bool> _lost = [];
    private readonly CancellationTokenSource _stopping = new();
    private bool _isStarted;
    private bool _isReporting;
    private bool _isUnsupported;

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

    /// <summary>Whether the controller has yet to learn of a lost replica. It could elect that replica if the broker were unfenced.</summary>
    internal bool HasUnreportedLoss
    {
        get
        {
            lock (_lock)
            {
                return _lost.Count > 0 && !_isUnsupported && _lost.Keys.Any(_unreported.ContainsKey);
            }
        }
    }

    /// <summary>Called when the controller has learned of lost replicas.</summary>
    internal Action OnLossReported { get; init; } = () => { };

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
                    Compare(topic.Name, topic.Id, index, registration);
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
                Compare(topic.Name, topicId, index, registration);
            }
        }
        MaybeReport();
    }

    /// <summary>Reports a replica's log directory: the target of a move, or the current directory if the move was cancelled.</summary>
    public void Assign(TopicPartition partition, Uuid topicId, Uuid directoryId)
    {
        lock (_lock)
        {
            if (!_lost.ContainsKey((topicId, partition.Partition)))
            {
                _unreported[(topicId, partition.Partition)] = new Assignment(partition, directoryId);
            }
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

    /// <summary>Marks a replica as lost, or as in its directory again. <see cref="MaybeReport"/> sends the change.</summary>
    /// <param name="partition">The partition's name.</param>
    /// <param name="id">The partition.</param>
    /// <param name="isLost">Whether it is lost.</param>
    /// <param name="registration">The partition in the metadata.</param>
    /// <param name="shunsIsr">Whether the report is repeated when the lost replica is added to the ISR.</param>
    internal void SetLost(TopicPartition partition, ReplicaId id, bool isLost, PartitionRegistration registration, bool shunsIsr = true)
    {
        lock (_lock)
        {
            Forget(id);
            if (isLost)
            {
                _lost[(id.TopicId, id.Partition)] = shunsIsr;
            }
            Compare(partition.Topic, id.TopicId, id.Partition, registration);
        }
    }

    /// <summary>Drops a replica's mark as lost, with its report.</summary>
    internal void Forget(ReplicaId id)
    {
        lock (_lock)
        {
            if (_lost.Remove((id.TopicId, id.Partition)))
            {
                _unreported.Remove((id.TopicId, id.Partition));
            }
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

    private void Compare(string topic, Uuid topicId, int index, PartitionRegistration registration)
    {
        var partition = new TopicPartition(topic, index);
        Uuid assigned = registration.DirectoryOf(brokerId);
        lock (_lock)
        {
            // The metadata may predate an unreported move, so it is compared with the move's target.
            LogDirectory? directory = logs.Mover.AssignedDirectoryOf(partition);
            if (_lost.TryGetValue((topicId, index), out bool shunsIsr))
            {
                CompareLost(partition, topicId, registration, shunsIsr);
            }
            else if (directory is null)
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

    private void CompareLost(TopicPartition partition, Uuid topicId, PartitionRegistration registration, bool shunsIsr)
    {
        // Kafka adds a lost replica to the ISR like any other. Each report removes it again.
        bool countsAsInSync = registration.Leader != PartitionRegistration.NoLeader && registration.Leader != brokerId && registration.Isr.Contains(brokerId);
        if (registration.DirectoryOf(brokerId) == DirectoryIds.Lost && !(shunsIsr && countsAsInSync))
        {
            _unreported.Remove((topicId, partition.Partition));
        }
        else
        {
            _unreported[(topicId, partition.Partition)] = new Assignment(partition, DirectoryIds.Lost);
        }
    }

    /// <summary>Sends the pending reports. Lost replicas are reported before the start, because the broker stays fenced until then.</summary>
    internal void MaybeReport()
    {
        CancellationToken stopping;
        lock (_lock)
        {
            if (_isReporting || (!_isStarted && _lost.Count == 0) || _unreported.Count == 0 || _stopping.IsCancellationRequested)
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
                    NotifyIfLost(next);
                    failures = 0;
                    continue;
                }
                if (answer.IsAnswered && answer.Response.ErrorCode == ErrorCode.UnsupportedVersion)
                {
                    ConfirmMoves();
                    NotifyIfLost(next);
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

    private void NotifyIfLost(List<(Uuid TopicId, Assignment Assignment)> reported)
    {
        if (reported.Exists(each => each.Assignment.DirectoryId == DirectoryIds.Lost))
        {
            OnLossReported();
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

                // An equal but later assignment is still needed, because the directory may have changed since this one took effect.
                if (ReferenceEquals(_unreported.GetValueOrDefault(replica), assignment))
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

    /// <summary>If the metadata version has no log directories, neither moves nor the start may wait for an assignment.</summary>
    private void ConfirmMoves()
    {
        lock (_lock)
        {
            _isUnsupported = true;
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
