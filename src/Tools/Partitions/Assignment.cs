using System.Text.Json;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Partitions;

/// <summary>A replica and the log directory that should hold it.</summary>
internal sealed record ReplicaMove(TopicPartition Partition, int Broker, string Directory)
{
    public override string ToString() => $"{Partition}-{Broker}";
}

/// <summary>One entry of a reassignment file: the replicas of a partition, and the log directory of each.</summary>
internal sealed record Assignment(TopicPartition Partition, List<int> Replicas, List<string> Directories)
{
    public const string AnyDirectory = "any";

    public IEnumerable<ReplicaMove> Moves => Directories.Select((directory, index) => new ReplicaMove(Partition, Replicas[index], directory)).Where(move => move.Directory != AnyDirectory);

    public static Assignment InAnyDirectory(TopicPartition partition, List<int> replicas) => new(partition, replicas, replicas.ConvertAll(_ => AnyDirectory));

    /// <summary>The entries of --reassignment-json-file, sorted by partition.</summary>
    public static List<Assignment> ReadPlan(ToolRun run) =>
    [
        .. (JsonFile.ReadList(run, "reassignment-json-file", "partitions") ?? []).ConvertAll(Read)
            .OrderBy(each => each.Partition.Topic, StringComparer.Ordinal).ThenBy(each => each.Partition.Partition),
    ];

    /// <summary>Refuses a plan that cannot be executed.</summary>
    public static void Check(List<Assignment> plan)
    {
        if (plan.Count == 0 || plan.Exists(each => each.Replicas.Count == 0))
        {
            throw new ToolException(plan.Count == 0 ? "Partition reassignment list cannot be empty" : "Partition replica list cannot be empty");
        }

        JsonFile.RefuseDuplicates(plan.Select(each => each.Partition.ToString()), "Partition reassignment contains duplicate topic partitions: {0}");
        plan.ForEach(each => JsonFile.RefuseDuplicates(
            each.Replicas.Select(broker => $"{broker}"), $"Partition replica lists may not contain duplicate entries: {each.Partition} contains multiple entries for {{0}}"));
    }

    /// <summary>The content of a reassignment file.</summary>
    public static Dictionary<string, object?> ToJson(List<Assignment> plan) => new()
    {
        ["version"] = 1,
        ["partitions"] = plan.ConvertAll(each => new Dictionary<string, object?>
        {
            ["topic"] = each.Partition.Topic,
            ["partition"] = each.Partition.Partition,
            ["replicas"] = each.Replicas,
            ["log_dirs"] = each.Directories,
        }),
    };

    private static Assignment Read(JsonElement entry)
    {
        Assignment read = InAnyDirectory(entry.AsPartition(), entry.Get("replicas").AsList().ConvertAll(JsonFile.AsInt));
        List<string> directories = entry.Find("log_dirs")?.AsList().ConvertAll(JsonFile.AsText) ?? read.Directories;
        return directories.Count == read.Replicas.Count ? read with { Directories = directories } : throw new ToolException(
            $"Size of replicas list [{string.Join(", ", read.Replicas)}] is different from size of log dirs list [{string.Join(", ", directories)}] for partition {read.Partition}");
    }
}
