using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>The headers in which a framework describes the source of a dead letter and its failure.</summary>
public sealed class LetterFormat
{
    /// <summary>The header by which Wolverine's durable inbox recognizes a message.</summary>
    internal const string WolverineId = "id";

    /// <summary>The header with the time after which Wolverine discards a message.</summary>
    internal const string WolverineDeadline = "deliver-by";

    private const string WolverineRetrySource = "wolverine-kafka-retry-source";
    private const string SpringGroup = "kafka_dlt-original-consumer-group";

    // Wolverine writes the time separator of the sender's culture.
    private static readonly string[] DeadlineFormats = ["yyyy-MM-dd HH:mm:ss:ffffff 'Z'", "yyyy-MM-dd HH.mm.ss.ffffff 'Z'", "o"];

    private readonly Layout[] _layouts;
    private readonly string[] _ownHeaders;

    private LetterFormat(string name, Layout[] layouts, string[] ownHeaders)
    {
        Name = name;
        _layouts = layouts;
        _ownHeaders = ownHeaders;
    }

    /// <summary>DeadLetterPublishingRecoverer, @RetryableTopic and Spring Cloud Stream.</summary>
    public static LetterFormat Spring { get; } = new(
        "spring",
        [
            new("kafka_dlt-original-", ["kafka_dlt-exception-message", "kafka_dlt-key-exception-message"]),
            new("kafka_original-", ["kafka_exception-message", "kafka_key-exception-message"]),
            new("x-original-", ["x-exception-message"]),
        ],
        [
            "kafka_dlt-*", "kafka_original-*", "kafka_exception-*", "kafka_key-exception-*", "retry_topic-*", "x-exception-*",

            // Applications use this prefix too, as in x-original-url.
            "x-original-topic", "x-original-partition", "x-original-offset", "x-original-timestamp", "x-original-timestamp-type",
        ]);

    /// <summary>Kafka Streams.</summary>
    internal static LetterFormat Streams { get; } =
        new("streams", [new("__streams.errors.", ["__streams.errors.message"])], ["__streams.errors.*"]);

    /// <summary>WolverineFx.Kafka. Applications may use the prefixes of its headers too, so most names are exact.</summary>
    internal static LetterFormat Wolverine { get; } = new(
        "wolverine",
        [new("original-", ["exception-message"]) { Topic = "original-destination", HasAddress = true }],
        [
            "attempts", "exception-type", "exception-message", "exception-stack", "failed-at", "failure-group", "failure-title",
            "original-destination", "original-partition", "original-offset", "wolverine-kafka-retry-*",
        ]);

    /// <summary>All formats.</summary>
    public static IReadOnlyList<LetterFormat> All { get; } =
    [
        Spring,
        new("connect", [new("__connect.errors.", ["__connect.errors.exception.message"])], ["__connect.errors.*"]),
        Streams,
        Wolverine,
    ];

    /// <summary>The names, for help and errors.</summary>
    public static string Choices => $"one of {string.Join(", ", All.Select(format => format.Name))}";

    /// <summary>Its name in <c>--headers</c>.</summary>
    public string Name { get; }

    /// <summary>The format of a name; null if there is none.</summary>
    public static LetterFormat? Find(string name) => All.FirstOrDefault(format => format.Name == name);

    /// <summary>The format of a record's last source header; null if it has none.</summary>
    public static LetterFormat? Of(StoredRecord record) => record.Headers
        .Select(header => All.FirstOrDefault(format => format.LayoutOf(header) is not null))
        .LastOrDefault(format => format is not null);

    /// <summary>The time in <see cref="WolverineDeadline"/>; null if the record has none.</summary>
    internal static DateTimeOffset? DeadlineOf(StoredRecord record)
    {
        string text = TextOf(record, WolverineDeadline);
        CultureInfo culture = CultureInfo.InvariantCulture;
        return DateTimeOffset.TryParseExact(text, DeadlineFormats, culture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time) ? time : null;
    }

    /// <summary>Reads any record as a dead letter. A record that failed again has several sets of headers, and the last counts.</summary>
    internal DeadLetter Read(int partition, StoredRecord record)
    {
        DeadLetter letter = DeadLetter.WithoutSource(partition, record) with { Record = record.WithoutHeaders(_ownHeaders) };
        if (record.Headers.Select(LayoutOf).LastOrDefault(each => each is not null) is not { } layout)
        {
            return letter;
        }

        letter = letter with
        {
            Group = this == Spring ? TextOf(record, SpringGroup) : "",
            Reason = string.Join("; ", layout.Reasons.Select(name => TextOf(record, name)).Where(text => text.Length > 0)),
            SourceTimestamp = this == Spring ? NumberOf(record, $"{layout.Prefix}timestamp", sizeof(long)) : null,
            MessageId = this == Wolverine ? TextOf(record, WolverineId) : null,
            FirstTopic = this == Wolverine && TextOf(record, WolverineRetrySource) is { Length: > 0 } first ? first : null,
        };
        string topic = layout.TopicIn(BytesOf(record, layout.Topic)) ?? "";
        if (topic.Length == 0)
        {
            return letter;
        }

        long? index = NumberOf(record, $"{layout.Prefix}partition", sizeof(int));
        long? offset = NumberOf(record, $"{layout.Prefix}offset", sizeof(long));
        if (index is null or < 0 or > int.MaxValue || offset is null or < 0)
        {
            // Wolverine's durable inbox stores neither partition nor offset for a scheduled retry.
            return this == Wolverine ? letter with { FirstTopic = letter.FirstTopic ?? topic } : letter;
        }

        return letter with { Source = new TopicPartition(topic, (int)index.Value), SourceOffset = offset.Value };
    }

    private static ReadOnlySpan<byte> BytesOf(StoredRecord record, string name) =>
        record.Headers.Where(header => header.Key == name).Select(header => header.Value).LastOrDefault().GetValueOrDefault().Span;

    private static string TextOf(StoredRecord record, string name) => Encoding.UTF8.GetString(BytesOf(record, name));

    private Layout? LayoutOf(RecordHeader header)
    {
        foreach (Layout layout in _layouts)
        {
            if (layout.Topic == header.Key && layout.TopicIn(header.Value.GetValueOrDefault().Span) is not null)
            {
                return layout;
            }
        }

        return null;
    }

    private long? NumberOf(StoredRecord record, string name, int binarySize)
    {
        ReadOnlySpan<byte> bytes = BytesOf(record, name);
        if (this != Spring)
        {
            return long.TryParse(bytes, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : null;
        }

        if (bytes.Length != binarySize)
        {
            return null;
        }

        return binarySize == sizeof(int) ? BinaryPrimitives.ReadInt32BigEndian(bytes) : BinaryPrimitives.ReadInt64BigEndian(bytes);
    }

    /// <summary>The prefix of the source's topic, partition and offset, and the headers with the reason.</summary>
    private sealed record Layout(string Prefix, string[] Reasons)
    {
        public string Topic { get; init; } = $"{Prefix}topic";

        /// <summary>Whether the topic's header is an address such as <c>kafka://topic/orders</c>. A named broker has its own scheme.</summary>
        public bool HasAddress { get; init; }

        /// <summary>Null for an address of something else than a topic.</summary>
        public string? TopicIn(ReadOnlySpan<byte> header)
        {
            if (!HasAddress)
            {
                return Encoding.UTF8.GetString(header);
            }

            ReadOnlySpan<byte> beforeName = "://topic/"u8;
            ReadOnlySpan<byte> afterScheme = header[Math.Max(0, header.IndexOf((byte)':'))..];
            return afterScheme.StartsWith(beforeName) ? Encoding.UTF8.GetString(afterScheme[beforeName.Length..]) : null;
        }
    }
}
