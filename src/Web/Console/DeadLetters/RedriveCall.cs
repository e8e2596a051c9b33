using System.Text.Json;
using Compat.Brokers.Clients;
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
    private readonly Dictionary<TopicPartition, Target> _targets = [];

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

        List<Target> targets = [.. _targets.Values.OrderBy(target => target.Partition.Topic, StringComparer.Ordinal).ThenBy(target => target.Partition.Partition)];
        string plan = result.Count == 0 ? $"No dead letter of {options.Topic} can be sent back."
            : $"Send {Wording.Count(result.Count, "record")} from {options.Topic} back to {Words.List(targets.ConvertAll(target => target.Name))}. "
                + $"Every group that reads there gets {(result.Count == 1 ? "it" : "them")} again.";
        foreach (string reason in result.Left.Keys.Take(3))
        {
            int count = result.Left[reason];
            plan += $" {count} {(count == 1 ? "stays" : "stay")}: {Words.Clip(reason).TrimEnd('.')}.";
        }

        await call.ReplyPlanAsync(plan, _command, json =>
        {
            json.WriteNumber("count", result.Count);
            json.WriteObjects("partitions", targets.Take(MaxListed), target =>
            {
                json.WriteString("topic", target.Partition.Topic);
                json.WriteNumber("partition", target.Partition.Partition);
                json.WriteNumber("count", target.Count);
            });
            json.WriteObjects("left", result.Left.Keys.Take(MaxListed), reason =>
            {
                json.WriteString("reason", Words.Clip(reason));
                json.WriteNumber("count", result.Left[reason]);
            });
            json.WriteObjects("letters", _letters, letter => letter.Write(json));
        });
    }

    private RedriveOptions ReadOptions(string topic)
    {
        call.Json.AllowOnly("source", "partition", "offsets", "group", "reason", "since", "before", "limit");
        _command.AddRange(["compat", "redrive", topic, "--bootstrap-server", call.Bootstrap]);
        string[] offsets = Option("offsets")?.Split('-', 2) ?? ["0", $"{long.MaxValue}"];
        return new RedriveOptions
        {
            Topic = topic,
            IsDryRun = call.DryRun,
            Timeout = call.Client.Options.Timeout,
            SourceTopic = Option("source"),
            SourcePartition = Option("partition") is { } partition ? (int)ConsoleCall.ParseNumber("partition", partition, 0, int.MaxValue) : null,
            FirstOffset = ConsoleCall.ParseNumber("offsets", offsets[0], 0, long.MaxValue),
            LastOffset = ConsoleCall.ParseNumber("offsets", offsets[^1], 0, long.MaxValue),
            Group = Option("group"),
            Reason = Option("reason"),
            SinceMs = Time("since") ?? long.MinValue,
            BeforeMs = Time("before") ?? long.MaxValue,
            Limit = Option("limit") is { } limit ? ConsoleCall.ParseNumber("limit", limit, 0, long.MaxValue) : long.MaxValue,
            MayWrite = source => call.Caller.MayTopic(AclOperation.Write, source),
            OnListed = List,
            OnSent = letter => List(letter, null),
        };
    }

    /// <summary>Reads a parameter and adds it to the command.</summary>
    private string? Option(string name)
    {
        string? value = call.Query(name) ?? (call.Json.Member(name) is { ValueKind: JsonValueKind.Number } number ? number.GetRawText() : call.Json.Text(name));
        if (value is not null)
        {
            _command.AddRange([$"--{name}", value]);
        }

        return value;
    }

    private long? Time(string name)
    {
        if (Option(name) is not { } text)
        {
            return null;
        }

        return TimeBound.Parse(text)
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
            (_targets.GetValueOrDefault(letter.Source) ?? (_targets[letter.Source] = new Target(letter.Source))).Count++;
        }

        if (_letters.Count < MaxListed)
        {
            // Without the record, which may be large.
            _letters.Add(new ListedLetter(letter with { Record = new StoredRecord(0, letter.Record.Timestamp, null, null, []) }, problem));
        }
    }

    private sealed class Target(TopicPartition partition)
    {
        public TopicPartition Partition => partition;

        public string Name => $"{partition.Topic} {partition.Partition}";

        public long Count { get; set; }
    }

    private sealed class ListedLetter(DeadLetter letter, string? problem)
    {
        public void Write(Utf8JsonWriter json)
        {
            json.WriteNumber("partition", letter.Partition);
            json.WriteString("offset", $"{letter.Offset}");
            json.WriteString("source", Words.Clip(letter.Source.Topic));
            json.WriteNumber("sourcePartition", letter.Source.Partition);
            json.WriteString("sourceOffset", $"{letter.SourceOffset}");
            json.WriteString("group", Words.Clip(letter.Group));
            json.WriteString("reason", Words.Clip(letter.Reason));
            json.WriteNumber("deliveries", letter.Deliveries);
            json.WriteNumber("timestamp", letter.Record.Timestamp);
            json.WriteString("problem", problem is null ? null : Words.Clip(problem));
        }
    }
}
