using Compat.Operations.Pulling;
using Compat.Operations.States;
using Compat.Tools.Framework;
using Compat.Tools.Reading;
using Compat.Tools.Registry;

namespace Compat.Tools.Pulling;

/// <summary>Reads the command line of <c>compat pull</c>.</summary>
internal static class PullArguments
{
    private const int DefaultLast = 1000;

    /// <summary>The file to write; null for a dry run.</summary>
    public static string? PathOf(ParsedArguments arguments)
    {
        if (arguments.Has("dry-run"))
        {
            return null;
        }

        string path = arguments.Text("to") ?? throw new UsageException("Name the file to write, as in: --to orders.tar.zst");
        if (StateWriter.CompressionOf(path) is null)
        {
            throw UsageException.BadValue("to", $"a name that ends with {StateWriter.Endings}", path);
        }

        return path;
    }

    public static PullOptions OptionsOf(ToolRun run, Dictionary<string, string> properties) => new()
    {
        Topics = run.Arguments.Words,
        Selection = SelectionOf(run),
        MaxBytes = SizeOption.Read(run.Arguments, "max-bytes"),
        IsLimitChosen = run.Arguments.Has("max-bytes"),
        Rate = SizeOption.Read(run.Arguments, "rate"),
        Groups = run.Arguments.All("group"),
        WithSchemas = run.Arguments.Has("schemas"),
        WithoutSettings = run.Arguments.Has("without-settings"),
        ExportedRegistry = run.Arguments.Text("schemas") is null ? null : run.RegistryOfCommand(properties, "schemas"),
        Registry = run.Arguments.Has("registry") ? run.RegistryOfCommand(properties) : null,
        MaskFiles = [.. run.Arguments.All("mask").Select(path => (path, ReadMask(run.Files, path)))],
        Rack = properties.GetValueOrDefault("client.rack", ""),
    };

    private static Selection SelectionOf(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        long? since = ReadTool.TimeOf(run, "since");
        string end = TimeOptions.EndOption(arguments);
        long? before = ReadTool.TimeOf(run, end);
        UsageException.ThrowIf(since >= before, $"--since needs an earlier time than --{end}");

        Selection search = SearchOptions.Of(arguments);
        bool hasSelector = search.IsSearch || arguments.Count("since", end, "offsets") > 0;
        (long firstOffset, long lastOffset) = OffsetsOf(arguments.Text("offsets") ?? "0-");
        return search with
        {
            Since = since,
            Before = before,
            Last = ReadTool.CountOf(arguments, "last") ?? (hasSelector ? null : DefaultLast),
            FirstOffset = firstOffset,
            LastOffset = lastOffset,
            Partitions = [.. arguments.All("partition").SelectMany(list => list.Split(',')).Select(PartitionOf)],
        };
    }

    private static (long First, long Last) OffsetsOf(string text)
    {
        string[] ends = text.Split('-');
        long first = JavaText.TryParse(ends[0], min: 0) ?? -1;
        long last = ends is [_, ""] ? long.MaxValue : JavaText.TryParse(ends[^1], min: 0) ?? -1;
        if (ends.Length > 2 || first < 0 || last < first)
        {
            throw UsageException.BadValue("offsets", "FIRST-LAST, such as 100-199", text);
        }

        return (first, last);
    }

    private static int PartitionOf(string text) => (int?)JavaText.TryParse(text, 0, int.MaxValue)
        ?? throw UsageException.BadValue("partition", "a whole number from 0 on", text);

    private static byte[] ReadMask(ToolFiles files, string path)
    {
        if (!files.Exists(path))
        {
            throw new ToolException($"the mask file {path} does not exist");
        }

        return files.ReadBytes(path);
    }
}
