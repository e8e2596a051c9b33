using System.Text;
using Compat.Brokers.Clients;
using Compat.Log.Configuration;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records.Sending;

/// <summary>Checks records against their topic before any is sent, and describes what sending them does.</summary>
internal sealed class SendPlan
{
    /// <summary>A missing topic gets the partitions that the records name, up to this number.</summary>
    private const int MaxCreatedPartitions = 1000;

    private const int MaxCommandBytes = 4096;

    private readonly LogConfig _config;
    private readonly long _nowMs;
    private RecordLine? _first;
    private long _oldestMs = long.MaxValue;

    public SendPlan(ConsoleCall call, string topic)
    {
        call.Caller.DemandTopic(AclOperation.Write, topic);
        MetadataImage image = call.Image;
        (Topic, CreatesTopic, _nowMs) = (topic, !image.Topics.TryGet(topic, out TopicImage? existing), call.NowMs);
        _config = call.Host.LogConfigOf(topic);
        Partitions = existing?.Partitions.Length ?? call.Host.Config.Topics.DefaultPartitions;
        if ((TopicName.IsInternal(topic) ? $"Only the broker writes to {topic}." : CreatesTopic ? TopicName.ReasonInvalid(topic) : null) is { } problem)
        {
            throw ConsoleException.Of(ErrorCode.InvalidTopicException, problem);
        }

        if (CreatesTopic && !call.Flag("create", call.Host.Config.Topics.AutoCreateEnable))
        {
            throw ConsoleException.Of(ErrorCode.UnknownTopicOrPartition, $"There is no topic {topic}. Create it first, or add create=true.", "auto.create.topics.enable");
        }

        if (CreatesTopic && !call.Caller.MayCluster(AclOperation.Create))
        {
            call.Caller.DemandTopic(AclOperation.Create, topic);
        }
    }

    public string Topic { get; }

    public bool CreatesTopic { get; }

    public int Partitions { get; private set; }

    /// <summary>Why a tombstone may miss its key.</summary>
    public string? TombstoneWarning { get; set; }

    public string Sentence(ImportPlan plan)
    {
        string records = Wording.Count(plan.Count, "record");
        string sentence = CreatesTopic
            ? $"Create the topic {Topic} with {Wording.Count(Partitions, "partition")}, and send {records} to it."
            : $"Send {records} to {Topic}.";
        if (TombstoneWarning is not null)
        {
            sentence += $" {TombstoneWarning}";
        }
        else if (plan.Count == 1 && _first!.Value.Bytes is null && _config.CleanupCompact)
        {
            string where = _first.Partition is { } partition && Partitions > 1 ? $" in partition {partition}" : "";
            sentence += $" It has no value, so it deletes its key{where}.";
        }

        if (plan.Skipped > 0)
        {
            sentence += $" Leave out {Wording.Count(plan.Skipped, "aborted record")}.";
        }

        bool expires = _config is { CleanupDelete: true, RetentionMs: >= 0, MessageTimestampType: TimestampType.CreateTime };
        if (expires && _nowMs - _oldestMs > _config.RetentionMs)
        {
            sentence += " Some timestamps are older than the topic's retention.ms, so these records may be deleted soon.";
        }

        return sentence;
    }

    /// <summary>Notes a record, or throws the error that the broker would return for it.</summary>
    public void Add(RecordLine record)
    {
        if (record.Partition >= (CreatesTopic ? Math.Max(Partitions, MaxCreatedPartitions) : Partitions))
        {
            throw Refusal(record, ErrorCode.InvalidRecord, $"The topic {Topic} has no partition {record.Partition}. With keepPartitions=false, the keys choose the partitions.");
        }

        if (_config.CleanupCompact && record.Key.Bytes is null)
        {
            throw Refusal(record, ErrorCode.InvalidRecord, $"The topic {Topic} is compacted, so each record needs a key.", "cleanup.policy");
        }

        long size = record.BatchSize();
        if (size > _config.MaxMessageBytes)
        {
            throw Refusal(record, ErrorCode.MessageTooLarge, $"The record needs {size} bytes, and the topic's max.message.bytes allows {_config.MaxMessageBytes}.", "max.message.bytes");
        }

        if (record.Timestamp is >= 0 and { } timestamp && _config.MessageTimestampType == TimestampType.CreateTime)
        {
            string setting = timestamp > _nowMs ? "message.timestamp.after.max.ms" : "message.timestamp.before.max.ms";
            if (Math.Abs(timestamp - _nowMs) > (timestamp > _nowMs ? _config.MessageTimestampAfterMaxMs : _config.MessageTimestampBeforeMaxMs))
            {
                throw Refusal(record, ErrorCode.InvalidTimestamp, $"The timestamp {timestamp} is further from now than the topic's {setting} allows. With keepTimestamps=false, records get the current time.", setting);
            }

            _oldestMs = Math.Min(_oldestMs, timestamp);
        }

        Partitions = Math.Max(Partitions, (record.Partition ?? 0) + 1);
        _first ??= record;
    }

    /// <summary>The words of <c>compat send</c>; null if it cannot send the same.</summary>
    public List<string>? Command(ImportPlan plan, string bootstrap)
    {
        bool isOneShortRecord = plan is { Count: 1, LargestBytes: <= MaxCommandBytes };
        if (!isOneShortRecord || _first is not { Timestamp: null } record || (record.Key.Bytes ?? record.Value.Bytes) is null)
        {
            return null;
        }

        List<string?> words = ["compat", "send", Topic, "--bootstrap-server", bootstrap];
        Add(record.Key.Bytes is not null, "--key", TextOf(record.Key.Bytes));
        Add(record.Partition is not null, "--partition", $"{record.Partition}");
        foreach (RecordHeader header in record.Headers ?? [])
        {
            Add(true, "--header", TextOf(header.Value) is { } value && !header.Key.Contains('=') ? $"{header.Key}={value}" : null);
        }

        words.AddRange(record.Value.Bytes is null ? ["--tombstone"] : ["--", TextOf(record.Value.Bytes)]);
        return words.Contains(null) ? null : words.ConvertAll(word => word!);

        // The equals sign keeps a value that begins with a dash from being an option.
        void Add(bool isNeeded, string option, string? value) => words.AddRange(!isNeeded ? [] : value is ['-', ..] ? [$"{option}={value}"] : [option, value]);
    }

    private static string? TextOf(ReadOnlyMemory<byte>? bytes) => bytes is { } text && RecordLineWriter.IsText(text.Span) ? Encoding.UTF8.GetString(text.Span) : null;

    private static ConsoleException Refusal(RecordLine record, ErrorCode error, string reason, string? setting = null) =>
        ConsoleException.Of(error, $"Line {record.Line}: {reason} Nothing was sent.", setting);
}
