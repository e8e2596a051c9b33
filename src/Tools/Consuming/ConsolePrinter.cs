using Compat.Client.Cluster;
using Compat.Client.Consuming;
using Compat.Schemas.Remote;
using Compat.Tools.Formatting;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire.Records;

namespace Compat.Tools.Consuming;

/// <summary>What the two console consumers share: their common options, the formatter, the limits and the closing lines.</summary>
internal sealed class ConsolePrinter
{
    private const string Terminating = "Error processing message, terminating consumer process: ";

    private readonly ToolRun _run;
    private readonly RecordFormatter _formatter;
    private readonly string? _skipMessage;
    private readonly int _maxMessages;
    private ToolException? _formatterFailure;
    private long _count;

    /// <param name="run">The run.</param>
    /// <param name="skipMessage">The log line for a record that cannot be formatted; null if such a record ends the tool.</param>
    public ConsolePrinter(ToolRun run, string? skipMessage) =>
        (_run, _skipMessage, _formatter, _maxMessages) = (run, skipMessage, FormatterOf(run), run.Arguments.Int("max-messages") ?? -1);

    public bool IsDone => (_maxMessages != -1 && _count >= _maxMessages) || HasFailed || _run.Out.IsClosed || _run.Interrupted.IsCancellationRequested;

    /// <summary>Whether a record that cannot be formatted ends the tool.</summary>
    public bool HasFailed => _formatterFailure is not null;

    /// <summary>The options of both tools. They spell the old name of <c>--command-config</c> differently.</summary>
    public static Option[] Options(string oldConfigName, string formatter = Formatters.Default) =>
    [
        Connection.BootstrapServer(),
        Connection.CommandConfig(),
        Connection.CommandProperty(),
        Option.Value("max-messages", "N", "exit after this many records"),
        Option.Value("timeout-ms", "MS", "exit if no record arrives for this long"),
        Option.Value("formatter", "CLASS", $"Confluent's formatter for Avro, JSON Schema or Protobuf, or one of Kafka's: {string.Join(", ", Formatters.Names())}").Default(formatter),
        Option.Value(
            "formatter-property",
            "NAME=VALUE",
            "print.timestamp, print.partition, print.offset, print.delivery, print.epoch, print.headers, print.key and print.value select columns; key.separator, "
                + "line.separator, headers.separator and null.literal set texts; key.deserializer, value.deserializer and headers.deserializer name classes"
                + (formatter == Formatters.Default ? "" : "; schema.registry.url (http://localhost:8081), print.schema.ids and schema.id.separator concern schemas"))
            .Repeated().Suggests("print.key=true", "print.headers=true", "print.timestamp=true", "key.deserializer=", "schema.registry.url=", "print.schema.ids=true"),
        Option.Value("formatter-config", "FILE", "properties file with formatter properties; --formatter-property overrides it"),
        Option.Value("key-deserializer", "CLASS", "one of Kafka's deserializers, such as org.apache.kafka.common.serialization.LongDeserializer"),
        Option.Value("value-deserializer", "CLASS", "the same for values"),
        Option.Flag("enable-systest-events", "print shutdown_complete at the end"),
        Option.Value("consumer-property", "NAME=VALUE", "old name of --command-property").Repeated().DeprecatedFor("command-property"),
        Option.Value(oldConfigName, "FILE", "old name of --command-config").DeprecatedFor("command-config"),
        Option.Value("property", "NAME=VALUE", "old name of --formatter-property").Repeated().DeprecatedFor("formatter-property"),
    ];

    public static int ReportFailure(ToolRun run, ToolException error)
    {
        if (error.JavaClass == ToolException.NoSuchFile)
        {
            run.Error.WriteLine(ToolException.Uncaught(error));
        }
        else
        {
            run.LogError("Unknown error when running consumer: ", error);
        }

        return 1;
    }

    /// <summary>The group that the option, the settings and the settings file agree on; null if none names one.</summary>
    public static string? GroupOf(ToolRun run, string oldConfigName)
    {
        ParsedArguments arguments = run.Arguments;
        string?[] named =
        [
            arguments.Has("group") ? arguments.Text("group") : null,
            arguments.Text("command-config") is { } file ? run.Files.ReadProperties(file).GetValueOrDefault("group.id") : null,
            arguments.Properties("command-property").GetValueOrDefault("group.id"),
        ];
        string[] groups = [.. named.OfType<string>().Distinct()];
        return groups.Length <= 1 ? groups.FirstOrDefault() : throw new UsageException(
            $"The group ids provided in different places (directly using '--group', via '--consumer-property', or via '--{oldConfigName}') do not match. "
                + $"Detected group ids: '{string.Join("', '", groups)}'");
    }

    /// <summary>Buffers a record; false if it cannot be formatted.</summary>
    public bool Print(in Record record, RecordOrigin origin)
    {
        _count++;
        try
        {
            _formatter.Write(record, origin, _run.Out);
            return true;
        }
        catch (Exception e) when (e is FormatException or RegistryClientException)
        {
            // A record is not at fault when the registry fails. Skipping it would commit it unread.
            var failure = new ToolException(e.Message, ConfluentClasses.SerializationException);
            if (_skipMessage is null || e is RegistryClientException)
            {
                _formatterFailure = failure;
            }
            else
            {
                _run.LogError(_skipMessage, failure);
            }

            return false;
        }
    }

    /// <summary>Reads and prints until a limit, an error or Ctrl+C, and returns the exit code.</summary>
    public async Task<int> RunAsync<T>(KafkaClient client, ConsumerOptions options, Func<CancellationToken, Task<T>> read, Func<T, Task> print, Func<TimeSpan, Task> close)
        where T : class
    {
        long? timeoutMs = _run.Arguments.Long("timeout-ms");
        int exitCode = 0;
        try
        {
            while (!IsDone)
            {
                if (await _run.ReadWithinAsync(timeoutMs, options, read) is not { } records)
                {
                    // A timeout is the usual way to read a whole topic. It is an error only if records are missing or no broker has answered.
                    _run.LogError($"{Terminating}\norg.apache.kafka.common.errors.TimeoutException");
                    exitCode = _maxMessages != -1 || client.Metadata.Brokers.Count == 0 ? _run.LenientExitCode : 0;
                    break;
                }

                await print(records);
            }
        }
        catch (OperationCanceledException)
        {
            // Ctrl+C.
        }
        catch (Exception e) when (ToolException.From(e) is { } failure)
        {
            _run.LogError(Terminating, failure);
            _run.Error.Print(failure.Advice is null ? "" : $"{failure.Advice}\n");
            exitCode = _run.LenientExitCode;
        }

        _run.Error.Print(_run.Out.Flush() ? "" : "Unable to write to standard out, closing consumer.\n");
        await close(_run.CloseLimit());
        _run.Error.WriteLine($"Processed a total of {_count} messages");
        _run.Out.Print(_run.Arguments.Has("enable-systest-events") ? "shutdown_complete\n" : "");
        return _formatterFailure is null ? exitCode : throw _formatterFailure;
    }

    private static RecordFormatter FormatterOf(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Dictionary<string, string> properties = arguments.Text("formatter-config") is { } file ? run.Files.ReadProperties(file) : [];
        foreach (string part in new[] { "key", "value" })
        {
            if (arguments.Text($"{part}-deserializer") is { } deserializer)
            {
                properties[$"{part}.deserializer"] = deserializer;
            }
        }

        properties.SetAll(arguments.Properties("formatter-property"));
        string className = arguments.Text("formatter")!;
        return Formatters.Create(className, properties, run) ?? throw new UsageException(className) { Advice = Formatters.AdviceFor(className) };
    }
}
