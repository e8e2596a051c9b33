using Compat.Client.Cluster;
using Compat.Platform.Processes;

namespace Compat.Tools.Framework;

/// <summary>Runs a tool, from its arguments to its exit code.</summary>
public static class ToolRunner
{
    /// <summary>The exit code after Ctrl+C.</summary>
    public const int InterruptedExitCode = 130;

    private const int SecondsToFinish = 5;

    /// <summary>Parses the arguments, runs the tool and reports its failure.</summary>
    /// <param name="program">The tool's name in messages, such as "kafka-topics".</param>
    /// <param name="tool">The declaration.</param>
    /// <param name="arguments">The arguments after the name.</param>
    /// <param name="context">The machine.</param>
    /// <param name="isKafkaTool">Whether the tool keeps Kafka's exit code 0 when its output cannot be written.</param>
    public static async Task<int> RunAsync(
        string program, Command tool, IReadOnlyList<string> arguments, ToolContext context, bool isKafkaTool = true)
    {
        var run = new ToolRun(new ParsedArguments(tool, arguments), context);
        try
        {
            if (Parse(program, tool, run) is { } answered)
            {
                return FlushOutput(run, answered, isKafkaTool);
            }
        }
        catch (UsageException e)
        {
            bool isFromParser = tool.Dialect == Dialect.Argparse || e.JavaClass != ToolException.IllegalArgument;
            return ReportUsage(program, tool, run, e, isFromParser ? tool.DescribeParseError?.Invoke(e) : null);
        }

        // On its own thread, a tool that blocks in a read or write cannot delay Ctrl+C.
        Task<int> running = Task.Run(() => ExecuteAsync(program, tool, run, isKafkaTool));
        await ((Task)running).WaitAsync(context.Interrupted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!context.Interrupted.IsCancellationRequested)
        {
            return await running;
        }

        if ((run.InterruptNotice ?? tool.InterruptNotice) is { } notice)
        {
            run.Error.WriteLine(notice);
        }

        if (tool.FinishesAfterInterrupt)
        {
            await ((Task)running).WaitAsync(TimeSpan.FromSeconds(SecondsToFinish), context.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return InterruptedExitCode;
    }

    /// <summary>Returns the exit code if the arguments ask for the help or the version.</summary>
    private static int? Parse(string program, Command tool, ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        tool.Parse(arguments);
        bool isJopt = tool.Dialect is Dialect.Jopt or Dialect.Own;
        bool isEmpty = arguments.Raw.Count == 0 && !tool.RunsWithoutArguments && tool.Subcommands.Count == 0;
        if (arguments.Has("help") || isEmpty)
        {
            int exitCode = !isEmpty ? tool.HelpExitCode : isJopt ? 1 : 0;
            (isJopt && exitCode != 0 ? run.Error : run.Out).Print(HelpText.Of(program, tool, arguments.Subcommand));
            return exitCode;
        }

        if (tool.Version is not null && arguments.Has("version"))
        {
            run.Out.WriteLine(tool.Version);
            return 0;
        }

        arguments.Check().ForEach(run.Error.WriteLine);
        if ((arguments.Subcommand ?? tool).Run is null)
        {
            throw new UsageException("too few arguments");
        }

        run.IsJson = arguments.Declared.Any(option => option is { Name: "output", IsAddition: true }) && arguments.All("output") switch
        {
            [] or [.., "text"] => false,
            [.., "json"] => true,
            [.., var other] => throw UsageException.BadValue("output", "text or json", other),
        };
        return null;
    }

    private static async Task<int> ExecuteAsync(string program, Command tool, ToolRun run, bool isKafkaTool)
    {
        Command command = run.Arguments.Subcommand ?? tool;
        ToolException? failure = null;
        int exitCode;
        try
        {
            exitCode = await command.Run!(run);
        }
        catch (Exception) when (run.Interrupted.IsCancellationRequested)
        {
            exitCode = InterruptedExitCode;
        }
        catch (UsageException e)
        {
            exitCode = ReportUsage(program, tool, run, failure = e, firstLine: null);
        }
        catch (Exception e)
        {
            failure = ToolException.From(e, run.Call) ?? new ToolException($"Unexpected error: {e.Message}", e.GetType().ToString());
            run.StandardOutput.Flush();
            exitCode = (command.OnFailure ?? tool.OnFailure) is { } report ? report(run, failure) : ReportFailure(program, tool, run, failure);
            if (failure.Advice is not null)
            {
                run.Error.WriteLine(failure.Advice);
            }
        }

        if (run.IsJson)
        {
            run.FinishJson(failure);
        }

        exitCode = FlushOutput(run, exitCode, isKafkaTool);
        run.Error.Flush();
        run.Resources.ForEach(resource => resource.Dispose());
        foreach (KafkaClient client in run.Clients.ToArray())
        {
            await client.DisposeAsync();
        }

        return exitCode;
    }

    /// <summary>Returns the exit code, which a failed write may change.</summary>
    private static int FlushOutput(ToolRun run, int exitCode, bool isKafkaTool)
    {
        if (run.StandardOutput.Flush())
        {
            return exitCode;
        }

        // A reader such as head leaves on purpose, but a full disk must not go unnoticed.
        string cause = run.StandardOutput.Failure!.Message;
        bool hasReaderLeft = cause == StandardStream.BrokenPipe;
        if (!hasReaderLeft)
        {
            run.Error.WriteLine($"The output is incomplete: {cause}");
        }

        if (exitCode != 0)
        {
            return exitCode;
        }

        // Kafka's tools have no JSON output, so no script expects their exit code with it.
        bool followsKafka = isKafkaTool && !run.IsJson;
        return hasReaderLeft || followsKafka ? run.LenientExitCode : 1;
    }

    private static int ReportFailure(string program, Command tool, ToolRun run, ToolException error)
    {
        if (!tool.IsOwn)
        {
            return run.Fail(error);
        }

        run.Error.WriteLine($"{program}: {OutputWriter.Escape(error.Message)}");
        return tool.UsageExitCode;
    }

    private static int ReportUsage(string program, Command tool, ToolRun run, ToolException error, string? firstLine)
    {
        if (tool.IsOwn)
        {
            return ReportFailure(program, tool, run, error);
        }

        Command? subcommand = run.Arguments.Subcommand;
        string name = tool.Name ?? program;
        run.Error.WriteLine(firstLine ?? (tool.Dialect == Dialect.Jopt ? error.Message : $"{HelpText.Usage(name, tool, subcommand)}\n{name}: error: {error.Message}"));
        run.Error.WriteLine(error.Advice ?? $"{program}{(subcommand is null ? "" : $" {subcommand.Name}")} --help lists the options.");
        return tool.UsageExitCode;
    }
}
