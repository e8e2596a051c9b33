using System.Numerics;
using System.Text;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Producing;

/// <summary>
/// The producer of a tool, for one topic and one sending thread. Every record ends in its callback, even if it fails before it is buffered. After Ctrl+C,
/// records have one more second to be delivered.
/// </summary>
internal sealed class RecordSender : IAsyncDisposable
{
    // Java's estimate for a batch header and for the fixed fields of a record.
    private const int RecordOverhead = RecordBatch.HeaderSize + 21;

    private readonly ToolRun _run;
    private readonly ProducerSettings _settings;
    private readonly CancellationTokenSource _giveUp;
    private readonly CancellationTokenRegistration _interruption;
    private CancellationTokenSource _wait;
    private bool _hasWarned;
    private uint _turn;

    private RecordSender(ToolRun run, KafkaClient client, ProducerSettings settings, string topic)
    {
        (_run, Client, _settings, Topic) = (run, client, settings, topic);
        Producer = new Producer(client, settings.Options);
        _giveUp = new CancellationTokenSource(Timeout.InfiniteTimeSpan, run.Time);
        _wait = CancellationTokenSource.CreateLinkedTokenSource(_giveUp.Token);
        _interruption = run.Interrupted.Register(() => _giveUp.CancelAfter(Second));
    }

    public string Topic { get; }

    public KafkaClient Client { get; }

    /// <summary>The producer, for transactions.</summary>
    public Producer Producer { get; }

    /// <summary>The length of the longest line that can be sent.</summary>
    public int MaxLineBytes => Math.Min(_settings.Options.MaxRequestBytes, 1 << 30);

    /// <summary>Whether the time after Ctrl+C is over, so that all remaining records fail.</summary>
    public bool HasGivenUp => _giveUp.IsCancellationRequested;

    public bool IsRoundRobin => _settings.IsRoundRobin;

    /// <summary>Whether records without a key take the partitions in turn, instead of filling one batch after the other.</summary>
    public bool SpreadsKeyless { get; set; }

    private static TimeSpan Second => TimeSpan.FromSeconds(1);

    public static async Task<RecordSender> CreateAsync(ToolRun run, IReadOnlyDictionary<string, string> properties, string topic, bool allowsTransactions = false)
    {
        var settings = new ProducerSettings(properties);
        if (settings.Options.TransactionalId is not null && !allowsTransactions)
        {
            throw new ToolException(
                "Cannot add a partition to a transaction before completing a call to initTransactions, which this tool does not make. Remove transactional.id.",
                "java.lang.IllegalStateException");
        }

        return new RecordSender(run, await run.ConnectAsync(settings.ClientProperties, "Failed to construct kafka producer"), settings, topic);
    }

    /// <summary>Copies a record into the buffer. It allocates nothing unless it has to wait.</summary>
    public Task SendAsync(in ProducerRecord record, Action<Delivery> onDelivered)
    {
        long size = SizeOf(record);
        if (size > _settings.Options.MaxRequestBytes || HasGivenUp)
        {
            Fail(onDelivered, HasGivenUp ? Abandoned() : TooLarge(size));
            return Task.CompletedTask;
        }

        ValueTask sending = _settings.IsRoundRobin || (SpreadsKeyless && record.PartitionAmong(1) is null)
            ? Producer.SendAsync(record with { Partition = record.Partition ?? NextPartition() }, onDelivered, _wait.Token)
            : Producer.SendAsync(record, onDelivered, _wait.Token);
        return sending.IsCompletedSuccessfully ? Task.CompletedTask : WaitAsync(sending.AsTask(), onDelivered);
    }

    /// <summary>Fails a line that was too long to be read.</summary>
    public void Refuse(long valueBytes, Action<Delivery> onDelivered) => Fail(onDelivered, TooLarge(RecordOverhead + 2 + WithLength(valueBytes)));

    /// <summary>Waits until each record has reached its callback.</summary>
    public async Task FlushAsync() => await Producer.FlushAsync(_giveUp.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Flushes and ends the producer.</summary>
    public async ValueTask DisposeAsync()
    {
        await FlushAsync();
        await Producer.DisposeAsync();
        await _interruption.DisposeAsync();
        _wait.Dispose();
        _giveUp.Dispose();
    }

    /// <summary>The error of a record as Kafka's producer reports it.</summary>
    public ToolException Describe(KafkaException error)
    {
        string prefix = $"{error.Partition}: ";
        string message = error.Message.StartsWith(prefix, StringComparison.Ordinal) ? error.Message[prefix.Length..] : error.Message;
        bool isGeneric = message.EndsWith(error.Error.Message(), StringComparison.Ordinal);
        return error.Error switch
        {
            ErrorCode.InvalidRecord => new ToolException(message, "org.apache.kafka.common.InvalidRecordException"),
            ErrorCode.TopicAuthorizationFailed => ToolException.Of(error.Error, $"Not authorized to access topics: [{Topic}]"),
            ErrorCode.MessageTooLarge when isGeneric => ToolException.Of(error.Error, "The request included a message larger than the max message size the server will accept."),
            ErrorCode.InvalidTopicException when error.Partition is null => ToolException.Of(error.Error, $"Invalid topics: [{Topic}]"),
            ErrorCode.InvalidTopicException when isGeneric => ToolException.Of(error.Error, "The request attempted to perform an operation on an invalid topic."),
            ErrorCode.SaslAuthenticationFailed or ErrorCode.InvalidConfig => ToolException.From(error)!,
            _ => ToolException.Of(error.Error, message),
        };
    }

    /// <summary>The size that counts against <c>max.request.size</c>.</summary>
    public static long SizeOf(in ProducerRecord record)
    {
        long size = RecordOverhead + 1 + WithLength(record.Key?.Length ?? 0) + WithLength(record.Value?.Length ?? 0);
        foreach (RecordHeader header in record.Headers ?? [])
        {
            size += WithLength(Encoding.UTF8.GetByteCount(header.Key)) + WithLength(header.Value?.Length ?? 0);
        }

        return size;
    }

    /// <summary>A number of bytes plus the varint that states it.</summary>
    private static long WithLength(long bytes) => bytes + 1 + (BitOperations.Log2((ulong)bytes * 2) / 7);

    private static KafkaException Abandoned() => new(ErrorCode.RequestTimedOut, "The tool was interrupted before the record was sent.");

    private KafkaException TooLarge(long size) => new(
        ErrorCode.MessageTooLarge,
        $"The message is {size} bytes when serialized which is larger than {_settings.Options.MaxRequestBytes}, which is the value of the max.request.size configuration.");

    private void Fail(Action<Delivery> onDelivered, KafkaException error) => onDelivered(new Delivery(new TopicPartition(Topic, -1), -1, error));

    private int NextPartition() => (int)(_turn++ % (uint)Math.Max(1, Client.Metadata.Topic(Topic, evenIfStale: true)?.Partitions.Count ?? 0));

    private async Task WaitAsync(Task sending, Action<Delivery> onDelivered)
    {
        long start = _run.Time.GetTimestamp();
        TimeSpan first = _settings.MaxBlock < Second ? _settings.MaxBlock : Second;
        await sending.WaitAsync(first, _run.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!sending.IsCompleted && !_hasWarned && Client.Metadata.Topic(Topic, evenIfStale: true)?.Error == ErrorCode.UnknownTopicOrPartition)
        {
            _hasWarned = true;
            _run.Warn($"The topic {Topic} does not exist (UNKNOWN_TOPIC_OR_PARTITION), and the broker has not created it. Waiting for it.");
        }

        // A quota keeps the buffer full without any fault.
        while (!sending.IsCompleted && _settings.MaxBlock - Producer.UnthrottledTimeSince(start) is { TotalMilliseconds: >= 1 } left)
        {
            await sending.WaitAsync(left, _run.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!sending.IsCompleted)
        {
            using CancellationTokenSource expired = _wait;
            _wait = CancellationTokenSource.CreateLinkedTokenSource(_giveUp.Token);
            await expired.CancelAsync();
        }

        try
        {
            await sending;
        }
        catch (KafkaException e) when (e.Error != ErrorCode.RequestTimedOut)
        {
            Fail(onDelivered, e);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            long waitedMs = (long)_settings.MaxBlock.TotalMilliseconds;
            Fail(onDelivered, HasGivenUp ? Abandoned() : new KafkaException(ErrorCode.RequestTimedOut, Client.Metadata.Topic(Topic, evenIfStale: true)?.Error == ErrorCode.None
                ? $"Failed to allocate memory within the configured max blocking time {waitedMs} ms."
                : $"Topic {Topic} not present in metadata after {waitedMs} ms."));
        }
    }
}
