using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Controller;

/// <content>Elections by the replicas' answers.</content>
public sealed partial class QuorumController
{
    private LogReports? _logReports;

    /// <summary>Whether the replicas are asked before such an election. Otherwise the last leader is elected as soon as it returns.</summary>
    internal bool AsksReplicas
    {
        init => _logReports = value ? LogReports.None : null;
    }

    /// <summary>What the controller knows of the brokers' processes.</summary>
    internal BrokerSessions Sessions
    {
        get
        {
            lock (_gate)
            {
                return _sessions;
            }
        }
    }

    /// <summary>Whether a topic's settings allow an unclean election.</summary>
    internal bool AllowsUncleanElection(string topic)
    {
        lock (_gate)
        {
            return NextTurn().AllowsUncleanElection(topic);
        }
    }

    /// <summary>Keeps the replicas' answers, which also guide an operator's unclean election, and elects leaders for some partitions.</summary>
    /// <param name="reports">The answers.</param>
    /// <param name="due">The partitions that need not wait for further answers.</param>
    /// <param name="asked">The brokers when they were asked.</param>
    /// <param name="cancellation">Ends the wait, not the change.</param>
    internal ValueTask<List<RecoveredLeader>> RecoverAsync(LogReports reports, List<LeaderlessPartition> due, ClusterImage asked, CancellationToken cancellation)
    {
        lock (_gate)
        {
            _logReports = reports;
        }
        return due.Count == 0 ? new([]) : SubmitAsync(turn => RecoveryElections.Decide(turn, due, asked), _ => [], NoTimeout, cancellation);
    }

    // A node that is elected before any controller has registered its process has started without a quorum.
    private bool FollowsOutage()
    {
        Uuid? registered = _options.IsBroker
            ? _image.Cluster.Brokers.GetValueOrDefault(_options.NodeId)?.IncarnationId
            : _image.Cluster.Controllers.GetValueOrDefault(_options.NodeId)?.IncarnationId;
        return _options.IncarnationId is { } own && registered != own;
    }
}
