using System.Text.Json;
using Compat.Brokers.Clients;
using Compat.Client.Cluster;
using Compat.Operations.Redrive;
using Compat.Text.Times;
using Compat.Web.Console.Api;
using Compat.Wire;

namespace Compat.Web.Console.DeadLetters;

/// <summary>One request to send dead letters back. Its parameters are the options of <c>compat redrive</c>, in the body or in the query.</summary>
internal sealed class RedriveCall(ConsoleCall call)
{
    /// <summary>The most dead letters, partitions and reasons that a response lists.</summary>
    private const int MaxListed = 100;

    private readonly List<string> _command = [];
    private readonly List<ListedLetter> _letters = [];
    private readonly Dictionary<TopicPartition, long> _targets = [];

    public async Task RunAsync()
    {
        RedriveOptions options = ReadOptions(call.Topic(AclOperation.Read).Name);
        DemandRights(options);
        call.CountSearch();
        RedriveResult result;
        try
        {
            result = await RedriveRun.RunAsync(call.Client, options, call.Aborted);
        }
        catch (RedriveException e)
        {
            throw ConsoleException.Conflict($"The dead letters cannot be sent back: {e.Message}.");
        }

        List<RedriveTarget> targets = _targets.Keys.Sorted()
            .ConvertAll(each => new RedriveTarget(each.Topic, each.Partition, _targets[each]));
        List<LeftLetters> left = [.. result.Left.Take(MaxListed).Select(each => new LeftLetters(Words.Clip(each.Key), each.Value))];
        string plan = Describe(options.Topic, result.Count, targets);
        if (result.Restamped > 0)
        {
            plan += $" The timestamp of {Wording.Count(result.Restamped, "record")} becomes the current time, to outlast retention.ms.";
        }

        foreach ((string reason, int count) in left.Take(3))
        {
            plan += $" {count} {(count == 1 ? "stays" : "stay")}: {reason.TrimEnd('.')}.";
        }

        var details = new RedrivePlan(result.Count, [.. targets.Take(MaxListed)], left, _letters);
        await call.ReplyPlanAsync(plan, _command, details, DeadLetterJson.Default.RedrivePlan);
    }

    private static string Describe(string topic, long count, List<RedriveTarget> targets)
    {
        if (count == 0)
        {
            return $"No dead letter of {topic} can be sent back.";
        }

        string places = Words.List(targets.ConvertAll(target => $"{target.Topic} {target.Partition}"));
        return $"Send {Wording.Count(count, "record")} from {topic} back to {places}. "
            + $"Every group that reads there gets {(count == 1 ? "it" : "them")} again.";
    }

    private RedriveOptions ReadOptions(string topic)
    {
        RedriveRequest body = call.Read(DeadLetterJson.Default.RedriveRequest);
        _command.AddRange(["compat", "redrive", topic, "--bootstrap-server", call.Bootstrap]);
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
            SourceTopic = Option("source", body.Source),
            SourcePartition = (int?)Number("partition", body.Partition, int.MaxValue),
            FirstOffset = range[0],
            LastOffset = range[^1],
            Group = Option("group", body.Group),
            Reason = Option("reason", body.Reason),
            SinceMs = Time("since", body.Since) ?? long.MinValue,
            BeforeMs = Time("before", body.Before) ?? long.MaxValue,
            Limit = Number("limit", body.Limit, long.MaxValue) ?? long.MaxValue,
            MayWrite = source => call.Caller.MayTopic(AclOperation.Write, source),
            OnListed = List,
            OnSent = letter => List(letter, null),
        };
    }

    /// <summary>Reads a parameter and adds it to the command.</summary>
    private string? Option(string name, JsonElement member)
    {
        string? value = call.Query(name) ?? member.ValueKind switch
        {
            JsonValueKind.Undefined or JsonValueKind.Null => null,
            JsonValueKind.String or JsonValueKind.Number => member.ToString(),
            _ => throw ConsoleException.BadRequest($"{name} must be a string."),
        };
        if (value is not null)
        {
            _command.AddRange([$"--{name}", value]);
        }

        return value;
    }

    private long? Number(string name, JsonElement member, long max) =>
        Option(name, member) is { } text ? ConsoleCall.ParseNumber(name, text, 0, max) : null;

    private long? Time(string name, JsonElement member)
    {
        if (Option(name, member) is not { } text)
        {
            return null;
        }

        return new TimeText(call.NowMs).ParseStrictBound(text)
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
        if (problem is null)
        {
            _targets[letter.Source] = _targets.GetValueOrDefault(letter.Source) + 1;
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
                problem is null ? null : Words.Clip(problem)));
        }
    }
}
