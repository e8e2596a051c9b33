using System.Collections.Immutable;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>The kind of a leader election.</summary>
internal enum Election
{
    /// <summary>Keeps the current leader if possible, and otherwise elects any replica that has all committed records.</summary>
    Online,

    /// <summary>The first replica if it may lead.</summary>
    Preferred,

    /// <summary>Like <see cref="Online"/>, but the replicas have been asked, so an eligible replica may lead although its broker has crashed.</summary>
    Surveyed,

    /// <summary>Elects a replica that may lack records if there is no other.</summary>
    Unclean,
}

/// <summary>
/// A pending change of one partition. The properties describe the wanted state. <see cref="Build"/> completes a reassignment whose new replicas are in sync, updates the
/// eligible leader replicas (KIP-966), and elects a leader if the current one cannot stay. Every change of an existing partition uses this class.
/// </summary>
internal sealed class PartitionChange
{
    private readonly ControllerTurn _turn;
    private readonly TopicImage _topic;
    private readonly PartitionRegistration _before;
    private readonly Dictionary<int, Uuid> _directories = [];
    private readonly PartitionChangeRecord _record;
    private ImmutableArray<int> _eligible;

    /// <summary>Begins a change of an existing partition. If no property is set, it only replaces a leader that cannot stay.</summary>
    public PartitionChange(ControllerTurn turn, TopicImage topic, int index)
    {
        _turn = turn;
        _topic = topic;
        _before = topic.Partitions[index];
        _record = new PartitionChangeRecord { TopicId = topic.Id, PartitionId = index };
        _eligible = _before.EligibleLeaderReplicas;
        Isr = _before.Isr;
        Replicas = _before.Replicas;
        RemovingReplicas = _before.RemovingReplicas;
        AddingReplicas = _before.AddingReplicas;
        LeaderRecoveryState = _before.LeaderRecoveryState;
        TargetReplicationFactor = _before.TargetReplicationFactor;
    }

    /// <summary>The kind of election.</summary>
    public Election Election { get; set; } = Election.Online;

    /// <summary>The wanted ISR.</summary>
    public ImmutableArray<int> Isr { get; set; }

    /// <summary>The wanted replicas.</summary>
    public ImmutableArray<int> Replicas { get; set; }

    /// <summary>The replicas that a reassignment removes.</summary>
    public ImmutableArray<int> RemovingReplicas { get; set; }

    /// <summary>The replicas that a reassignment adds.</summary>
    public ImmutableArray<int> AddingReplicas { get; set; }

    /// <summary>1 while the leader recovers from an unclean election, else 0.</summary>
    public sbyte LeaderRecoveryState { get; set; }

    /// <summary>The replication factor to reach once there are enough brokers; 0 for no target.</summary>
    public short TargetReplicationFactor { get; set; }

    /// <summary>A broker that must not lead, even if the image allows it.</summary>
    public int? Excluded { get; set; }

    /// <summary>A broker that may have lost acknowledged records, and so is not eligible to lead.</summary>
    public int? UncleanShutdown { get; set; }

    /// <summary>A broker whose log of the partition may be new or damaged, and so is not eligible to lead before it is in sync.</summary>
    public int? NewLogOn { get; set; }

    /// <summary>The same change, with the election that the topic's settings allow when no replica is known to have all records.</summary>
    public PartitionChange WithTopicElection()
    {
        Election = _turn.AllowsUncleanElection(_topic.Name) ? Election.Unclean : Election.Online;
        return this;
    }

    /// <summary>Sets the log directory of a replica.</summary>
    public void SetDirectory(int replica, Uuid directory) => _directories[replica] = directory;

    /// <summary>The record of the change, or null if nothing changes.</summary>
    public MetadataRecord? Build()
    {
        CompleteReassignment();
        UpdateEligibleReplicas();
        Elect();
        RaiseLeaderEpochIfReplicasLeave();
        SetEligible();
        SetIsr();
        SetLastKnownLeader();
        SetAssignment();
        if (LeaderRecoveryState != _before.LeaderRecoveryState && _record.LeaderRecoveryState == -1)
        {
            _record.LeaderRecoveryState = LeaderRecoveryState;
        }
        return ChangesNothing(_record) ? null : new MetadataRecord(_record, _turn.MetadataVersion.PartitionChangeRecordVersion);
    }

    /// <summary>Adds the record of the change to a list, if anything changes.</summary>
    public void AddTo(List<MetadataRecord> records)
    {
        if (Build() is { } record)
        {
            records.Add(record);
        }
    }

    private bool HasEligible => _turn.HasEligibleLeaderReplicas;

    private bool AsksReplicas => _turn.LogReports is not null && Replicas.Length > 1;

    private bool HasEnoughInSync => Isr.Length >= _turn.MinInsyncReplicas(_topic.Name, Replicas.Length);

    private void CompleteReassignment()
    {
        if (new Reassignment(Replicas, RemovingReplicas, AddingReplicas).Complete(Isr) is not { } completed)
        {
            return;
        }
        (Replicas, Isr) = completed;
        RemovingReplicas = [];
        AddingReplicas = [];
    }

    /// <summary>
    /// While the ISR is smaller than min.insync.replicas, nothing new is committed. So a replica that was in the ISR when it became too small still has all committed
    /// records.
    /// </summary>
    private void UpdateEligibleReplicas()
    {
        if (!HasEligible)
        {
            _eligible = [];
            return;
        }
        _eligible = HasEnoughInSync
            ? []
            : [.. _eligible.Union(_before.Isr).Where(replica =>
                !Isr.Contains(replica) && replica != UncleanShutdown && replica != NewLogOn && Replicas.Contains(replica))];
    }

    private void Elect()
    {
        (int leader, bool isUnclean) = Winner();
        if (leader == _before.Leader)
        {
            return;
        }
        _record.Leader = leader;
        if (isUnclean)
        {
            // Records beyond the new leader's log end are lost.
            _record.Isr = [leader];
            _record.LeaderRecoveryState = 1;
            _eligible = [];
            // A reassignment away from permanently lost brokers would otherwise never complete.
            Isr = [leader];
            CompleteReassignment();
        }
        else if (_eligible.Contains(leader))
        {
            // A leader that suffices alone commits records that the other eligible replicas lack.
            Isr = [leader];
            _eligible = HasEnoughInSync ? [] : _eligible.Remove(leader);
        }
    }

    private (int Leader, bool IsUnclean) Winner()
    {
        if (Election == Election.Preferred && IsCleanCandidate(Replicas[0]))
        {
            return (Replicas[0], false);
        }
        if (IsCleanCandidate(_before.Leader))
        {
            return (_before.Leader, false);
        }
        foreach (int replica in Replicas)
        {
            if (IsCleanCandidate(replica))
            {
                return (replica, false);
            }
        }
        if (Election is Election.Surveyed or Election.Unclean)
        {
            return ChooseByLogs();
        }
        // Without answers to wait for, the last leader returns as it does in Kafka.
        return !AsksReplicas && Succession.FindTrustedLeader(ToVacancy(), reports: []) is { } last ? (last, true) : (PartitionRegistration.NoLeader, false);
    }

    private (int Leader, bool IsUnclean) ChooseByLogs()
    {
        List<LogReport> reports = FindReports();
        Vacancy vacancy = ToVacancy();
        // Whoever asks for such an election has waited long enough.
        Successor successor = Succession.Decide(vacancy, reports, waited: TimeSpan.MaxValue);
        if (successor.Leader is not { } leader)
        {
            return vacancy is { AcceptsLoss: true, Running: [var first, ..] } ? (first, true) : (PartitionRegistration.NoLeader, false);
        }
        if (reports.Find(report => report.BrokerId == leader) is { } answer)
        {
            // The replica may have withdrawn itself, or have its log on a new disk.
            SetDirectory(leader, answer.Directory);
        }
        return (leader, successor.IsUnclean);
    }

    private Vacancy ToVacancy() => new(Replicas, Isr, _eligible, HasEligible ? _before.LastKnownLeader : null, [.. Replicas.Where(MayLead)])
    {
        HasWholeReplica = Election == Election.Surveyed,
        AcceptsLoss = Election == Election.Unclean,
        Unheard = _turn.Sessions.SilentSinceOutage,
    };

    private List<LogReport> FindReports()
    {
        List<LogReport> reports = _turn.LogReports?.Of(new ReplicaId(_topic.Id, _record.PartitionId), _before, _turn.Image.Cluster) ?? [];
        reports.RemoveAll(report => report.BrokerId == Excluded || report.BrokerId == UncleanShutdown || !Replicas.Contains(report.BrokerId));
        return reports;
    }

    /// <summary>After a crash, a log can lack its end without any sign of damage. So the other replicas are asked before it leads.</summary>
    private bool IsCleanCandidate(int replica) => Isr.Contains(replica)
        ? MayLead(replica)
        : IsEligibleCandidate(replica) && !(AsksReplicas && _turn.Image.Cluster.Brokers[replica].FollowsCrash);

    private bool IsEligibleCandidate(int replica) =>
        Isr.IsEmpty && _eligible.Contains(replica) && MayLead(replica) && !_turn.Sessions.SilentSinceOutage.Contains(replica);

    private bool MayLead(int replica) =>
        replica != Excluded
        && replica != UncleanShutdown
        && _turn.Image.Cluster.TryGetBroker(replica, out BrokerRegistration? broker)
        && broker.IsActive
        && DirectoryIds.IsOnline(DirectoryOf(replica), broker.Directories);

    /// <summary>Removed replicas keep fetching until they learn of the change. A new leader epoch fences them.</summary>
    private void RaiseLeaderEpochIfReplicasLeave()
    {
        if (_record.Leader == PartitionRegistration.NoLeaderChange && _before.Replicas.Any(replica => !Replicas.Contains(replica)))
        {
            _record.Leader = _before.Leader;
        }
    }

    private void SetEligible()
    {
        if (!_eligible.SequenceEqual(_before.EligibleLeaderReplicas))
        {
            _record.EligibleLeaderReplicas = [.. _eligible];
        }
    }

    private void SetIsr()
    {
        // Without eligible leader replicas, the last ISR member stays in the ISR, because no other replica has all records.
        if (_record.Isr is null && (!Isr.IsEmpty || HasEligible) && !Isr.SequenceEqual(_before.Isr))
        {
            _record.Isr = [.. Isr];
        }
        bool shrinks = _record.Isr is { } isr && _before.Isr.Any(replica => !isr.Contains(replica));
        if (shrinks && _record.Leader == PartitionRegistration.NoLeaderChange && _turn.MetadataVersion.RaisesLeaderEpochWhenIsrShrinks)
        {
            _record.Leader = _before.Leader;
        }
    }

    private void SetLastKnownLeader()
    {
        if (!HasEligible)
        {
            if (!_before.LastKnownElr.IsEmpty)
            {
                _record.LastKnownElr = [];
            }
        }
        else if (_record.Leader == PartitionRegistration.NoLeader && _before.LastKnownElr.IsEmpty && _before.Leader >= 0)
        {
            _record.LastKnownElr = [_before.Leader];
        }
        else if (_record.Leader >= 0 && !_before.LastKnownElr.IsEmpty)
        {
            _record.LastKnownElr = [];
        }
    }

    private void SetAssignment()
    {
        if (_turn.MetadataVersion.HasDirectories)
        {
            List<Uuid> directories = [.. Replicas.Select(DirectoryOf)];
            if (!directories.SequenceEqual(_before.Directories))
            {
                _record.Directories = directories;
            }
        }
        _record.Replicas = IfChanged(Replicas, _before.Replicas);
        _record.RemovingReplicas = IfChanged(RemovingReplicas, _before.RemovingReplicas);
        _record.AddingReplicas = IfChanged(AddingReplicas, _before.AddingReplicas);
        if (TargetReplicationFactor != _before.TargetReplicationFactor)
        {
            _record.TargetReplicationFactor = TargetReplicationFactor;
        }
    }

    private Uuid DirectoryOf(int replica) =>
        _directories.TryGetValue(replica, out Uuid directory) ? directory
        : _before.Replicas.Contains(replica) ? _before.DirectoryOf(replica)
        : PartitionAssignments.DefaultDirectory(_turn.Image.Cluster, replica);

    private static List<int>? IfChanged(ImmutableArray<int> wanted, ImmutableArray<int> before) =>
        wanted.SequenceEqual(before) ? null : [.. wanted];

    private static bool ChangesNothing(PartitionChangeRecord record) =>
        record.Leader == PartitionRegistration.NoLeaderChange
        && record is { LeaderRecoveryState: -1, TargetReplicationFactor: -1 }
        && record is { Isr: null, Replicas: null, RemovingReplicas: null, AddingReplicas: null, Directories: null }
        && record is { EligibleLeaderReplicas: null, LastKnownElr: null };
}
