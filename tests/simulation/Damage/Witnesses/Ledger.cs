using Compat.Simulation.Compaction;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Simulation.Damage.Witnesses;

/// <summary>What the clients have sent to one partition, and what the cluster has confirmed. It outlives the clients' processes.</summary>
/// <param name="partition">The partition.</param>
/// <param name="deleteRetention">Its delete.retention.ms; null if it is not compacted.</param>
internal sealed class Ledger(TopicPartition partition, TimeSpan? deleteRetention = null)
{
    private readonly List<SentRecord> _records = [];
    private readonly Dictionary<(string Key, string? Value), SentRecord> _byContent = [];
    private readonly Dictionary<(long Offset, uint Crc), int> _leaderEpochs = [];
    private readonly List<Loss> _losses = [];

    public TopicPartition Partition => partition;

    public bool IsCompacted => deleteRetention is not null;

    /// <summary>Whether its writer also deletes records.</summary>
    public bool IsTrimmed { get; init; }

    /// <summary>Whether its writer only deletes records, so that an older copy of the log has the same end.</summary>
    public bool IsIdle { get; set; }

    /// <summary>The offset of the last confirmed DeleteRecords.</summary>
    public long ConfirmedStart { get; set; }

    /// <summary>The highest offset of any DeleteRecords.</summary>
    public long RequestedStart { get; set; }

    /// <summary>The offset after the last acknowledged record that cannot be lost.</summary>
    public long End => (_records.FindLast(record => record is { Offset: not null, MayBeLost: false })?.Offset ?? -1) + 1;

    public bool HasLoss => _losses.Count > 0;

    /// <summary>The offsets of the acknowledged records outside of transactions.</summary>
    public IEnumerable<long> Offsets => _records.Where(record => record is { Transaction: null, Offset: not null }).Select(record => record.Offset!.Value);

    /// <summary>The keys that have no tombstone yet. A deleted key gets no other record, because that would hide its return.</summary>
    public string[] LiveKeys => [.. _records.Select(record => record.Key).Distinct().Where(key => !_byContent.ContainsKey((key, null)))];

    public SentRecord Add(string key, string? value, SentTransaction? transaction)
    {
        var record = new SentRecord(key, value, transaction);
        _records.Add(record);
        _byContent.Add((key, value), record);
        return record;
    }

    public void Allow(Loss loss)
    {
        _losses.Add(loss);
        if (loss.Since is not null || loss.Hit.Contains(ConfirmedStart))
        {
            ConfirmedStart = 0;
        }

        foreach (SentRecord record in _records)
        {
            record.MayRepeat |= record.Offset is null;
            record.MayBeLost |= record.Offset is not { } offset || loss.Hit.Contains(offset) || IsUndecided(record, offset) || IsLater(record);
        }

        bool IsUndecided(SentRecord record, long offset) => record.Transaction is not null && loss.Undecided.Contains(offset);

        bool IsLater(SentRecord record) => (record.Transaction is { } transaction ? transaction.EndedAt ?? TimeSpan.MaxValue : record.AcknowledgedAt) > loss.Since;
    }

    /// <summary>Whether a fetch may get CORRUPT_MESSAGE. In a compacted log, it can reach the damage across a gap.</summary>
    public bool AllowsRefusal(long offset, bool isCommitted)
    {
        long last = offset;
        if (IsCompacted && HasLoss)
        {
            last = RequiredIn(new OffsetRange(offset, long.MaxValue), isCommitted).FirstOrDefault()?.Offset ?? long.MaxValue;
        }

        return _losses.Exists(loss => loss.AllowsRefusal(offset, last, isCommitted));
    }

    /// <summary>Whether the log may begin after an offset.</summary>
    public bool MayBeGone(long offset) => offset < RequestedStart || _losses.Exists(loss => loss.Hit.Contains(offset));

    /// <summary>The records in a range that a reader must get.</summary>
    public IEnumerable<SentRecord> RequiredIn(OffsetRange range, bool isCommitted) =>
        _records.Where(record => record.Offset is { } offset && range.Contains(offset) && IsRequired(record, isCommitted));

    /// <summary>Notes the stored batches that are acknowledged. A fetch would make the broker verify them before they are damaged.</summary>
    public void Remember(DiskCopy disk)
    {
        long end = End;
        foreach (PlacedBatch placed in disk.BatchesOf(partition).Where(placed => placed.Batch.LastOffset < end))
        {
            Check(placed.Batch);
        }
    }

    /// <summary>Checks the batches of a response whose size limit has cut none off. A wrong checksum fails the run, because librdkafka would not notice it.</summary>
    public List<RecordBatch> Check(ReadOnlyMemory<byte> rest)
    {
        List<RecordBatch> batches = [];
        while (!rest.IsEmpty)
        {
            bool isWhole = RecordBatch.TryReadSize(rest.Span, out int size) && size >= RecordBatch.HeaderSize && size <= rest.Length;
            Witness.Require(isWhole, $"a wrong batch is served: the last {rest.Length} fetched bytes of {partition} are no batch");
            batches.Add(new RecordBatch(rest[..size]));
            Check(batches[^1]);
            rest = rest[size..];
        }

        return batches;
    }

    /// <summary>Checks what a fetch has given to the application.</summary>
    /// <param name="visible">The records, of batches that are checked.</param>
    /// <param name="range">The offsets that the fetch has passed.</param>
    /// <param name="isCommitted">Whether it was read_committed.</param>
    /// <param name="what">Describes the fetch.</param>
    public void CheckVisible(List<StoredRecord> visible, OffsetRange range, bool isCommitted, string what)
    {
        foreach (StoredRecord record in isCommitted ? visible : [])
        {
            SentRecord sent = _byContent[(record.Key, record.Value)];
            Witness.Require(sent.MayBeCommitted, $"an aborted record is served: {what} has offset {record.Offset}");
            sent.Transaction?.IsCommitted = true;
        }

        HashSet<long> offsets = [.. visible.Select(record => record.Offset)];
        SentRecord? hidden = RequiredIn(range, isCommitted).FirstOrDefault(record => !offsets.Contains(record.Offset!.Value));
        Witness.Require(hidden is null, $"a record is missing: {what} lacks {hidden}");
    }

    /// <summary>Checks the table that a read_committed consumer has built from the log start up to an offset.</summary>
    public void CheckTable(List<StoredRecord> visible, long end, TimeSpan duration)
    {
        // As in Kafka, a slower consumer can get a value and miss its tombstone.
        if (!(duration < deleteRetention))
        {
            return;
        }

        foreach (StoredRecord latest in visible.GroupBy(record => record.Key).Select(sameKey => sameKey.Last()))
        {
            SentRecord read = _byContent[(latest.Key, latest.Value)];
            SentRecord? later = LaterThan(read).LastOrDefault(record => record is { IsCommitted: true, MayBeLost: false } && record.Offset < end);
            Witness.Require(later is null, $"a deleted or replaced value returns: {partition} has {read} for the key {read.Key}, and not {later}");
        }
    }

    private bool IsRequired(SentRecord record, bool isCommitted)
    {
        if (record.MayBeLost || record.Offset < RequestedStart)
        {
            return false;
        }

        return IsCompacted
            ? record is { IsCommitted: true, Value: not null } && !LaterThan(record).Any(later => later.MayBeCommitted)
            : record.IsCommitted || !isCommitted;
    }

    // One client writes the partition, and waits for each response.
    private IEnumerable<SentRecord> LaterThan(SentRecord record) => _records.Where(other => other.Key == record.Key).SkipWhile(other => !ReferenceEquals(other, record)).Skip(1);

    private void Check(RecordBatch batch)
    {
        string failure = $"a wrong batch is served: that at offset {batch.BaseOffset} of {partition}";
        Witness.Require(batch.Magic == RecordBatch.CurrentMagic && batch.IsCrcValid(), $"{failure} is corrupt");
        _leaderEpochs.TryAdd((batch.BaseOffset, batch.Crc), batch.PartitionLeaderEpoch);
        int epoch = _leaderEpochs[(batch.BaseOffset, batch.Crc)];
        Witness.Require(batch.PartitionLeaderEpoch == epoch, $"{failure} has leader epoch {batch.PartitionLeaderEpoch} instead of {epoch}");
        foreach (StoredRecord record in batch.IsControl ? [] : StoredBatch.Of(batch).Records)
        {
            SentRecord? sent = _byContent.GetValueOrDefault((record.Key, record.Value));
            Witness.Require(sent is not null, $"{failure} has a record that nobody has sent");
            Witness.Require(sent!.MayRepeat || (sent.Offset ?? record.Offset) == record.Offset, $"{failure} has {sent} at offset {record.Offset}");
            if (sent.Offset == record.Offset)
            {
                sent.Seen = (record.Timestamp, epoch);
            }
        }
    }
}
