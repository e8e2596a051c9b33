using Compat.Client.Cluster;
using Compat.Operations.Maintenance;
using Compat.Operations.Pulling;
using Compat.Platform.Shells;
using Compat.Tools.Framework;

namespace Compat.Tools.Pulling;

/// <summary>What a pull prints: its plan or its summary on stdout, and progress and warnings on stderr.</summary>
internal sealed class PullReport(ToolRun run)
{
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(2);

    public void Warn(string text) => run.Error.WriteLine($"compat pull: {OutputWriter.Escape(text)}");

    /// <summary>Prints progress until the result is disposed.</summary>
    public ITimer ShowProgress(Pull pull) => run.Time.CreateTimer(_ => Print(pull.Progress), null, ProgressPeriod, ProgressPeriod);

    public void PrintPlan(List<PlannedPartition> partitions, PullOptions options)
    {
        Table table = NewTable("END");
        foreach (PlannedPartition each in partitions)
        {
            table.Add(each.Partition.Topic, each.Partition.Partition, Range(each.FirstOffset, each.LastOffset), each.EndOffset);
        }

        run.Print(table);
        string more = options.Selection.Last is { } last ? $", and earlier ones until it has {last} records of a partition" : "";
        run.Out.WriteLine($"A pull reads these offsets{more}.");
        run.Out.WriteLine($"It reads at most {Amounts.Bytes(options.MaxBytes)}, at {Amounts.Bytes(options.Rate)} a second.");
        run.Out.WriteLine($"It can only send these requests: {string.Join(", ", ReadOnlyRequests.Keys.ToArray())}.");
        run.Out.WriteLine("This dry run has read no record and written no file.");
    }

    public void PrintSummary(PullResult result, string path)
    {
        Table table = NewTable("RECORDS");
        foreach (PulledPartition each in result.Partitions)
        {
            table.Add(each.Partition.Topic, each.Partition.Partition, Range(each.FirstOffset, each.LastOffset), each.Records);
        }

        run.Print(table);
        foreach (string note in result.Notes)
        {
            run.Out.WriteLine(OutputWriter.Escape(note));
        }

        result.State.Groups.ForEach(group =>
            run.Out.WriteLine($"Group {run.OneLine(group.Id)} keeps {group.Positions.Count} position(s)."));
        if (run.Arguments.Text("schemas") is not null)
        {
            run.Out.WriteLine($"The file has {result.SchemaRecords} record(s) of schemas.");
        }

        string cut = string.Join(", ", result.Partitions.Where(each => each.IsCutShort).Select(each => each.Partition));
        if (cut.Length > 0)
        {
            run.Out.WriteLine($"These partitions were cut short by --max-bytes {run.Arguments.Text("max-bytes")}: {cut}");
        }

        run.Out.WriteLine($"Wrote {result.Partitions.Sum(each => each.Records)} record(s) to {path} ({Amounts.Bytes(result.FileBytes)}). "
            + $"Start a broker with: compat --from {HostShell.Quote(path)}");
    }

    private static Table NewTable(string lastColumn) =>
        new(TableLayout.Padded, new Column("TOPIC"), new Column("PARTITION"), new Column("OFFSETS"), new Column(lastColumn));

    private static string? Range(long first, long last) => first <= last ? $"{first}-{last}" : null;

    private void Print(PullProgress now) =>
        Warn($"{JavaText.Fixed(now.Seconds, 0)} s, {Amounts.Bytes(now.BytesRead)} read, {now.RecordsKept} records kept, {now.Stage}");
}
