using System.Text.Json;
using Compat.Brokers.Clients;
using Compat.Client.Cluster;
using Compat.Operations.Filtering;
using Compat.Operations.Findings;
using Compat.Operations.Pulling;
using Compat.Operations.Records;
using Compat.Operations.Redrive;
using Compat.Schemas.Serdes;
using Compat.Text.Times;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;

namespace Compat.Web.Console.DeadLetters;

/// <summary>One request to send dead letters back. Its parameters are the options of <c>compat redrive</c>, in the body or in the query.</summary>
internal sealed class RedriveCall(ConsoleCall call)
{
    /// <summary>The most dead letters, partitions and reasons that a response lists.</summary>
    private const int MaxListed = 100;

    private readonly List<string> _command = [];
    private readonly LetterSelection _listed = new(call.NowMs);
    private readonly List<ListedLetter> _letters = [];
    private readonly Dictionary<TopicPartition, long> _targets = [];
    private readonly Dictionary<int, Operations.Redrive.StoredRecord> _toDecode = [];

    public async Task RunAsync()
    {
        LetterSelection shown = call.Pin("letters", _listed);
        RedriveOptions options = ReadOptions(shown);
        if (options.FindConflict() is { } conflict)
        {
            throw ConsoleException.BadRequest($"{conflict}.");
        }

        DemandRights(options);
        call.CountSearch();
        if (shown != _listed)
        {
            await new RedriveCall(call).DemandUnchangedAsync(shown);

            // Another user may confirm at the same time. The limit must not then be filled with later dead letters.
            options = options with { MayChoose = shown.Reaches };
        }

        RedriveResult result = await RedriveAsync(options);
        _listed.Ends = result.Ends;
        List<string> warnings = [.. result.Warnings.Take(MaxListed)];
        if (_toDecode.Count > 0)
        {
            Decoding decoding = DecodingOfPreview(warnings);
            await LineReader.RunOnThread(() => DecodeListed(options.Topic, decoding));
        }

        List<RedriveTarget> targets = _targets.Keys.Sorted()
            .ConvertAll(each => new RedriveTarget(each.Topic, each.Partition, _targets[each]));
        List<LeftLetters> left = [.. result.Left.Take(MaxListed).Select(each => new LeftLetters(Words.Clip(each.Key), each.Value))];
        string plan = Describe(options.Topic, result.Count, targets);
        if (result.Restamped > 0)
        {
            plan += $" The timestamp of {Wording.Count(result.Restamped, "record")} becomes the current time, "
                + "because of retention.ms or message.timestamp.before.max.ms.";
        }

        foreach ((string reason, int count) in left.Take(3))
        {
            plan += $" {count} {(count == 1 ? "stays" : "stay")}: {reason.TrimEnd('.')}.";
        }

        var details = new RedrivePlan(result.Count, [.. targets.Take(MaxListed)], left, _letters)
        {
            Terms = options.Search?.Explain() ?? [],
            Ends = string.Join(',', result.Ends),
            Warnings = warnings.Count > 0 ? warnings : null,
        };
        string[] command = options.Topic.StartsWith('-')
            ? ["compat", "redrive", .. _command, "--", options.Topic]
            : ["compat", "redrive", options.Topic, .. _command];
        await call.ReplyPlanAsync(plan, command, details, DeadLetterJson.Default.RedrivePlan);
    }

    private static string Describe(string topic, long count, List<RedriveTarget> targets)
    {
        if (count == 0)
        {
            return $"No dead letter of {topic} can be sent back.";
        }

        // The list of partitions is shortened, which must not hide a topic.
        List<string> topics = [.. targets.Select(target => target.Topic).Distinct()];
        string places = topics.Count is > 1 and <= MaxListed
            ? string.Join(", ", topics)
            : Words.List(targets.ConvertAll(target => $"{target.Topic} {target.Partition}"));
        return $"Send {Wording.Count(count, "record")} from {topic} back to {places}. "
            + $"Every group that reads there gets {(count == 1 ? "it" : "them")} again.";
    }

    /// <summary>Repeats the dry run, and throws status 409 unless it lists the same dead letters.</summary>
    private async Task DemandUnchangedAsync(LetterSelection shown)
    {
        await RedriveAsync(ReadOptions(shown) with { IsDryRun = true });
        if (_listed.Hash != shown.Hash)
        {
            throw ConsoleException.Outdated("Some dead letters were sent, deleted or rerouted after the preview, so nothing was done.");
        }
    }

    private async Task<RedriveResult> RedriveAsync(RedriveOptions options)
    {
        try
        {
            return await RedriveRun.RunAsync(call.Client, options, call.Aborted);
        }
        catch (RedriveException e)
        {
            throw ConsoleException.Conflict($"The dead letters cannot be sent back: {e.Message.TrimEnd('.')}.");
        }
    }

    private RedriveOptions ReadOptions(LetterSelection shown)
    {
        string topic = call.Topic(AclOperation.Read).Name;
        RedriveRequest body = call.Read(DeadLetterJson.Default.RedriveRequest);
        _command.AddRange(["--bootstrap-server", call.Bootstrap]);
        string offsets = Option("offsets", body.Offsets) ?? $"0-{long.MaxValue}";
        long[] range = Array.ConvertAll(offsets.Split('-', 2), end => ConsoleCall.ParseNumber("offsets", end, 0, long.MaxValue));
        if (range[0] > range[^1])
        {
            throw ConsoleException.BadRequest($"offsets must be FIRST-LAST, not {ConsoleException.Quote(offsets)}.");
        }

        return new RedriveOptions
        {
            Topic = topic,
            IsDryRun = call.DryRun,
            Timeout = call.Client.Options.Timeout,
            Headers = Option("headers", body.Headers) is { } name ? ParseFormat(name) : null,
            To = Option("to", body.To),
            Envelope = new LetterEnvelope
            {
                TopicFrom = Option("topicFrom", body.TopicFrom),
                KeyFrom = Option("keyFrom", body.KeyFrom),
                KeyAs = ReadEncoding("keyAs", body.KeyAs),
                ValueFrom = Option("valueFrom", body.ValueFrom),
                ValueAs = ReadEncoding("valueAs", body.ValueAs),
                HeadersFrom = Option("headersFrom", body.HeadersFrom),
                HeadersAs = ReadEncoding("headersAs", body.HeadersAs),
                Schemas = call.Host.HasSchemas ? new CallSchemas(call) : null,
            },
            Partitioner = SendRoutes.ParsePartitioner(Option("partitioner", body.Partitioner)),
            SendsCopies = Flag("copies", body.Copies),
            SendsAgain = Flag("again", body.Again),
            Allowed = ReadAllowed(body),
            DroppedHeaders = Repeated("dropHeader", body.DropHeader),
            Search = Text("where", body.Where) is { } filter ? ReadSearch(topic, filter) : null,
            SourceTopic = Option("source", body.Source),
            SourcePartition = (int?)Number("partition", body.Partition, int.MaxValue),
            FirstOffset = range[0],
            LastOffset = range[^1],
            Group = Option("group", body.Group),
            Reason = Option("reason", body.Reason),
            SinceMs = Time("since", body.Since, shown.NowMs) ?? long.MinValue,
            BeforeMs = Time("before", body.Before, shown.NowMs) ?? long.MaxValue,
            Limit = Number("limit", body.Limit, long.MaxValue) ?? long.MaxValue,
            Ends = shown.Ends
                ?? Text("ends", body.Ends)?.Split(',').Select(end => ConsoleCall.ParseNumber("ends", end, 0, long.MaxValue)).ToList(),
            MayWrite = source => call.Caller.MayTopic(AclOperation.Write, source),
            OnListed = List,
            OnSent = letter => List(letter, null),
        };
    }

    private PartEncoding? ReadEncoding(string name, JsonElement member) => Option(name, member) is { } text
        ? LetterEnvelope.FindEncoding(text)
            ?? throw ConsoleException.BadRequest($"{name} must be {LetterEnvelope.Encodings}, not {ConsoleException.Quote(text)}.")
        : null;

    private static LetterFormat ParseFormat(string name) => LetterFormat.Find(name)
        ?? throw ConsoleException.BadRequest($"headers must be {LetterFormat.Choices}, not {ConsoleException.Quote(name)}.");

    private LetterSearch ReadSearch(string topic, string filter)
    {
        // The command reads "a=b c" as one comparison whose quotes the shell removed. A leading space keeps two terms.
        AddToCommand("where", filter.Contains(' ') ? $" {filter}" : filter);
        var decoding = Decoding.Of(call);
        AddToCommand("keyFormat", decoding.Key == PayloadFormat.Auto ? null : decoding.Key.Name());
        AddToCommand("valueFormat", decoding.Value == PayloadFormat.Auto ? null : decoding.Value.Name());
        if (call.Host.HasSchemas)
        {
            _command.Add("--registry");
        }

        try
        {
            var selection = new Selection { Filters = [new RecordFilter(filter)] };
            return new LetterSearch(selection, decoding.CreateText(new CallSchemas(call), topic));
        }
        catch (FormatException e)
        {
            throw ConsoleException.BadRequest(e.Message);
        }
    }

    /// <summary>Reads a parameter and adds it to the command.</summary>
    private string? Option(string name, JsonElement member)
    {
        string? value = Text(name, member);
        AddToCommand(name, value);
        return value;
    }

    private AllowedFindings ReadAllowed(RedriveRequest body)
    {
        try
        {
            var allowed = AllowedFindings.Parse(Repeated(AllowedFindings.OptionName, body.Allow));
            return Flag("allowCompacted", body.AllowCompacted) ? allowed.With(FindingKind.Compacted) : allowed;
        }
        catch (FormatException e)
        {
            throw ConsoleException.BadRequest(e.Message);
        }
    }

    private string? Text(string name, JsonElement member) => call.Query(name) ?? TextOf(name, member);

    private static string? TextOf(string name, JsonElement member) => member.ValueKind switch
    {
        JsonValueKind.Undefined or JsonValueKind.Null => null,
        JsonValueKind.String or JsonValueKind.Number => member.ToString(),
        _ => throw ConsoleException.BadRequest($"{name} must be a string."),
    };

    private List<string> Repeated(string name, JsonElement member)
    {
        JsonElement[] items = member.ValueKind == JsonValueKind.Array ? [.. member.EnumerateArray()] : [member];
        List<string> values = [.. call.QueryAll(name), .. items.Select(item => TextOf(name, item)).OfType<string>()];
        values.ForEach(value => AddToCommand(name, value));
        return values;
    }

    private bool Flag(string name, JsonElement member)
    {
        bool isSet = call.Flag(name, member.ValueKind switch
        {
            JsonValueKind.Undefined or JsonValueKind.Null or JsonValueKind.False => false,
            JsonValueKind.True => true,
            _ => throw ConsoleException.BadRequest($"{name} must be true or false."),
        });
        if (isSet)
        {
            _command.Add(OptionOf(name));
        }

        return isSet;
    }

    private void AddToCommand(string name, string? value)
    {
        if (value is not null)
        {
            _command.AddRange(ShellWords.Option(OptionOf(name), value));
        }
    }

    private static string OptionOf(string name) => $"--{JsonNamingPolicy.KebabCaseLower.ConvertName(name)}";

    private long? Number(string name, JsonElement member, long max) =>
        Option(name, member) is { } text ? ConsoleCall.ParseNumber(name, text, 0, max) : null;

    private long? Time(string name, JsonElement member, long nowMs)
    {
        if (Option(name, member) is not { } text)
        {
            return null;
        }

        return new TimeText(nowMs).ParseStrictBound(text)
            ?? throw ConsoleException.BadRequest($"{name} must be a time such as 2026-05-01T12:00Z, not {ConsoleException.Quote(text)}.");
    }

    /// <summary>The brokers would refuse the same later. Asking first makes the preview fail where the action would.</summary>
    private void DemandRights(RedriveOptions options)
    {
        Caller caller = call.Caller;
        caller.Demand(AclOperation.Write, AclResourceType.TransactionalId, options.TransactionalId);
        caller.DemandTopic(AclOperation.Read, RedriveProgress.TopicName);
        caller.DemandTopic(AclOperation.Write, RedriveProgress.TopicName);
        if (!call.Image.Topics.TryGet(RedriveProgress.TopicName, out _) && !caller.MayCluster(AclOperation.Create))
        {
            caller.DemandTopic(AclOperation.Create, RedriveProgress.TopicName);
        }
    }

    private void List(DeadLetter letter, string? problem)
    {
        _listed.Add(letter);
        if (letter.Destination is { } destination)
        {
            _targets[destination] = _targets.GetValueOrDefault(destination) + 1;
        }

        if (_letters.Count < MaxListed)
        {
            _letters.Add(new ListedLetter(
                letter.Partition,
                $"{letter.Offset}",
                Words.Clip(letter.Source.Topic),
                letter.Source.Partition,
                $"{letter.SourceOffset}",
                Words.Clip(letter.Group),
                Words.Clip(letter.Reason),
                letter.Deliveries,
                letter.Record.Timestamp,
                problem is null ? null : Words.Clip(problem),
                letter.Destination?.Topic,
                letter.Destination?.Partition));
            Operations.Redrive.StoredRecord record = letter.Outgoing ?? letter.Record;
            Show(_letters.Count - 1, new LetterPreview(text: null).Of(record));
            if (call.DryRun && record.Size <= LetterPreview.MaxDecodedBytes)
            {
                _toDecode[_letters.Count - 1] = record;
            }
        }
    }

    /// <summary>Without a search, the formats select nothing. So an invalid one must not fail a preview whose run would succeed.</summary>
    private Decoding DecodingOfPreview(List<string> warnings)
    {
        try
        {
            return Decoding.Of(call);
        }
        catch (ConsoleException e)
        {
            warnings.Add($"{e.Message} The preview uses the format auto.");
            return new Decoding(PayloadFormat.Auto, PayloadFormat.Auto, InCsv: false);
        }
    }

    /// <summary>It may wait for the registry, which must not hold a thread of the broker's pool.</summary>
    private void DecodeListed(string topic, Decoding decoding)
    {
        var preview = new LetterPreview(decoding.CreateText(new CallSchemas(call), topic));
        foreach (int index in _toDecode.Keys)
        {
            Show(index, preview.Of(_toDecode[index]));
        }
    }

    private void Show(int index, (string? Key, string? Value) content) =>
        _letters[index] = _letters[index] with { Key = content.Key, Value = content.Value };
}
