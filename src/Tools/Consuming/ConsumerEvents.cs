using System.Text;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Consuming;

/// <summary>The JSON lines of the verifiable consumers.</summary>
internal static class ConsumerEvents
{
    public static void PrintEvent(this ToolRun run, string name, Dictionary<string, object?>? details = null)
    {
        Dictionary<string, object?> members = new() { ["timestamp"] = run.Time.GetUtcNow().ToUnixTimeMilliseconds(), ["name"] = name };
        foreach ((string key, object? value) in details ?? [])
        {
            members[key] = value;
        }

        run.Out.WriteLine(Table.ToJson(members));
    }

    public static void PrintRecord(this ToolRun run, TopicPartition partition, in Record record) => run.PrintEvent("record_data", new()
    {
        ["key"] = record.IsKeyNull ? null : Encoding.UTF8.GetString(record.Key),
        ["value"] = record.IsValueNull ? null : Encoding.UTF8.GetString(record.Value),
        ["topic"] = partition.Topic,
        ["partition"] = partition.Partition,
        ["offset"] = record.Offset,
    });

    public static Dictionary<string, object?> MembersOf(TopicPartition partition) => new() { ["topic"] = partition.Topic, ["partition"] = partition.Partition };

    /// <summary>Consumes until the end, an error or Ctrl+C, prints the closing events in Kafka's order, and returns the exit code.</summary>
    public static async Task<int> RunWithEventsAsync(this ToolRun run, Func<Task> consume, Func<Task> close)
    {
        int exitCode = 0;
        run.PrintEvent("startup_complete");
        try
        {
            await consume();
        }
        catch (OperationCanceledException)
        {
            // Ctrl+C.
        }
        catch (Exception e) when (ToolException.From(e) is { } failure)
        {
            run.LogError("Error during processing, terminating consumer process: ", failure);
            exitCode = run.LenientExitCode;
        }

        bool isInterrupted = run.Interrupted.IsCancellationRequested;
        if (isInterrupted)
        {
            run.PrintEvent("shutdown_requested");
        }

        await close();
        run.PrintEvent("shutdown_complete");
        if (!isInterrupted)
        {
            run.PrintEvent("shutdown_requested");
        }

        return exitCode;
    }
}
