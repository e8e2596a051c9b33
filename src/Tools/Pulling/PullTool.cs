using Compat.Client.Cluster;
using Compat.Operations.Findings;
using Compat.Operations.Pulling;
using Compat.Operations.States;
using Compat.Schemas.Formats;
using Compat.Schemas.Registry;
using Compat.Schemas.Remote;
using Compat.Tools.Framework;
using Compat.Tools.Reading;
using Compat.Tools.Registry;
using Compat.Wire;

namespace Compat.Tools.Pulling;

/// <summary>compat pull: copies a part of some topics from any Kafka into a state file, and never changes the source.</summary>
internal static class PullTool
{
    public static Command Declare() => new(
        Dialect.Own,
        "Copies a part of some topics, with their offsets, into a file for compat --from.\nIt only reads, joins no group, and limits its rate. Without a selector it takes the last 1000 records of each partition.",
        RunAsync)
    {
        Words = "TOPIC...",
        FinishesAfterInterrupt = true,
        LacksStrict = true,
        Options =
        [
            Option.Value("to", "FILE", $"the file to write, ending with {StateWriter.Endings}"),
            Option.Value("last", "N", "of the selected records, only the last N of each partition").Short('n'),
            .. TimeOptions.Range("records"),
            Option.Value("partition", "N", "only this partition").Short('p').Repeated(),
            Option.Value("offsets", "FIRST-LAST", "only these offsets; LAST may be left out"),
            .. SearchOptions.Declare("records"),
            Option.Value("group", "GROUP", "keep the positions of this consumer or share group").Repeated(),
            Option.OptionalValue("schemas", "URL", "add the topic _schemas, or from the registry at URL the schemas that the records name").TakesOnly(RegistrySetup.IsUrl),
            Option.Value("mask", "FILE", "YAML file with rules that remove, replace, mask or hash fields"),
            RegistrySetup.RegistryOption("read Avro and Protobuf for --mask, --key and --where; --schemas URL does that too"),
            Option.Value("max-bytes", "SIZE", "the most to read and to write").Default("1GB"),
            Option.Value("rate", "SIZE", "the most to read in a second").Default("20MB"),
            Option.Flag("without-settings", "leave out the topics' settings, which need the right DescribeConfigs"),
            AllowOption.Declare(FindingKind.Partial, FindingKind.Unmasked, FindingKind.UnknownName),
            Option.Flag("allow-partial", "the same as --allow partial"),
            Option.Flag("dry-run", "print topics, offsets and requests, and read no record"),
            .. Connection.OwnCommandOptions(),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        UsageException.ThrowIf(arguments.Words.Count == 0, "Name at least one topic, as in: compat pull orders --to orders.tar.zst");
        string? path = PullArguments.PathOf(arguments);
        Dictionary<string, string> properties = run.OwnCommandProperties();

        // A settings file may belong to an application, whose quota this command must not use up.
        properties["client.id"] = arguments.Properties("command-property").GetValueOrDefault("client.id", "compat-pull");
        PullOptions options = PullArguments.OptionsOf(run, properties);
        var report = new PullReport(run);
        try
        {
            var context = new PullContext(run.Time, report.Warn, AllowOption.Read(arguments, FindingKind.Partial), run.Interrupted);
            KafkaClient client = await run.ConnectAsync(properties, failure: null, isReadOnly: true);
            if (options is { Registry: null, ExportedRegistry: null } && (options.MaskFiles.Count > 0 || options.Selection.IsSearch))
            {
                options = options with { Registry = await run.FindBrokerSchemasAsync(client) };
            }

            var pull = new Pull(options, context);
            if (path is null)
            {
                report.PrintPlan(await pull.PlanAsync(client), options);
                return 0;
            }

            PullResult result;
            await using (report.ShowProgress(pull))
            {
                result = await pull.CopyAsync(client, run.Files.FullPath(path));
            }

            report.PrintSummary(result, path);
            bool hasMatch = result.Partitions.Any(each => each.Records > 0 && options.Topics.Contains(each.Partition.Topic));
            if (options.Selection.Last != 0 && !hasMatch)
            {
                SearchOptions.ExplainNoMatch(options.Selection, line => run.Out.WriteLine(line));
            }

            if (!context.IsPartial)
            {
                return 0;
            }

            report.Warn($"the file lacks a part of the selected records. {AllowedFindings.OptOut(FindingKind.Partial)}");
            return AllowOption.PartialExitCode;
        }
        catch (OperationCanceledException) when (run.Interrupted.IsCancellationRequested)
        {
            report.Warn("interrupted, so no file was written");
            throw;
        }
        catch (Exception e) when (
            e is PullException or KafkaException or RegistryClientException or RegistryException or SchemaException or WireFormatException)
        {
            throw new ToolException(e.Message);
        }
    }
}
