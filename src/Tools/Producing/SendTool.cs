using System.Text;
using Compat.Client.Producing;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Platform.Shells;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Producing;

/// <summary>compat send: sends values, and stops with exit code 1 at the first record that fails.</summary>
internal sealed class SendTool(ToolRun run, RecordSender sender, ProducerRecord template, LineFormat? format, RecordSerializer? serializer, CancellationTokenSource stop)
{
    private readonly bool _isTyped = run.Context.InputIsTerminal && run.Arguments.Words.Count == 1;
    private readonly bool _reports = (run.Out.IsTerminal && !SentFile.IsSelected(run.Arguments)) || run.IsJson;
    private readonly DeliveryTally _tally = new();
    private Action<Delivery>? _onDelivered;
    private long _lineNumber;
    private long _read;
    private bool _hasReadFile;
    private ToolException? _failure;
    private KeyPartitions? _keys;
    private bool _hasWarned;

    private SentFile? File { get; init; }

    public static Command Declare() => new(
        Dialect.Own,
        "Sends records to a topic.\nEach VALUE is one record. Without a VALUE or --file, each line of standard input is one. "
            + "Put -- before a value that begins with a dash.",
        RunAsync)
    {
        Words = "TOPIC [VALUE...]",
        HelpExitCode = 0,
        Version = null,
        FinishesAfterInterrupt = true,
        OnFailure = ReportFailure,
        Options =
        [
            .. SentFile.Options(),
            Option.Value("key", "KEY", "the key of every record").Short('k').Excludes("key-separator"),
            Option.Value("key-separator", "TEXT", @"each value begins with its key and this text; \t is a tab").Short('K'),
            Option.Value("header", "NAME=VALUE", "a header for every record").Short('H').Repeated(),
            Option.Value("partition", "N", "the partition; by default the key chooses it").Short('p'),
            Option.Flag("tombstone", "send null values, which delete keys in a compacted topic: one for --key, or else one for each VALUE or line as the key")
                .Excludes("key-separator"),
            RegistrySetup.RegistryOption("values are JSON, and are encoded with the topic's latest schema; so are keys, if the topic has a key schema"),
            Option.Value("schema", "FILE", "register this schema for the values, and encode them with it; implies --registry").Excludes("tombstone"),
            Option.Value("schema-type", "TYPE", "avro, json or protobuf; by default the file's ending .avsc, .json or .proto decides").Suggests("avro", "json", "protobuf"),
            .. FormatOptions.Declare(),
            .. Connection.OwnCommandOptions(),
            Option.Output(),
        ],
    };

    private static int ReportFailure(ToolRun run, ToolException error) =>
        run.Fail($"compat send: {error.Message}");

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        ProducerRecord template = TemplateOf(arguments);
        LineFormat? format = arguments.Text("key-separator") switch
        {
            null => null,
            "" => throw new UsageException("--key-separator must not be empty"),
            var separator => new(new Dictionary<string, string> { ["parse.key"] = "true", ["key.separator"] = separator == @"\t" ? "\t" : separator }),
        };

        // A person waits for this command, so it gives up sooner than Kafka's tools.
        Dictionary<string, string> properties = run.OwnCommandProperties();
        properties.TryAdd("client.id", "compat-send");
        properties.TryAdd("max.block.ms", "10000");
        properties.TryAdd("delivery.timeout.ms", "30000");
        SentFile? file = SentFile.IsSelected(arguments)
            ? new SentFile(run, template, () => run.RegistryOfCommand(properties), () => SerializerOf(run, properties, template.Topic))
            : null;
        RecordSerializer? serializer = file is null ? SerializerOf(run, properties, template.Topic) : null;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(run.Interrupted);
        RecordSender sender = await RecordSender.CreateAsync(run, properties, template.Topic);
        return await new SendTool(run, sender, template, format, serializer, stop) { File = file }.SendAllAsync();
    }

    private static RecordSerializer? SerializerOf(ToolRun run, Dictionary<string, string> properties, string topic)
    {
        ParsedArguments arguments = run.Arguments;
        var formats = FormatOptions.Of(arguments);
        if (arguments.Count("registry", "schema", "schema-type") == 0 && !formats.NeedsSchema)
        {
            return RecordSerializer.ForFormats(formats);
        }

        if (arguments.Has("schema") && formats.Value.IsPlain())
        {
            throw new UsageException($"--value-format {formats.Value.Name()} uses no schema. Leave out --schema.");
        }

        if (arguments.Text("schema") is { } file)
        {
            properties = new(properties) { ["value.schema.file"] = file };
        }

        string? ending = Path.GetExtension(properties.GetValueOrDefault("value.schema.file"));
        SchemaType type = (arguments.Text("schema-type") ?? ending)?.ToLowerInvariant() switch
        {
            null or "avro" or ".avsc" => SchemaType.Avro,
            "json" or ".json" => SchemaType.Json,
            "protobuf" or ".proto" => SchemaType.Protobuf,
            _ => throw new UsageException("--schema-type must be avro, json or protobuf, unless the schema's file ends with .avsc, .json or .proto."),
        };
        bool hasKeys = arguments.Count("key", "key-separator", "tombstone") > 0 || SentFile.IsSelected(arguments);
        return RecordSerializer.ForSend(run, properties, type, topic, hasKeys, hasValues: !arguments.Has("tombstone"));
    }

    private static ProducerRecord TemplateOf(ParsedArguments arguments)
    {
        string topic = arguments.Words.FirstOrDefault() ?? throw new UsageException("Name a topic, as in: compat send orders hello");
        if (arguments.Has("tombstone") && arguments.Has("key") && arguments.Words.Count > 1)
        {
            throw new UsageException("A tombstone has no value. Leave out --key to use the words after the topic as keys.");
        }

        IReadOnlyList<string> given = arguments.All("header");
        var headers = new RecordHeader[given.Count];
        for (int i = 0; i < headers.Length; i++)
        {
            headers[i] = given[i].Split('=', 2) is [var name, var value]
                ? new RecordHeader(name, BytesOf(value))
                : throw new UsageException($"--header is NAME=VALUE, not {given[i]}");
        }

        int? partition = arguments.Int("partition");
        return partition < 0
            ? throw new UsageException($"--partition is 0 or more, not {partition}")
            : new ProducerRecord(topic, BytesOf(arguments.Text("key")), null) { Partition = partition, Headers = headers.Length > 0 ? headers : null };
    }

    private static ReadOnlyMemory<byte>? BytesOf(string? text) => ProducerRecord.BytesOf(text is null ? null : Encoding.UTF8.GetBytes(text));

    private async Task<int> SendAllAsync()
    {
        _onDelivered = OnDelivered;
        try
        {
            await sender.Client.ConnectAsync(run.Interrupted);
            await (File is null ? SendValuesAsync() : SendFileAsync(File));
        }
        catch (OperationCanceledException)
        {
            // A record has failed, or Ctrl+C was pressed. The count below reports both.
        }
        catch (InvalidDataException e)
        {
            _read++;
            _failure ??= new ToolException(e.Message);
        }
        finally
        {
            await sender.DisposeAsync();
        }

        bool isCutShort = File is not null && !_hasReadFile;
        if (_tally.Delivered == _read && !isCutShort)
        {
            if (_hasReadFile && run.Out.IsTerminal && !run.IsJson)
            {
                run.Out.WriteLine($"Sent {_read} record(s) to {template.Topic}");
            }

            return 0;
        }

        string count = isCutShort ? $"Sent {_tally.Delivered} record(s)." : $"Sent {_tally.Delivered} of {_read} record(s).";
        if (_tally.InDoubt > 0)
        {
            count += $" Another {_tally.InDoubt} got no confirmation and may be stored too.";
        }

        if (run.Interrupted.IsCancellationRequested)
        {
            return ReportFailure(run, new ToolException($"interrupted. {count}"));
        }

        throw new ToolException(_failure?.Message ?? "interrupted", _failure?.JavaClass ?? ToolException.Kafka) { Advice = count };
    }

    private async Task SendFileAsync(SentFile file)
    {
        var sending = new Lock();
        CancellationToken stopped = stop.Token;
        try
        {
            // A read from a pipe blocks and cannot be cancelled, so it gets a thread that may be left behind.
            await LineReader.RunOnThread(() => file.Send(sender, Send, stopped)).WaitAsync(stopped);
            _hasReadFile = true;
        }
        catch (ToolException e) when (_read > 0)
        {
            _failure ??= e;
        }
        catch (OperationCanceledException)
        {
            await LineReader.RunOnThread(() => sending.EnterScope().Dispose());
            throw;
        }

        void Send(ProducerRecord record)
        {
            lock (sending)
            {
                stopped.ThrowIfCancellationRequested();
                SendAsync(record).GetAwaiter().GetResult();
            }
        }
    }

    private async Task SendValuesAsync()
    {
        bool isTombstone = run.Arguments.Has("tombstone");
        if (isTombstone && template.Key is not null)
        {
            ProducerRecord tombstone = serializer?.Serialize(template, 1) ?? template;
            await FindKeysAsync([tombstone]);
            await SendAsync(tombstone);
            return;
        }

        if (run.Arguments.Words.Count > 1)
        {
            // All arguments are checked before the first is sent.
            var records = new ProducerRecord[run.Arguments.Words.Count - 1];
            for (int i = 0; i < records.Length; i++)
            {
                records[i] = RecordOf(Encoding.UTF8.GetBytes(run.Arguments.Words[i + 1]), i + 1);
            }

            await FindKeysAsync(records);
            foreach (ProducerRecord record in records)
            {
                await SendAsync(record);
            }

            return;
        }

        await FindKeysAsync([]);
        if (_isTyped)
        {
            run.Error.WriteLine($"Type one {(isTombstone ? "key" : "value")} per line. {HostShell.EndOfInputKeys} ends the input.");
        }

        await new LineReader(new MarkedTextStream(run.Context.Input), sender.MaxLineBytes, SendLine, Refuse).ReadAsync(stop.Token);

        void SendLine(ReadOnlyMemory<byte> line)
        {
            _lineNumber++;
            if (serializer is null or { TakesBlankLines: true } || RecordSerializer.HasText(ref line))
            {
                SendAsync(RecordOf(line, _lineNumber)).GetAwaiter().GetResult();
            }
        }

        ProducerRecord RecordOf(ReadOnlyMemory<byte> text, long number)
        {
            ProducerRecord record = isTombstone ? template with { Key = text }
                : format?.Parse(template.Topic, text, number) is { } split ? template with { Key = split.Key, Value = split.Value }
                : template with { Value = text };
            return serializer?.Serialize(record, number) ?? record;
        }
    }

    /// <summary>Looks for the partitions of the tombstones' keys, or of all keys if the tombstones are not known yet.</summary>
    private async Task FindKeysAsync(ProducerRecord[] tombstones)
    {
        if (!run.Arguments.Has("tombstone") || template.Partition is not null)
        {
            return;
        }

        _keys = new KeyPartitions();
        foreach (ProducerRecord tombstone in tombstones)
        {
            _keys.Want(tombstone.Key.GetValueOrDefault().Span);
        }

        try
        {
            await _keys.SearchAsync(sender.Client, template.Topic, run.Time, run.Interrupted);
        }
        catch (OperationCanceledException)
        {
            throw new ToolException("interrupted. Nothing was sent.");
        }
    }

    private ProducerRecord Placed(in ProducerRecord record)
    {
        if (_keys is null || record.Key is not { } key)
        {
            return record;
        }

        if (!_hasWarned && _keys.Warning(key.Span) is { } warning)
        {
            _hasWarned = true;
            run.Error.WriteLine($"compat send: {OutputWriter.Escape(warning)}");
        }

        return record with { Partition = _keys.PartitionOf(key.Span) };
    }

    private Task SendAsync(in ProducerRecord record)
    {
        _read++;
        return _failure is null ? sender.SendAsync(Placed(record), _onDelivered!) : Task.CompletedTask;
    }

    private void Refuse(long length)
    {
        _lineNumber++;
        _read++;
        sender.Refuse(length, OnDelivered);
    }

    private void OnDelivered(Delivery delivery)
    {
        _tally.Add(delivery);
        if (delivery.Error is { } error)
        {
            bool lacksPartition = error is { Error: ErrorCode.UnknownTopicOrPartition, Partition: null };
            string missing = template.Partition is null ? "that a record names; add --ignore-partitions" : $"{template.Partition}";
            _failure ??= lacksPartition ? new ToolException($"topic {template.Topic} has no partition {missing}") : sender.Describe(error);
            _ = stop.CancelAsync();
            return;
        }

        if (_reports)
        {
            (string topic, int partition) = (delivery.Partition.Topic, delivery.Partition.Partition);
            run.Print(
                $"Sent to {topic}, partition {partition}{(delivery.Offset < 0 ? "" : $", offset {delivery.Offset}")}",
                new() { ["topic"] = topic, ["partition"] = partition, ["offset"] = delivery.Offset });
        }
    }
}
