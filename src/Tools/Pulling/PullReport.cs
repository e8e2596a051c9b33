using Compat.Client.Cluster;
using Compat.Log.States;
using Compat.Text;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Pulling;

/// <summary>What a pull prints: its plan or its summary on stdout, and progress and warnings on stderr.</summary>
internal sealed class PullReport : IDisposable
{
    private const int SecondsBetweenLines = 2;

    private readonly ToolRun _run;
    private readonly PullLimits _limits;
    private readonly ITimer _timer;

    public PullReport(ToolRun run, PullLimits limits)
    {
        (_run, _limits) = (run, limits);
        TimeSpan period = TimeSpan.FromSeconds(SecondsBetweenLines);
        _timer = run.Time.CreateTimer(_ => PrintProgress(), null, period, period);
    }

    /// <summary>The end of the next progress line.</summary>
    public string Stage { get; set; } = "starting";

    public static void Warn(ToolRun run, string text) => run.Error.WriteLine($"compat pull: {OutputWriter.Escape(text)}");

    /// <summary>Reports a doubt about the copy. In strict mode, it ends the pull before a file is written.</summary>
    public static void WarnOrFail(ToolRun run, string text)
    {
        if (run.LenientExitCode != 0)
        {
            throw new ToolException(text);
        }

        Warn(run, text);
    }

    public static void PrintPlan(ToolRun run, List<Slice> slices, Selection selection, PullLimits limits)
    {
        var table = new Table(TableLayout.Padded, new Column("TOPIC"), new Column("PARTITION"), new Column("OFFSETS"), new Column("END"));
        foreach (Slice slice in slices)
        {
            table.Add(slice.Partition.Topic, slice.Partition.Partition, Range(Math.Max(slice.Start, slice.End - (slice.Last ?? slice.End)), slice.End - 1), slice.Saved.End);
        }

        run.Print(table);
        List<string> requests = [];
        foreach (ApiKey key in ReadOnlyRequests.Keys)
        {
            requests.Add(key.ToString());
        }

        run.Out.WriteLine($"A pull reads these offsets{(selection.Last is { } last ? $", and earlier ones until it has {last} records of a partition" : "")}.");
        run.Out.WriteLine($"It reads at most {PullLimits.Text(limits.MaxBytes)}, at {PullLimits.Text(limits.Rate)} a second.");
        run.Out.WriteLine($"It can only send these requests: {string.Join(", ", requests)}.");
        run.Out.WriteLine("This dry run has read no record and written no file.");
    }

    public void PrintSummary(List<PartitionCopy> copies, SavedState state, List<string> notes, string path, long fileBytes)
    {
        Dispose();
        var table = new Table(TableLayout.Padded, new Column("TOPIC"), new Column("PARTITION"), new Column("OFFSETS"), new Column("RECORDS"));
        copies.ForEach(copy => table.Add(copy.Slice.Partition.Topic, copy.Slice.Partition.Partition, Range(copy.Slice.Saved.Start, copy.LastOffset), copy.Records));
        _run.Print(table);
        notes.ForEach(note => _run.Out.WriteLine(OutputWriter.Escape(note)));
        state.Groups.ForEach(group => _run.Out.WriteLine($"Group {_run.OneLine(group.Id)} keeps {group.Positions.Count} position(s)."));
        if (_run.Arguments.Text("schemas") is not null)
        {
            _run.Out.WriteLine($"The file has {state.Topics.Find(topic => topic.Name == PulledSchemas.Topic)?.Partitions[0].End ?? 0} record(s) of schemas.");
        }

        if (copies.FindAll(copy => copy.IsCutShort) is [_, ..] cut)
        {
            _run.Out.WriteLine($"These partitions were cut short by --max-bytes {_run.Arguments.Text("max-bytes")}: {string.Join(", ", cut.Select(copy => copy.Slice.Partition.ToString()))}");
        }

        string argument = OperatingSystem.IsWindows() ? $"\"{path}\"" : ShellQuoting.Quote(path);
        _run.Out.WriteLine($"Wrote {copies.Sum(copy => copy.Records)} record(s) to {path} ({PullLimits.Text(fileBytes)}). "
            + $"Start a broker with: compat --from {argument}");
    }

    public void Dispose() => _timer.Dispose();

    private static string? Range(long first, long last) => first <= last ? $"{first}-{last}" : null;

    private void PrintProgress() =>
        Warn(_run, $"{JavaText.Fixed(_limits.Seconds, 0)} s, {PullLimits.Text(_limits.Read)} read, {_limits.Records} records kept, {Stage}");
}
