using System.Text;
using Compat.Client.Producing;
using Compat.Operations.Findings;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Platform.Shells;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Producing;

/// <summary>compat send: sends values, and stops with exit code 1 at the first record that fails.</summary>
internal sealed class SendTool(ToolRun run, RecordSender sender, ProducerRecord template, SendInput input, CancellationTokenSource stop)
{
    private readonly bool _reports = input.Load is null && ((run.Out.IsTerminal && !input.IsFile) || run.IsJson);
    private readonly DeliveryTally _tally = new();
    private Action<Delivery>? _onDelivered;
    private long _lineNumber;
    private long _read;
    private bool _hasReadAll;
    private bool _hasUncountedLine;
    private ToolException? _failure;

    public static Command Declare() => new(
        Dialect.Own,
        "Sends records to a topic.\nEach VALUE is one record. Without a VALUE or --file, each line of standard input is one. "
            + "Put -- before a value that begins with a dash.",
        RunAsync)
    {
        Words = "TOPIC [VALUE...]",
        FinishesAfterInterrupt = true,
        OnFailure = ReportFailure,
        Options =
        [
            .. SendOptions.DeclareForFiles(),
            Option.Value("key", "KEY", "the key of every record").Short('k').Excludes("key-separator"),
            Option.Value("key-separator", "TEXT", @"each value begins with its key and this text; \t is a tab").Short('K'),
            Option.Value("header", "NAME=VALUE", "a header for every record").Short('H').Repeated(),
            Option.Value("partition", "N", "the partition; by default the key chooses it").Short('p'),
            PartitionerOption.Declare().Excludes("partition"),
            Option.Flag("tombstone", "send null values, which delete keys in a compacted topic: one for --key, or else one for each VALUE or line as the key")
                .Excludes("key-separator"),
            RegistrySetup.RegistryOption("the topic must have a schema, with which the values are encoded; so are keys, if it has a key schema"),
            Option.Value("schema", "FILE", "register this schema for the values, and encode them with it; implies --registry").Excludes("tombstone"),
            Option.Value("key-schema", "FILE", "the same for keys"),
            SchemaTypeOption.Declare(),
            .. SendOptions.DeclareForFormats(),
            .. LoadPlan.Declare(),
            AllowOption.Declare(FindingKind.AlteredData, FindingKind.Expired),
            Option.Flag("dry-run", "print what would be encoded, dropped, expired or refused, and change nothing"),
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
        WriteOptions options = SendOptions.Read(arguments);
        LoadPlan? plan = LoadPlan.Read(arguments);

        // A person waits for this command, so it gives up sooner than Kafka's tools.
        Dictionary<string, string> properties = run.OwnCommandProperties();
        properties.TryAdd("client.id", "compat-send");
        properties.TryAdd("max.block.ms", "10000");
        properties.TryAdd("delivery.timeout.ms", "30000");
        if (plan is { HasOutputs: true })
        {
            UsageException.ThrowIf(
                plan.Outputs.Contains(template.Topic),
                $"--wait-for-output names the input topic {template.Topic}, so each record would answer itself. Name a topic that the service writes.");

            // The time that a record lingers would count as the service's latency.
            properties.TryAdd("linger.ms", "0");
        }

        UsageException.ThrowIf(
            plan?.Group is not null && new ProducerSettings(properties).Options.Acks == 0,
            "--wait-for-group needs the offsets of the records, and acks=0 returns none. Use acks=1 or acks=all.");
        UsageException.ThrowIf(
            options.Partitioner is not null && new ProducerSettings(properties).IsRoundRobin,
            "--partitioner contradicts the client setting partitioner.class or partitioner.ignore.keys. Leave out one of them.");
        PartitionerOption.WarnOfSetting(run, properties.GetValueOrDefault("partitioner"));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(run.Interrupted);
        RecordSender sender = await RecordSender.CreateAsync(run, properties, template.Topic);
        sender.SpreadsKeyless = plan is { Repeats: true } or { Group: not null };
        await using LoadRun? load = plan is null ? null : new LoadRun(run, plan, sender, stop);
        var input = new SendInput(run, sender, template, options, new SendTarget(run, properties, options, sender)) { Load = load };
        return await new SendTool(run, sender, template, input, stop).SendAllAsync();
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
                : throw UsageException.BadValue("header", "NAME=VALUE", given[i]);
        }

        int? partition = arguments.Int("partition");
        return partition < 0
            ? throw UsageException.BadValue("partition", "0 or more", $"{partition}")
            : new ProducerRecord(topic, BytesOf(arguments.Text("key")), null) { Partition = partition, Headers = headers.Length > 0 ? headers : null };
    }

    private static ReadOnlyMemory<byte>? BytesOf(string? text) => ProducerRecord.BytesOf(text is null ? null : Encoding.UTF8.GetBytes(text));

    private async Task<int> SendAllAsync()
    {
        _onDelivered = OnDelivered;
        try
        {
            await sender.Client.ConnectAsync(run.Interrupted);
            await (input.IsLines && !input.Repeats ? SendLinesAsync() : SendRecordsAsync());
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

        // Ctrl+C is a usual end of typed lines.
        bool isCutShort = !_hasReadAll && (!input.IsLines || input.IsDryRun || (_hasUncountedLine && _failure is null));
        if (_tally.Delivered == _read && !isCutShort)
        {
            if (input.IsDryRun)
            {
                PrintPlan();
            }
            else if (input.Load is not null)
            {
                return await input.Load.FinishAsync(sendFailure: null);
            }
            else if (input.IsFile && run.Out.IsTerminal && !run.IsJson)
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

        if (input.Load is not null)
        {
            return await input.Load.FinishAsync($"{_failure?.Message.TrimEnd('.') ?? "interrupted"}. {count}");
        }

        if (run.Interrupted.IsCancellationRequested)
        {
            return ReportFailure(run, new ToolException($"interrupted. {count}"));
        }

        throw new ToolException(_failure?.Message ?? "interrupted", _failure?.JavaClass ?? ToolException.Kafka) { Advice = count };
    }

    private async Task SendRecordsAsync()
    {
        var sending = new Lock();

        // After a failure, the remaining arguments are still counted.
        CancellationToken stopped = input.IsFile || input.Load is not null ? stop.Token : run.Interrupted;
        try
        {
            // A read from a pipe blocks and cannot be cancelled, so it gets a thread that may be left behind.
            await LineReader.RunOnThread(() => input.SendAll(Send, stopped)).WaitAsync(stopped);
            _hasReadAll = true;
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

    private async Task SendLinesAsync()
    {
        input.BeginPipe();
        if (run.Context.InputIsTerminal)
        {
            string item = run.Arguments.Has("tombstone") ? "key" : "value";
            run.Error.WriteLine($"Type one {item} per line. {HostShell.EndOfInputKeys} ends the input.");
        }

        Action<ProducerRecord> send = record =>
        {
            _hasUncountedLine = false;
            SendAsync(record).GetAwaiter().GetResult();
        };
        await new LineReader(new MarkedTextStream(run.Context.Input), sender.MaxLineBytes, SendLine, Refuse).ReadAsync(stop.Token);
        await LineReader.RunOnThread(() => input.EndLines(send));
        _hasReadAll = true;

        void SendLine(ReadOnlyMemory<byte> line)
        {
            _lineNumber++;
            _hasUncountedLine = true;
            input.SendLine(line, _lineNumber, send);
            _hasUncountedLine = false;
        }
    }

    private void PrintPlan()
    {
        WritePlan plan = input.Plan;
        long? count = input.Repeats ? input.Load!.Plan.PlannedRecords : plan.Count;
        string amount = count is { } known ? WritePlan.Counted(known, "record") : $"records for {input.Load!.Plan.Duration} s";
        string source = input.Repeats ? $", as copies of {WritePlan.Counted(plan.Count, "sample")}" : "";
        string[] sentences = [$"Send {amount} to {template.Topic}{source}.", .. plan.Describe()];
        run.Print($"{string.Join('\n', sentences)}\nThis is a dry run. Nothing was sent.", new()
        {
            ["topic"] = template.Topic,
            ["count"] = count,
            ["skipped"] = plan.Skipped,
            ["partitions"] = plan.Partitions.ToDictionary(each => $"{each.Key}", each => each.Value),
            ["plan"] = string.Join(' ', sentences),
            ["warnings"] = input.Warnings,
        });
    }

    private Task SendAsync(in ProducerRecord record)
    {
        input.Load?.WaitForTurnAsync().GetAwaiter().GetResult();
        _read++;
        return _failure is null ? sender.SendAsync(record, _onDelivered!) : Task.CompletedTask;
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

        input.Load?.Acknowledge(delivery);
        if (_reports)
        {
            (string topic, int partition) = (delivery.Partition.Topic, delivery.Partition.Partition);
            run.Print(
                $"Sent to {topic}, partition {partition}{(delivery.Offset < 0 ? "" : $", offset {delivery.Offset}")}",
                new() { ["topic"] = topic, ["partition"] = partition, ["offset"] = delivery.Offset });
        }
    }
}
