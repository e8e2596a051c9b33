using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Groups;

/// <summary>The result of a reset for one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The new offset.</param>
/// <param name="Requested">The number that the user asked for, which may lie outside the log.</param>
/// <param name="HasNoLaterRecord">Whether a reset to a time fell back to the end.</param>
internal sealed record NewOffset(TopicPartition Partition, long Offset, long? Requested = null, bool HasNoLaterRecord = false)
{
    /// <summary>Whether <see cref="Requested"/> is at or beyond the end of the log.</summary>
    public bool ReachesEnd { get; init; }

    /// <summary>Whether <see cref="Requested"/> is at or before the start of the log.</summary>
    public bool ReachesStart { get; init; }
}

/// <summary>Where a reset moves offsets. The default is the start of the log.</summary>
internal sealed class ResetScenario
{
    private readonly string _name;
    private readonly long _number;
    private readonly Dictionary<string, List<PlannedOffset>> _plan = [];

    /// <summary>Reads the scenario's option and its file.</summary>
    public ResetScenario(ToolRun run, bool hasSeveralGroups)
    {
        ParsedArguments arguments = run.Arguments;
        _name = Array.Find(Names, name => arguments.Declares(name) && arguments.Has(name)) ?? "to-earliest";

        // ListOffsets gives negative timestamps special meanings.
        _number = _name switch
        {
            "to-offset" or "shift-by" => arguments.Long(_name)!.Value,
            "to-datetime" => Math.Max(0, IsoTime.ParseTime(arguments.Text(_name)!)),
            "by-duration" => Math.Max(0, run.Time.GetUtcNow().ToUnixTimeMilliseconds() - IsoTime.ParseDuration(arguments.Text(_name)!)),
            _ => 0,
        };
        foreach (PlannedOffset row in IsFromFile ? OffsetFile.Read(run.Files, arguments.Text(_name)!, hasSeveralGroups) : [])
        {
            // Only the file of a single group may leave the group out.
            string group = row.Group ?? arguments.All("group")[0];
            (_plan.GetValueOrDefault(group) ?? (_plan[group] = [])).Add(row);
        }
    }

    public static string[] Names => ["to-offset", "to-datetime", "by-duration", "to-earliest", "to-latest", "to-current", "shift-by", "from-file"];

    public bool IsFromFile => _name == "from-file";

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
    public async Task<List<NewOffset>> ResolveAsync(KafkaClient client, string group, List<TopicPartition> partitions, Dictionary<TopicPartition, long> current)
    {
        Dictionary<TopicPartition, long> plan = PlanOf(group);
        Dictionary<TopicPartition, long> starts = await client.RequireOffsetsAsync(partitions, OffsetRequests.Earliest);
        Dictionary<TopicPartition, long> ends = await client.RequireOffsetsAsync(partitions, OffsetRequests.Latest);
        Dictionary<TopicPartition, long> times = _name is "to-datetime" or "by-duration" ? await client.RequireOffsetsAsync(partitions, _number) : [];
        return partitions.Sorted().ConvertAll(partition => _name switch
        {
            "to-earliest" => new NewOffset(partition, starts[partition]),
            "to-latest" => new NewOffset(partition, ends[partition]),
            "to-current" => new NewOffset(partition, current.Find(partition) ?? ends[partition]),
            "to-offset" => Limited(partition, _number),
            "from-file" => Limited(partition, plan.Find(partition) ?? throw new ToolException($"The reset plan has no offset for {partition}")),
            "shift-by" => Limited(partition, current.Find(partition) is { } offset
                ? offset + Math.Min(_number, long.MaxValue - offset)
                : throw new UsageException($"Cannot shift offset for partition {partition} since there is no current committed offset")),
            _ => times[partition] >= 0 ? new NewOffset(partition, times[partition]) : new NewOffset(partition, ends[partition], HasNoLaterRecord: true),
        });

        NewOffset Limited(TopicPartition partition, long offset) => new(partition, Math.Min(Math.Max(offset, starts[partition]), ends[partition]), offset)
        {
            ReachesEnd = offset >= ends[partition],
            ReachesStart = offset <= starts[partition],
        };
    }
}
