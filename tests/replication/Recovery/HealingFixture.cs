using System.Collections.Concurrent;
using Compat.Client.Peers;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Replication.Recovery;
using Compat.Replication.Tests.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using static Compat.Replication.Tests.Metadata.Records;
using ReplicaLog = Compat.Wire.Messages.DescribeReplicasResponse.ReplicaLog;

namespace Compat.Replication.Tests.Recovery;

/// <summary>
/// Broker 1 with one partition and everything that heals it. The controller and the leader follow Kafka's rules: a report of a lost replica
/// removes it from the ISR, and a fetch from the log end adds it whatever its directory is. The test's thread plays both.
/// </summary>
internal sealed class HealingFixture : IControllerChannel, IPartitionListener, IAsyncDisposable
{
    public const int End = 6;
    public const int PerSegment = 2;
    public const string Folder = "/data/t-0";

    private readonly ConcurrentQueue<Uuid> _reports = [];
    private readonly DirectoryAssignments _directories;
    private readonly ReplicaHealer _healer;
    private bool _isFollowing;
    private int _verdicts;

    /// <summary>Starts with a whole log, or with the files and the metadata of an earlier process.</summary>
    public HealingFixture(int leader, HealingFixture? earlier = null)
    {
        Node = new PartitionFixture(earlier?.Node.Storage.Copy());
        _directories = new DirectoryAssignments(1, () => 10, Node.Logs, this, Node.Time);
        Losses = new ReplicaLosses(1, Id(1001), new StartLosses(1, Node.Logs, 0, Logger), Node.Registry, _directories);
        Checks = new LogChecks(Node.Registry, Losses, Node.Time);
        _healer = new ReplicaHealer(1, Node.Registry, Losses, () => Node.Image.Cluster, DescribeAsync, Node.Time, Logger);
        Losses.OnChanged = _healer.Wake;
        Node.Registry.AddListener(this);
        var partition = new PartitionRecord
        {
            TopicId = Id(1),
            PartitionId = 0,
            LeaderEpoch = 0,
            PartitionEpoch = 0,
            Replicas = [1, 2, 3],
            Isr = earlier is null ? [1, 2, 3] : [.. earlier.State.Isr],
            Leader = leader,
            Directories = [earlier?.State.DirectoryOf(1) ?? Directory, Id(2002), Id(2003)],
        };
        MetadataRecord[] brokers = [Broker(1), Broker(2), Broker(3)];
        if (earlier is null)
        {
            // A log that is created before the registration would count as short.
            Apply(brokers);
        }

        Apply([.. earlier is null ? [] : brokers, Topic("t", Id(1)), Of(partition, 2)]);
        while (earlier is null && Log.LogEndOffset < End)
        {
            Append();
        }

        _directories.Start();
        Checks.Start();
        _healer.Start();
    }

    public PartitionFixture Node { get; }

    public ListLogger Logger { get; } = new();

    public ReplicaLosses Losses { get; }

    public LogChecks Checks { get; }

    /// <summary>The answers of the other brokers. One without an entry is Apache Kafka.</summary>
    public ConcurrentDictionary<int, ReplicaLog> Peers { get; } = [];

    /// <summary>How often a peer has reported a verified log.</summary>
    public int Verdicts => Volatile.Read(ref _verdicts);

    /// <summary>Whether a fetch from the log end brings the replica into the ISR although it is lost.</summary>
    public bool AddsLostReplica { get; set; }

    /// <summary>The offset at which the leader's responses end.</summary>
    public long ServedEnd { get; set; } = End;

    public Partition Replica => Node["t", 0];

    public PartitionLog Log => Replica.Log;

    public PartitionRegistration State => Replica.Registration;

    public ReplicaState Healing => Losses.StateOf(Replica.Id);

    public bool IsLost => State.DirectoryOf(1) == DirectoryIds.Lost;

    public bool IsInIsr => State.Isr.Contains(1);

    public List<string> KeptFiles => [.. Node.Storage.List(Folder).Select(entry => entry.Name).Where(name => name.Contains(".damaged", StringComparison.Ordinal))];

    private Uuid Directory => Node.Logs.Directories[0].DirectoryId;

    public static ReplicaLog Verified(long end = End) => new() { EndOffset = end, IsVerified = true };

    public static ReplicaLog Damaged() => new() { EndOffset = End, MayLackRecords = true, IsDamaged = true };

    /// <summary>Flips a bit in the first batch of a segment.</summary>
    public void Corrupt(long segment)
    {
        using IStorageFile file = Node.Storage.Open($"{Folder}/{segment:D20}.log", StorageOpenMode.Existing);
        byte[] value = new byte[1];
        file.Read(value, RecordBatch.HeaderSize);
        value[0] ^= 1;
        file.Write(value, RecordBatch.HeaderSize);
    }

    /// <summary>Corrupts the second segment, and reports a failed read of it.</summary>
    public void Damage()
    {
        Corrupt(PerSegment);
        Checks.Suspect(Log, PerSegment);
    }

    /// <summary>Damages the log, and lets its copy get only half of the records.</summary>
    public Task CopyHalfAsync()
    {
        ServedEnd = End / 2;
        Damage();
        return UntilAsync(() => Healing == ReplicaState.Copying && Log.LogEndOffset == End / 2);
    }

    public void Change(List<int>? isr = null, int leader = PartitionRegistration.NoLeaderChange, List<Uuid>? directories = null) =>
        Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Isr = isr, Leader = leader, Directories = directories }, 2));

    public void AddToIsr() => Change(isr: [.. State.Isr, 1]);

    public void Apply(params MetadataRecord[] records)
    {
        var delta = new MetadataDelta(Node.Image);
        Array.ForEach(records, delta.Replay);
        Node.Apply(records);
        Losses.OnMetadataUpdate(delta, Node.Image);
        _directories.OnMetadataUpdate(delta, Node.Image);
    }

    /// <summary>Runs the cluster in virtual time until a condition holds.</summary>
    public Task UntilAsync(Func<bool> condition) => Eventually.True(
        () =>
        {
            if (condition())
            {
                return true;
            }

            Step();
            return false;
        },
        () => $"{Healing}, lost: {IsLost}, ISR {string.Join(',', State.Isr)}, {Log}\n{string.Join('\n', Logger.Lines)}");

    public Task UntilLoggedAsync(string text) => UntilAsync(() => Logger.Lines.Any(line => line.Contains(text, StringComparison.Ordinal)));

    /// <summary>Waits until the replica is in sync in its directory, and requires that it then leads with all records.</summary>
    public async Task RequireHealedAsync()
    {
        await UntilLoggedAsync("is whole again");
        await UntilAsync(() => Healing == ReplicaState.Whole && IsInIsr && State.DirectoryOf(1) == Directory && !Log.Keeper.IsBeingCopied);
        Change(isr: [1], leader: 1);
        Assert.True(Replica.IsLeader);
        Assert.Equal(End, Log.ReadBatches(0).Count(batch => batch.IsCrcValid()));
    }

    public async ValueTask DisposeAsync()
    {
        await _healer.DisposeAsync();
        await Checks.DisposeAsync();
        _directories.Dispose();
        Node.Dispose();
    }

    void IPartitionListener.OnFollowing(Partition partition) => SetFollowing(true);

    void IPartitionListener.OnLeading(Partition partition) => SetFollowing(false);

    void IPartitionListener.OnReplicaRemoved(Partition partition) => SetFollowing(false);

    ValueTask<PeerResult<TResponse>> IControllerChannel.SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation)
    {
        var report = (AssignReplicasToDirsRequest)(object)request.Build(request.MaxVersion);
        foreach (AssignReplicasToDirsRequest.DirectoryData directory in report.Directories.Where(each => each.Topics.Exists(topic => topic.TopicId == Id(1))))
        {
            _reports.Enqueue(directory.Id);
        }

        return new(PeerResult<TResponse>.Of((TResponse)(object)new AssignReplicasToDirsResponse(), request.MaxVersion));
    }

    private void SetFollowing(bool isFollowing)
    {
        lock (_reports)
        {
            _isFollowing = isFollowing;
        }
    }

    private void Step()
    {
        while (_reports.TryDequeue(out Uuid directory))
        {
            Assign(directory);
        }

        if (Fetch() == End && !IsInIsr && (AddsLostReplica || !IsLost))
        {
            AddToIsr();
        }

        bool isElectable = IsInIsr && !IsLost && !Replica.IsLeader;
        Assert.False(isElectable && Log.LogEndOffset < End, "a replica that lacks records could be elected");
        Node.Time.Advance(TimeSpan.FromMilliseconds(100));
    }

    private void Assign(Uuid directory)
    {
        List<int> isr = [.. directory == DirectoryIds.Lost ? State.Isr.Remove(1) : State.Isr];
        if (directory != State.DirectoryOf(1) || isr.Count != State.Isr.Length)
        {
            Change(isr, isr.Contains(State.Leader) ? PartitionRegistration.NoLeaderChange : isr[0], [directory, Id(2002), Id(2003)]);
        }
    }

    // Returns the fetch offset; null without a fetch.
    private long? Fetch()
    {
        lock (_reports)
        {
            if (!_isFollowing)
            {
                return null;
            }

            long offset = Log.LogEndOffset;
            if (offset < ServedEnd)
            {
                Append();
            }

            Replica.AppendAsFollower(Replica.LeaderEpoch, new FetchResponse.PartitionData { HighWatermark = End });
            return offset;
        }
    }

    private void Append()
    {
        if (Log.LogEndOffset % PerSegment == 0)
        {
            Log.Roll();
        }

        Assert.Equal(ErrorCode.None, Log.AppendAsFollower(PartitionFixture.BatchAt(Log.LogEndOffset)).ErrorCode);
    }

    private ValueTask<PeerResult<DescribeReplicasResponse>> DescribeAsync(int brokerId, DescribeReplicasRequest request, CancellationToken cancellation)
    {
        if (!Peers.TryGetValue(brokerId, out ReplicaLog? log))
        {
            return new(PeerResult<DescribeReplicasResponse>.Failed(PeerFailure.UnsupportedVersion, "Apache Kafka"));
        }

        Interlocked.Add(ref _verdicts, request.Verify && log.IsVerified ? 1 : 0);
        return new(PeerResult<DescribeReplicasResponse>.Of(new DescribeReplicasResponse { Replicas = [log] }, version: 0));
    }
}
