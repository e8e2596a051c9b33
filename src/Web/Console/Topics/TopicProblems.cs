using Compat.Brokers.Clients;
using Compat.Client.Admin;
using Compat.Log.Configuration;
using Compat.Replication.Metadata;
using Compat.Replication.Recovery;
using Compat.Web.Console.Api;
using Compat.Web.Console.Broker;
using Compat.Web.Console.Problems;
using Compat.Wire;

namespace Compat.Web.Console.Topics;

/// <summary>The overview's problems of disks and partitions. Each kind of a broker's effects on topics is one line.</summary>
internal sealed class TopicProblems
{
    private const string KeptTombstones = "Compacted topics keep their tombstones and transaction markers until all replicas are in sync. "
        + "If a broker is gone for good, move its replicas with compat cluster remove.";

    private readonly Troubles _troubles = new();

    public async Task<List<Problem>> FindAsync(ConsoleCall call)
    {
        List<Problem> problems = await Disks.FindProblemsAsync(call);
        List<Trouble> all = _troubles.Of(call);
        for (Damage damage = Damage.Offline; damage >= Damage.UnderReplicated; damage--)
        {
            problems.AddRange(all
                .Where(trouble => VisibleDamage(call.Caller, trouble) == damage)
                .GroupBy(trouble => BrokerProblems.LinkTo(trouble.Absent.FirstOrDefault()))
                .Select(found => Describe(call, [.. found], damage, cause: found.Key)));
        }

        return problems;
    }

    private static Damage VisibleDamage(Caller caller, Trouble trouble)
    {
        if (!caller.MayTopic(AclOperation.Describe, trouble.Topic))
        {
            return Damage.None;
        }

        // Without the right to see its settings, a topic below min.insync.replicas is just under-replicated.
        if (trouble.Damage == Damage.BelowMinimum && !caller.MayTopic(AclOperation.DescribeConfigs, trouble.Topic))
        {
            return Damage.UnderReplicated;
        }

        return trouble.Damage;
    }

    private static Problem Describe(ConsoleCall call, List<Trouble> found, Damage damage, string cause)
    {
        Caller caller = call.Caller;

        // The many partitions of an internal topic would make a small outage look large, so they get their own sentence.
        List<Trouble> internals = found.FindAll(trouble => trouble.IsInternal);
        List<Trouble> counted = internals.Count == found.Count ? found : found.FindAll(trouble => !trouble.IsInternal);
        Trouble first = counted[0];
        int partitions = counted.Sum(trouble => trouble.Partitions);
        string subject = NamePartitions(counted);
        string has = partitions == 1 ? "has" : "have";
        string are = partitions == 1 ? "is" : "are";
        string remedy = $"Start or check {(first.Absent.Length == 1 ? "broker" : "brokers")} {string.Join(", ", first.Absent)}";
        if (damage != Damage.Offline && first.Absent.Where(id => !call.Image.Cluster.Brokers.ContainsKey(id)).ToList() is [var gone, ..])
        {
            remedy = $"Broker {gone} is not registered. Run {ClusterHealth.RemoveCommand(gone)}";
        }

        string link = Problem.LinkTo("topics", first.Topic) + "?tab=partitions";
        Problem problem = damage switch
        {
            Damage.Offline => new($"{subject} {has} no leader, so reading and writing fail.", $"{remedy}.{DescribeRecovery(call, found)}", link)
            {
                Code = "no-leader",
            },
            Damage.BelowMinimum => new(
                $"{subject} {has} fewer in-sync replicas than min.insync.replicas, so writes with acks=all fail.",
                $"{remedy}, or lower min.insync.replicas from {first.Minimum}.",
                link)
            {
                Code = "under-min-isr",
            },
            _ => new($"{subject} {are} under-replicated.", $"{remedy}. Replicas catch up by themselves.", link)
            {
                Code = "under-replicated",
            },
        };
        bool keepsTombstones = damage != Damage.Offline
            && found.Exists(trouble => trouble.IsCompacted && caller.MayTopic(AclOperation.DescribeConfigs, trouble.Topic));
        return problem with
        {
            Message = counted.Count < found.Count ? $"{problem.Message} The same holds for {NamePartitions(internals)}." : problem.Message,
            Remedy = keepsTombstones ? $"{problem.Remedy} {KeptTombstones}" : problem.Remedy,
            Severity = damage == Damage.UnderReplicated ? Severity.Warning : Severity.Outage,
            Id = $"{cause}/{problem.Code}",
            Aliases = found.Select(trouble => Problem.LinkTo("topics", trouble.Topic)),
            Cause = cause,
            Names = [new LinkedName(first.Topic, link)],
        };
    }

    private static string NamePartitions(List<Trouble> troubles)
    {
        int others = troubles.DistinctBy(trouble => trouble.Topic).Count() - 1;
        string topics = others > 0 ? $"{troubles[0].Topic} and {Wording.Count(others, "other topic")}" : troubles[0].Topic;
        return $"{Wording.Count(troubles.Sum(trouble => trouble.Partitions), "partition")} of {topics}";
    }

    private static string DescribeRecovery(ConsoleCall call, List<Trouble> found) =>
        found.OrderBy(trouble => trouble.IsInternal).Select(trouble => trouble.Unrecovered).FirstOrDefault(partition => partition is not null) is { } first
            ? $" No running replica of {first} is known to have all records, so its election waits for the others. "
                + $"To accept a loss of records instead, run: {UncleanElectionCommand.For(first)}"
            : "";

    private enum Damage
    {
        None,
        UnderReplicated,
        BelowMinimum,
        Offline,
    }

    /// <summary>The partitions of a topic that have one kind of problem, and that lack the same brokers.</summary>
    private sealed class Trouble(TopicImage topic, Damage damage, LogConfig config, int[] absent)
    {
        public string Topic => topic.Name;

        public bool IsInternal => TopicList.IsInternal(topic);

        public Damage Damage => damage;

        public int Minimum => config.MinInsyncReplicas;

        public bool IsCompacted => config.CleanupCompact;

        public int[] Absent => absent;

        public int Partitions { get; set; }

        /// <summary>The first of them without a running replica that is known to be whole.</summary>
        public TopicPartition? Unrecovered { get; set; }
    }

    /// <summary>The troubles of all topics, found once for each change of the topics, the settings or the brokers.</summary>
    private sealed class Troubles
    {
        private readonly Lock _lock = new();
        private MetadataImage? _image;
        private List<Trouble> _all = [];

        public List<Trouble> Of(ConsoleCall call)
        {
            lock (_lock)
            {
                MetadataImage image = call.Image;
                if (image.Topics != _image?.Topics || !ReferenceEquals(image.Configs, _image.Configs) || !ReferenceEquals(image.Cluster, _image.Cluster))
                {
                    _all = [.. image.Topics.ByName.Values.SelectMany(topic => Find(call, topic)).OrderBy(trouble => trouble.Topic, StringComparer.Ordinal)];
                    _image = image;
                }

                return _all;
            }
        }

        private static List<Trouble> Find(ConsoleCall call, TopicImage topic)
        {
            List<Trouble> found = [];
            LogConfig? config = null;
            foreach ((int index, PartitionRegistration partition) in topic.Partitions.Index())
            {
                // A replica that a reassignment adds is expected to be behind.
                if (partition.Leader >= 0 && partition.Isr.Length >= partition.Replicas.Length - partition.AddingReplicas.Length)
                {
                    continue;
                }

                config ??= call.Host.LogConfigOf(topic.Name);
                Damage damage = partition switch
                {
                    { Leader: < 0 } => Damage.Offline,
                    _ when partition.Isr.Length < config.MinInsyncReplicas => Damage.BelowMinimum,
                    _ => Damage.UnderReplicated,
                };
                int[] absent = [.. FindAbsent(call.Image.Cluster, partition).Order()];
                Trouble? trouble = found.Find(each => each.Damage == damage && each.Absent.AsSpan().SequenceEqual(absent));
                if (trouble is null)
                {
                    trouble = new Trouble(topic, damage, config, absent);
                    found.Add(trouble);
                }

                trouble.Partitions++;
                if (NeedsUncleanElection(call.Image.Cluster, partition))
                {
                    trouble.Unrecovered ??= new TopicPartition(topic.Name, index);
                }
            }

            return found;
        }

        private static IEnumerable<int> FindAbsent(ClusterImage cluster, PartitionRegistration partition)
        {
            if (partition.Leader >= 0)
            {
                return partition.Replicas.Except(partition.Isr);
            }

            return partition.Replicas.All(cluster.IsActive) ? partition.Replicas : partition.Replicas.RemoveAll(cluster.IsActive);
        }

        private static bool NeedsUncleanElection(ClusterImage cluster, PartitionRegistration partition) =>
            cluster.HasNoWholeReplica(partition)
            || (partition is { Leader: < 0, Replicas.Length: > 1 } && partition.Replicas.Any(cluster.IsActive) && !HasLeaderInSight(cluster, partition));

        // A replica that has crashed waits for a second eligible one.
        private static bool HasLeaderInSight(ClusterImage cluster, PartitionRegistration partition) =>
            cluster.FindRunningEligible(partition).Count() >= Math.Clamp(partition.EligibleLeaderReplicas.Length, 1, 2);
    }
}
