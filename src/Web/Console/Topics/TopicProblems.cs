using Compat.Brokers.Clients;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Broker;
using Compat.Web.Console.Problems;
using Compat.Wire;

namespace Compat.Web.Console.Topics;

/// <summary>The overview's problems of disks and partitions. A broker that is down affects many topics, so each kind of problem is one line.</summary>
internal sealed class TopicProblems
{
    private readonly Troubles _troubles = new();

    public async Task<List<Problem>> FindAsync(ConsoleCall call)
    {
        List<Problem> problems = await Disks.FindProblemsAsync(call);
        List<Trouble> all = _troubles.Of(call);
        for (Severity severity = Severity.Offline; severity >= Severity.UnderReplicated; severity--)
        {
            List<Trouble> found = all.FindAll(trouble => VisibleSeverity(call.Caller, trouble) == severity);
            if (found.Count > 0)
            {
                problems.Add(Describe(found, severity));
            }
        }

        return problems;
    }

    private static Severity VisibleSeverity(Caller caller, Trouble trouble)
    {
        if (!caller.MayTopic(AclOperation.Describe, trouble.Topic))
        {
            return Severity.None;
        }

        // Without the right to see its settings, a topic below min.insync.replicas is just under-replicated.
        if (trouble.Severity == Severity.BelowMinimum && !caller.MayTopic(AclOperation.DescribeConfigs, trouble.Topic))
        {
            return Severity.UnderReplicated;
        }

        return trouble.Severity;
    }

    private static Problem Describe(List<Trouble> found, Severity severity)
    {
        Trouble first = found.Find(trouble => !trouble.IsInternal) ?? found[0];
        int partitions = found.Sum(trouble => trouble.Partitions);
        string subject = $"{Wording.Count(partitions, "partition")} of {first.Topic}{(found.Count > 1 ? $" and {Wording.Count(found.Count - 1, "other topic")}" : "")}";
        string has = partitions == 1 ? "has" : "have";
        string remedy = $"Start or check {first.Brokers}";
        string link = Problem.LinkTo("topics", first.Topic) + "?tab=partitions";
        return severity switch
        {
            Severity.Offline => new($"{subject} {has} no leader, so reading and writing fail.", $"{remedy}.", link),
            Severity.BelowMinimum => new(
                $"{subject} {has} fewer in-sync replicas than min.insync.replicas, so writes with acks=all fail.", $"{remedy}, or lower min.insync.replicas from {first.Minimum}.", link),
            _ => new($"{subject} {(partitions == 1 ? "is" : "are")} under-replicated.", $"{remedy}. Replicas catch up by themselves.", link),
        };
    }

    private enum Severity
    {
        None,
        UnderReplicated,
        BelowMinimum,
        Offline,
    }

    /// <summary>The partitions of a topic that have one kind of problem, and the brokers that the first of them lacks.</summary>
    private sealed class Trouble(TopicImage topic, Severity severity, int minimum, string brokers)
    {
        public string Topic => topic.Name;

        public bool IsInternal => TopicList.IsInternal(topic);

        public Severity Severity => severity;

        public int Minimum => minimum;

        public string Brokers => brokers;

        public int Partitions { get; set; }
    }

    /// <summary>The troubles of all topics, found once for each change of the topics or the settings.</summary>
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
                if (image.Topics != _image?.Topics || !ReferenceEquals(image.Configs, _image.Configs))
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
            int? minimum = null;
            foreach (PartitionRegistration partition in topic.Partitions)
            {
                // A replica that a reassignment adds is expected to be behind.
                if (partition.Leader >= 0 && partition.Isr.Length >= partition.Replicas.Length - partition.AddingReplicas.Length)
                {
                    continue;
                }

                minimum ??= call.Host.LogConfigOf(topic.Name).MinInsyncReplicas;
                Severity severity = partition.Leader < 0 ? Severity.Offline : partition.Isr.Length < minimum ? Severity.BelowMinimum : Severity.UnderReplicated;
                Trouble? trouble = found.Find(each => each.Severity == severity);
                if (trouble is null)
                {
                    int[] absent = [.. partition.Replicas.Where(id => partition.Leader < 0 || !partition.Isr.Contains(id))];
                    found.Add(trouble = new Trouble(topic, severity, minimum.Value, $"broker{(absent.Length == 1 ? "" : "s")} {string.Join(", ", absent)}"));
                }

                trouble.Partitions++;
            }

            return found;
        }
    }
}
