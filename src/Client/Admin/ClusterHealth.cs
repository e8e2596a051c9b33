using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Client.Admin;

/// <summary>One reason why a cluster is not healthy.</summary>
/// <param name="Code">Its name in Redpanda's health overview.</param>
/// <param name="Message">A clause that names no topic, because the health pages need no login.</param>
/// <param name="Remedy">What to do, in sentences.</param>
public sealed record HealthProblem(string Code, string Message, string Remedy)
{
    /// <summary>The partitions that have it.</summary>
    public IReadOnlyList<TopicPartition> Partitions { get; init; } = [];
}

/// <summary>The one verdict on a cluster. It is healthy if a controller is active, all nodes run, and all replicas are in sync with a leader.</summary>
public sealed class ClusterHealth
{
    /// <summary>The code of a cluster without an active controller.</summary>
    public const string NoController = "no_elected_controller";

    /// <summary>The code of partitions without a leader.</summary>
    public const string Leaderless = "leaderless_partitions";

    private readonly ClusterLayout _layout;
    private readonly List<HealthProblem> _problems = [];

    /// <summary>Judges a cluster. The layout may omit partitions that have all their replicas in sync.</summary>
    public ClusterHealth(ClusterLayout layout)
    {
        _layout = layout;
        NodesDown = [.. layout.Brokers.Except(layout.Running).Select(broker => broker.Id).Union(layout.Quorum?.SilentVoters ?? []).Order()];
        if (layout.Quorum is null)
        {
            _problems.Add(new(NoController, "no controller is active", "Start a majority of the controllers, and read their logs."));
        }

        AddPartitions(Leaderless, "has no leader", "have no leader", partition => partition.Leader < 0);
        _problems.AddRange(NodesDown.Select(DescribeDown));
        AddPartitions("under_replicated_partitions", "is under-replicated", "are under-replicated", partition => partition.Leader >= 0 && partition.Lagging.Any());
    }

    /// <summary>The fenced brokers and the silent voters.</summary>
    public IReadOnlyList<int> NodesDown { get; }

    /// <summary>The problems, the worst first.</summary>
    public IReadOnlyList<HealthProblem> Problems => _problems;

    /// <summary>Whether there is no problem.</summary>
    public bool IsHealthy => _problems.Count == 0;

    /// <summary>All problems in one line, or "healthy".</summary>
    public string Summary => IsHealthy ? "healthy" : string.Join(", ", _problems.Select(problem => problem.Message));

    /// <summary>The command that moves a broker's replicas to the others.</summary>
    public static string RemoveCommand(int brokerId) => $"compat cluster remove --id {brokerId}";

    /// <summary>The <see cref="Summary"/> of a cluster; null if the cluster is healthy, or does not tell this user.</summary>
    public static async Task<string?> FindTroubleAsync(KafkaClient client, CancellationToken cancellation)
    {
        try
        {
            var health = new ClusterHealth(await ClusterLayout.ReadAsync(client, cancellation));
            return health.IsHealthy ? null : health.Summary;
        }
        catch (KafkaException)
        {
            return null;
        }
    }

    private HealthProblem DescribeDown(int id)
    {
        bool isBroker = _layout.Brokers.Any(broker => broker.Id == id && !broker.IsRunning);
        bool isVoter = _layout.Quorum?.Voters.Contains(id) == true;
        string replacement = isVoter ? $"start a new node with the id {id}" : $"run {RemoveCommand(id)}";
        string remedy = $"Start it, and read its log. If it is gone for good, {replacement}.";
        return new HealthProblem("nodes_down", $"{(isBroker ? "broker" : "controller")} {id} is down", remedy);
    }

    private void AddPartitions(string code, string singular, string plural, Func<PartitionLayout, bool> hasProblem)
    {
        List<PartitionLayout> found = [.. _layout.Partitions.Where(hasProblem)];
        if (found.Count == 0)
        {
            return;
        }

        string message = found.Count == 1 ? $"1 partition {singular}" : $"{found.Count} partitions {plural}";
        IEnumerable<int> absent = found.SelectMany(partition => partition.Leader < 0 ? partition.Replicas : partition.Lagging).Distinct().Order();
        string remedy = string.Join(' ', absent.Select(id => RemedyFor(id, hasLeader: found[0].Leader >= 0)).Distinct());
        _problems.Add(new HealthProblem(code, message, remedy) { Partitions = found.ConvertAll(partition => partition.Partition) });
    }

    private string RemedyFor(int id, bool hasLeader) => _layout.Brokers.FirstOrDefault(broker => broker.Id == id) switch
    {
        null when hasLeader => $"Broker {id} is not registered, so move its replicas with {RemoveCommand(id)}.",
        null or { IsRunning: false } => $"Start broker {id}.",
        _ when hasLeader => $"Wait until broker {id} has caught up, and read its log if that does not happen.",
        _ => "compat look says what the election waits for.",
    };
}
