using Compat.Testing.Records;

namespace Compat.Testing;

/// <summary>A topic as a test sees it. It need not exist yet.</summary>
public sealed partial class KafkaTopic
{
    private readonly TestKafka _kafka;
    private readonly TopicRange _range;

    internal KafkaTopic(TestKafka kafka, string name)
        : this(kafka, new TopicRange(name))
    {
    }

    private KafkaTopic(TestKafka kafka, TopicRange range)
    {
        _kafka = kafka;
        _range = range;
    }

    /// <summary>Its name.</summary>
    public string Name => _range.Topic;

    internal TopicAssertions Assertions => new(_kafka, _range, decodesAll: false);

    /// <summary>A view whose reads and assertions ignore the records that the topic has now. Create it before the action under test.</summary>
    /// <exception cref="InvalidOperationException">No broker is running.</exception>
    /// <exception cref="TimeoutException">A partition has had no leader for 30 seconds.</exception>
    public async Task<KafkaTopic> FromNowAsync() => new(_kafka, _range with { From = await Assertions.FindEndsAsync() });

    /// <summary>A view that reads, checks and writes only one partition.</summary>
    public KafkaTopic InPartition(int partition)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        return new(_kafka, _range with { Partition = partition });
    }

    /// <summary>All records that a consumer with <c>isolation.level=read_committed</c> can read now, each partition from its beginning.</summary>
    /// <remarks>It first waits up to 3 seconds for the markers of transactions that have just ended.</remarks>
    /// <exception cref="InvalidOperationException">No broker is running.</exception>
    /// <exception cref="TimeoutException">A partition is still unreadable after a wait of 30 seconds for its leader.</exception>
    public async Task<IReadOnlyList<KafkaRecord>> ReadAsync() => (await Assertions.ReadAsync(maxKeptBytes: long.MaxValue)).Kept.ToList();

    /// <summary>Waits for an existing or new record. A failure lists the records that did arrive, and the clients' last requests.</summary>
    /// <param name="key">Its key; null matches any.</param>
    /// <param name="value">Its value; null matches any.</param>
    /// <param name="where">An additional condition.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <param name="headers">Headers that it has, for example <c>[new("trace", "1")]</c>. It may have others.</param>
    /// <exception cref="KafkaAssertionException">No such record arrived in time.</exception>
    public Task<KafkaRecord> ShouldReceiveAsync(
        string? key = null, string? value = null, Func<KafkaRecord, bool>? where = null, TimeSpan? within = null, IEnumerable<KeyValuePair<string, string?>>? headers = null) =>
        Assertions.ExpectAsync(WantedRecord.OfText(key, value, where, headers), within);

    /// <summary>Waits for an existing or new record without a value.</summary>
    /// <param name="key">Its key; null matches any.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">No such record arrived in time.</exception>
    public Task<KafkaRecord> ShouldReceiveTombstoneAsync(string? key = null, TimeSpan? within = null) =>
        Assertions.ExpectAsync(new WantedRecord { Key = PayloadPattern.OfText(key), IsTombstone = true }, within);

    /// <summary>Waits until the topic has this many readable records, and fails if it has more.</summary>
    /// <remarks>It also waits a few seconds for a pending retry, a held request or an open transaction, and then adds a warning.</remarks>
    /// <returns>The records. Beyond 32 MB, the list reads them from the topic at its first use, or before a restore, compaction or disposal.</returns>
    /// <param name="records">The number of records.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">It has fewer or more, or a partition cannot be read.</exception>
    public async Task<IReadOnlyList<KafkaRecord>> ShouldHaveAsync(int records, TimeSpan? within = null)
    {
        CountedRecords counted = await Assertions.ExpectCountAsync(records, within);
        if (counted.IsLarge)
        {
            _kafka.LargeCounts.Add(counted);
        }

        return counted;
    }

    /// <summary>Checks that no matching record arrives. Choose a duration in which it would certainly have arrived.</summary>
    /// <remarks>
    /// It waits for pending writes as <see cref="ShouldHaveAsync"/> does. A record from those fails the cluster's reset or disposal, unless
    /// the test expects it first. A missing topic or a delayed request adds a warning.
    /// </remarks>
    /// <param name="during">How long to watch.</param>
    /// <param name="key">Its key; null matches any.</param>
    /// <param name="value">Its value; null matches any.</param>
    /// <param name="where">An additional condition.</param>
    /// <param name="headers">Headers that it has. It may have others.</param>
    /// <exception cref="KafkaAssertionException">A matching record exists.</exception>
    /// <exception cref="InvalidOperationException">No broker is running at the end.</exception>
    /// <exception cref="TimeoutException">A partition is still unreadable after a wait of 30 seconds for its leader.</exception>
    public Task ShouldNotReceiveAsync(
        TimeSpan during, string? key = null, string? value = null, Func<KafkaRecord, bool>? where = null, IEnumerable<KeyValuePair<string, string?>>? headers = null) =>
        Assertions.ExpectNoneAsync(WantedRecord.OfText(key, value, where, headers), during);

    /// <inheritdoc/>
    public override string ToString() => Name;
}
