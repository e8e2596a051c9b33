using Compat.Tools.Framework;

namespace Compat.Tools.Dumping;

/// <summary>Prints the entries of a dump, each as one line of <c>name: value</c> or as one JSON object.</summary>
internal static class DumpOutput
{
    public static void PrintEntry(this ToolRun run, Dictionary<string, object?> fields, string prefix = "")
    {
        if (run.IsJson)
        {
            run.Print(text: null, fields);
            return;
        }

        foreach ((string name, object? value) in fields)
        {
            // Kafka prints no colon after the names of these control records.
            bool isBare = name is "SnapshotHeader" or "SnapshotFooter" or "KRaftVersion" or "KRaftVoters";
            run.Out.Write($"{prefix}{name}{(isBare ? " " : ": ")}{value switch { Cell cell => cell.Text, bool flag => flag ? "true" : "false", _ => value }}");
            prefix = " ";
        }

        run.Out.Write("\n");
    }

    /// <summary>Java's OptionalLong.</summary>
    public static Cell Optional(long? number) => new(number is null ? "OptionalLong.empty" : $"OptionalLong[{number}]", number);
}
