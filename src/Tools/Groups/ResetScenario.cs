using Compat.Client.Cluster;
using Compat.Operations.Offsets;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Groups;

/// <summary>Reads the target of a reset from Kafka's options. The default is the start of the log.</summary>
internal sealed class ResetScenario
{
    // Null for a file, which has a target for each group.
    private readonly ResetTarget? _target;
    private readonly Dictionary<string, List<PlannedOffset>> _plan = [];

    /// <summary>Reads the scenario's option and its file.</summary>
    public ResetScenario(ToolRun run, bool hasSeveralGroups)
    {
        ParsedArguments arguments = run.Arguments;
        string? chosen = Array.Find(Names, name => arguments.Declares(name) && arguments.Has(name));
        if (chosen != "from-file")
        {
            _target = ReadTarget(arguments, chosen, run.Time.GetUtcNow().ToUnixTimeMilliseconds());
            return;
        }

        foreach (PlannedOffset row in OffsetFile.Read(run.Files, arguments.Text(chosen)!, hasSeveralGroups))
        {
            // Only the file of a single group may leave the group out.
            string group = row.Group ?? arguments.All("group")[0];
            _plan.TryAdd(group, []);
            _plan[group].Add(row);
        }
    }

    public static string[] Names => ["to-offset", "to-datetime", "by-duration", "to-earliest", "to-latest", "to-current", "shift-by", "from-file"];

    public bool IsFromFile => _target is null;

    /// <summary>The scenarios that every tool has.</summary>
    public static Option[] Options() =>
    [
        Option.Flag("to-earliest", "reset to the start of the log"),
        Option.Flag("to-latest", "reset to the end of the log"),
        Option.Value("to-offset", "N", "reset to this offset, or to the nearest one that exists"),
        Option.Value("to-datetime", "TIME", "reset to the first record from this time on, such as 2026-01-31T12:00:00.000; UTC unless a zone follows"),
        Option.Value("from-file", "FILE", "reset to the offsets in a CSV file with rows of [GROUP,]TOPIC,PARTITION,OFFSET"),
    ];

    /// <summary>The scenarios that share groups lack.</summary>
    public static Option[] RelativeOptions() =>
    [
        Option.Value("shift-by", "N", "move the current offset by N, which may be negative"),
        Option.Value("by-duration", "DURATION", "reset to the first record of this period before now, such as PT30M or P1D"),
    ];

    public static void CheckAtMostOne(ParsedArguments arguments)
    {
        string[] declared = Array.FindAll(Names, arguments.Declares);
        Array.ForEach(declared, name => arguments.Exclude(name, declared));
    }

    /// <summary>The offsets that the file has for a group.</summary>
    public Dictionary<TopicPartition, long> PlanOf(string group)
    {
        Dictionary<TopicPartition, long> offsets = [];
        _plan.GetValueOrDefault(group)?.ForEach(row => offsets[row.Partition] = row.Offset);
        return offsets;
    }

    /// <summary>Computes the new offsets of a group, ordered by partition. <paramref name="current"/> has its present ones.</summary>
    public async Task<List<PartitionReset>> ResolveAsync(
        KafkaClient client, string group, List<TopicPartition> partitions, Dictionary<TopicPartition, long> current)
    {
        ResetTarget target = _target ?? new ResetTarget.Listed(PlanOf(group));
        List<PartitionReset> plan = await OffsetReset.PlanAsync(client, target, partitions.Sorted(), current);
        if (plan.Find(each => each.Offset is null) is not { } unresolved)
        {
            return plan;
        }

        if (IsFromFile)
        {
            throw new ToolException($"The reset plan has no offset for {unresolved.Partition}");
        }

        throw new UsageException($"Cannot shift offset for partition {unresolved.Partition} since there is no current committed offset");
    }

    private static ResetTarget ReadTarget(ParsedArguments arguments, string? option, long nowMs) => option switch
    {
        "to-latest" => new ResetTarget.Latest(),
        "to-current" => new ResetTarget.Current(),
        "to-offset" => new ResetTarget.Offset(arguments.Long(option)!.Value),
        "shift-by" => new ResetTarget.Shift(arguments.Long(option)!.Value),
        "to-datetime" => new ResetTarget.Time(IsoTime.ParseTime(arguments.Text(option)!)),
        "by-duration" => new ResetTarget.Time(nowMs - IsoTime.ParseDuration(arguments.Text(option)!)),
        _ => new ResetTarget.Earliest(),
    };
}
