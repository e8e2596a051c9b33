using Compat.Client.Producing;
using Compat.Operations.Records;
using Compat.Schemas.Formats;
using Compat.Tools.Framework;
using Compat.Tools.Registry;

namespace Compat.Tools.Producing;

/// <summary>kafka-console-producer, and Confluent's three producers, which only have another default reader.</summary>
internal sealed class ConsoleProducerTool(ToolRun run, RecordSender sender, LineFormat format, RecordSerializer? serializer)
{
    private const string LineReaderClass = "org.apache.kafka.tools.LineMessageReader";
    private const string SchemaHelp = "; the schema: value.schema, value.schema.file or value.schema.id, value.refs, value.schema.full.name (a Protobuf message), "
        + "and the same for the key or else key.serializer; the registry: schema.registry.url (http://localhost:8081), auto.register, use.latest.version, "
        + "normalize.schemas, value.subject.name.strategy";

    private const int MaxCallbacks = 1 << 16;

    private readonly bool _isSynchronous = run.Arguments.Has("sync");
    private readonly bool _prompts = run.Context is { InputIsTerminal: true, OutputIsTerminal: true };

    // An error names the sizes of key and value. Records with equal sizes share a callback, so that none is allocated per record.
    private readonly Dictionary<long, Action<Delivery>> _callbacks = [];
    private long _lineNumber;
    private long _abandoned;
    private volatile ToolException? _failure;

    public static Command Declare() => Declare("Sends each line of standard input to a topic.", LineReaderClass, []);

    public static Command DeclareFor(SchemaType type) => Declare(
        $"Sends lines of JSON to a topic as {ConfluentClasses.TitleOf(type)} records, and registers their schema.",
        ConfluentClasses.Reader(type),
        ["schema.registry.url=", "value.schema=", "value.schema.file=", "value.schema.id=", "key.schema=", "key.serializer=", "auto.register=false", "use.latest.version=true"]);

    private static Command Declare(string description, string reader, string[] schemaProperties) => new(Dialect.Jopt, description, RunAsync)
    {
        FinishesAfterInterrupt = true,
        OnFailure = ReportFailure,
        Options =
        [
            Option.Value("topic", "TOPIC", "the topic to write").Required(),
            Connection.BootstrapServer(),
            Option.Flag("sync", "wait for each record, and exit with 1 at the first one that fails"),
            Option.Value(
                "reader-property",
                "NAME=VALUE",
                "how to split a line: parse.key=true, key.separator (tab), parse.headers=true, headers.delimiter (tab), headers.separator (,), headers.key.separator (:), "
                + "null.marker, ignore.error=true" + (reader == LineReaderClass ? "" : SchemaHelp))
                .Repeated().Suggests(["parse.key=true", "key.separator=", "parse.headers=true", "null.marker=", "ignore.error=true", .. schemaProperties]),
            Option.Value("reader-config", "FILE", "properties file with reader properties"),
            Option.Value("line-reader", "CLASS", "Kafka's reader, or Confluent's for Avro, JSON Schema or Protobuf").Default(reader),
            Option.OptionalValue("compression-codec", "CODEC", "none, gzip, snappy, lz4 or zstd; gzip without a value").Suggests("none", "gzip", "snappy", "lz4", "zstd"),
            Option.Value("request-required-acks", "ACKS", "acks: 0, 1 or all (default)").Suggests("0", "1", "all"),
            Option.Value("timeout", "MS", "linger.ms, the time that a batch waits for more records; default: 1000"),
            Option.Value("batch-size", "BYTES", "batch.size; default: 262144"),
            Option.Value("max-block-ms", "MS", "max.block.ms, the time that a record waits for its topic or for room in the buffer; default: 60000"),
            Option.Value("max-memory-bytes", "BYTES", "buffer.memory; default: 33554432"),
            Option.Value("request-timeout-ms", "MS", "request.timeout.ms; default: 30000"),
            Option.Value("message-send-max-retries", "N", "retries: give up after the time of N request timeouts; default: after delivery.timeout.ms"),
            Option.Value("retry-backoff-ms", "MS", "retry.backoff.ms"),
            Option.Value("metadata-expiry-ms", "MS", "metadata.max.age.ms; default: 300000"),
            Option.Value("socket-buffer-size", "BYTES", "has no effect, because the operating system sizes the buffer"),
            Connection.CommandConfig(),
            Connection.CommandProperty(),
            Deprecated("property", "NAME=VALUE", "reader-property"),
            Deprecated("producer-property", "NAME=VALUE", "command-property"),
            Deprecated("producer.config", "FILE", "command-config"),
            Option.Value("max-partition-memory-bytes", "BYTES", "old name of --batch-size, which it overrides"),
            Connection.BrokerList(),
            Connection.ZooKeeper(),
        ],
    };

    private static Option Deprecated(string name, string valueName, string replacement) => Option.Value(name, valueName, $"old name of --{replacement}").DeprecatedFor(
        replacement,
        $"Warning: --{name} is deprecated and will be removed in a future version. Use --{replacement} instead.",
        $"Options --{replacement} and --{name} cannot be specified together.");

    private static int ReportFailure(ToolRun run, ToolException error) =>
        run.Fail(error.JavaClass.StartsWith("joptsimple", StringComparison.Ordinal) ? error.Message : error.WithClass);

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        CheckServers(arguments.Text("bootstrap-server"));
        string reader = arguments.Text("line-reader")!;
        bool hasSchemas = ConfluentClasses.Is(reader, ConfluentClasses.Reader, out SchemaType type);
        if (!hasSchemas && reader != LineReaderClass)
        {
            throw new ToolException(reader, "java.lang.ClassNotFoundException")
            {
                Advice = $"The readers are {LineReaderClass}, and Confluent's three such as {ConfluentClasses.Reader(SchemaType.Avro)}.",
            };
        }

        Dictionary<string, string> readerProperties = arguments.Text("reader-config") is { } file ? run.Files.ReadProperties(file) : [];
        readerProperties.SetAll(arguments.Properties("reader-property"));
        var format = new LineFormat(readerProperties);
        string topic = readerProperties.GetValueOrDefault("topic") ?? arguments.Text("topic")!;
        RecordSerializer? serializer = hasSchemas ? RecordSerializer.ForConsole(run, readerProperties, type, topic, format.HasKeys) : null;
        RecordSender sender = await RecordSender.CreateAsync(run, PropertiesOf(run), topic);
        return await new ConsoleProducerTool(run, sender, format, serializer).SendInputAsync();
    }

    private static void CheckServers(string? servers)
    {
        if (string.IsNullOrWhiteSpace(servers))
        {
            throw new UsageException("Error while validating the bootstrap address") { Advice = "Name a broker, as in --bootstrap-server localhost:9092." };
        }

        if (servers.TrimEnd(',').Split(',', StringSplitOptions.TrimEntries).Any(server => server.Split(':') is not [_, .., var port] || JavaText.TryParse(port, 0) is null))
        {
            throw new UsageException("Please provide valid host:port like host1:9091,host2:9092");
        }
    }

    private static Dictionary<string, string> PropertiesOf(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Dictionary<string, string> properties = run.ClientProperties();
        properties.TryAdd("client.id", "console-producer");
        properties.TryAdd("linger.ms", "1000");

        // Kafka's tool always overwrites this setting.
        string codec = !arguments.Has("compression-codec") ? "none" : arguments.Text("compression-codec") is { Length: > 0 } named ? named : "gzip";
        if (properties.GetValueOrDefault("compression.type", codec) != codec)
        {
            run.Warn($"compression.type={properties["compression.type"]} has no effect in this tool. Use --compression-codec.");
        }

        properties["compression.type"] = codec;
        if (arguments.Text("request-required-acks") is { } acks)
        {
            properties["acks"] = acks;
        }

        if (arguments.Has("max-partition-memory-bytes"))
        {
            run.Error.WriteLine("Warning: --max-partition-memory-bytes is deprecated and will be removed in Apache Kafka 5.0. Use --batch-size instead.");
        }

        Override("timeout", "linger.ms");
        Override("batch-size", "batch.size");
        Override("max-partition-memory-bytes", "batch.size");
        Override("max-block-ms", "max.block.ms");
        Override("max-memory-bytes", "buffer.memory");
        Override("request-timeout-ms", "request.timeout.ms");
        Override("message-send-max-retries", "retries");
        Override("retry-backoff-ms", "retry.backoff.ms");
        Override("metadata-expiry-ms", "metadata.max.age.ms");
        Override("socket-buffer-size", "send.buffer.bytes");
        return properties;

        void Override(string option, string setting)
        {
            if (arguments.Long(option) is { } number)
            {
                properties[setting] = $"{number}";
            }
        }
    }

    private async Task<int> SendInputAsync()
    {
        try
        {
            Prompt();

            // Kafka's tool sends any bytes. Lines for a schema are JSON text.
            Stream input = serializer is null ? run.Context.Input : new MarkedTextStream(run.Context.Input);
            await new LineReader(input, sender.MaxLineBytes, Send, Refuse).ReadAsync(run.Interrupted);
        }
        catch (InvalidDataException e)
        {
            throw new ToolException(e.Message);
        }
        finally
        {
            await sender.DisposeAsync();
            if (_abandoned > 0)
            {
                run.LogError($"Interrupted: {_abandoned} record(s) that were read may not have reached the topic {sender.Topic}.");
            }
        }

        return _failure is null ? 0 : run.LenientExitCode;
    }

    private void Send(ReadOnlyMemory<byte> line)
    {
        _lineNumber++;
        if (serializer is null || RecordSerializer.HasText(line))
        {
            ProducerRecord record = format.Parse(sender.Topic, line, _lineNumber);
            record = serializer?.Serialize(record, _lineNumber) ?? record;
            sender.SendAsync(record, CallbackFor(record.Key?.Length ?? -1, record.Value?.Length ?? -1)).GetAwaiter().GetResult();
        }

        EndLine();
    }

    private void Refuse(long length)
    {
        _lineNumber++;
        sender.Refuse(length, NewCallback(-1, length));
        EndLine();
    }

    private void EndLine()
    {
        if (_isSynchronous)
        {
            sender.FlushAsync().GetAwaiter().GetResult();
            if (_failure is { } failure)
            {
                throw new ToolException(failure.WithClass, "java.util.concurrent.ExecutionException") { Advice = $"Line {_lineNumber} and the lines after it were not sent." };
            }
        }

        Prompt();
    }

    private void Prompt()
    {
        if (_prompts)
        {
            run.Out.Print(">");
        }
    }

    private Action<Delivery> CallbackFor(int keyBytes, int valueBytes)
    {
        // The hash code of a long folds its halves, so the factor keeps similar sizes apart.
        long sizes = ((keyBytes + 1L) * 4_000_000_007) + valueBytes;
        if (!_callbacks.TryGetValue(sizes, out Action<Delivery>? callback))
        {
            if (_callbacks.Count == MaxCallbacks)
            {
                _callbacks.Clear();
            }

            _callbacks[sizes] = callback = NewCallback(keyBytes, valueBytes);
        }

        return callback;
    }

    private Action<Delivery> NewCallback(long keyBytes, long valueBytes) => delivery =>
    {
        if (delivery.Error is null)
        {
            return;
        }

        if (sender.HasGivenUp)
        {
            Interlocked.Increment(ref _abandoned);
            return;
        }

        ToolException failure = _failure = sender.Describe(delivery.Error);
        if (!_isSynchronous)
        {
            run.LogError($"Error when sending message to topic {sender.Topic} with key: {SizeText(keyBytes)}, value: {SizeText(valueBytes)} with error:", failure);
        }

        static string SizeText(long bytes) => bytes < 0 ? "null" : $"{bytes} bytes";
    };
}
