using Compat.Log.Configuration;
using Compat.Log.Segments;
using Compat.Wire;
using Compat.Wire.Records;
using Record = Compat.Wire.Records.Record;

namespace Compat.Log.Tests.Model;

/// <summary>
/// One seed: producers write in and outside of transactions to a log that has a replica. Either may be restarted, killed, emptied by retention or lose
/// its end to the other, and the replica may be replaced by an empty one. Whoever leads, readers of committed records are given what was
/// committed, and producers go on where they were.
/// </summary>
internal sealed class TransactionRun
{
    private const int Steps = 120;

    // Clients have up to five. A leader remembers as many, and if it loses them all it has told a new replica nothing of the one before.
    private const int MaxBatchesUnderWay = 4;

    private static readonly LogConfig Config = LogConfig.Default with
    {
        SegmentBytes = 500,
        IndexIntervalBytes = 90,
        RetentionMs = -1,
        RetentionBytes = 1500,
        FileDeleteDelayMs = 1,
    };

    private readonly Random _random;
    private readonly List<string> _done = [];
    private readonly Dictionary<long, Written> _written = [];
    private readonly Producer[] _producers =
    [
        new(1, IsTransactional: false, BumpsEpoch: false), new(2, IsTransactional: true, BumpsEpoch: false),
        new(3, IsTransactional: true, BumpsEpoch: false), new(4, IsTransactional: true, BumpsEpoch: true), new(5, IsTransactional: true, BumpsEpoch: true),
    ];

    private LogFixture _leader = new(config: Config);
    private LogFixture _follower = new(config: Config);
    private int _epoch;
    private long _committed;

    // What lies below it, a new replica has only heard of.
    private long _adoptedFrom;

    public TransactionRun(int seed) => _random = new Random(seed);

    /// <summary>What was done, for the message of a failure.</summary>
    public string Trace => string.Join(", ", _done);

    public void Run()
    {
        for (int step = 0; step < Steps; step++)
        {
            Step(_random.Next(100));
            Verify(_leader);
            Verify(_follower);
        }
    }

    private void Step(int choice)
    {
        (string Name, Action Run) next = choice switch
        {
            < 35 => ("produce", Produce),
            < 47 => ("end", EndTransaction),
            < 50 => ("repeat marker", RepeatMarker),
            < 57 => ("retry", Retry),
            < 75 => ("replicate", Replicate),
            < 79 => ("roll", () => Either().Log.Roll()),
            < 82 => ("restart", () => Reopen(Either(), isClean: true)),
            < 85 => ("kill", () => Reopen(Either(), isClean: false)),
            < 88 => ("delete records", DeleteRecords),
            < 91 => ("retain", Retain),
            < 96 => ("elect", Elect),
            _ => ("replace", Replace),
        };
        _done.Add(next.Name);
        next.Run();
    }

    private LogFixture Either() => _random.Next(2) == 0 ? _leader : _follower;

    private void Produce()
    {
        Producer producer = _producers[_random.Next(_producers.Length)];
        if (producer.Decided is not null || producer.Sent.Count(sent => sent.Offset >= _committed) == MaxBatchesUnderWay)
        {
            return;
        }

        int count = _random.Next(1, 4);
        AppendResult result = Append(producer, producer.Sequence, count);
        Assert.True(
            result is { ErrorCode: ErrorCode.None, IsDuplicate: false },
            $"{producer} goes on at {producer.Sequence} and is answered {result.ErrorCode} {result.ErrorMessage}");
        _done.Add($"{producer.Id}/{producer.Epoch}/{producer.Sequence}+{count}@{result.FirstOffset}");
        producer.Sent.Add(new Sent(producer.Epoch, producer.Sequence, count, result.FirstOffset));
        producer.Sequence += count;
        if (producer.IsTransactional)
        {
            producer.Transaction ??= new Transaction();
        }

        for (int index = 0; index < count; index++)
        {
            _written[result.FirstOffset + index] = new Written($"{producer.Id}/{producer.Epoch}/{producer.Sequence - count + index}", producer.Transaction);
        }
    }

    private AppendResult Append(Producer producer, int sequence, int count) => _leader.Append(
        Batches.FromProducer(producer.Id, producer.Epoch, sequence, count, producer.IsTransactional), _epoch);

    private void EndTransaction()
    {
        Producer producer = _producers[_random.Next(_producers.Length)];
        if (producer.Transaction is null)
        {
            return;
        }

        producer.Decided ??= _random.Next(2) == 0;
        producer.Transaction.IsCommitted = producer.Decided.Value;
        if (producer.BumpsEpoch && producer.MarkerEpoch == producer.Epoch)
        {
            producer.MarkerEpoch++;
        }

        AppendResult result = Mark(producer);
        Assert.Equal(ErrorCode.None, result.ErrorCode);
        _done.Add($"{producer.Id} {(producer.Decided.Value ? "commits" : "aborts")}@{result.FirstOffset}");
        producer.Marker = result.FirstOffset;
    }

    private AppendResult Mark(Producer producer) => _leader.Log.AppendAsLeader(
        Batches.Marker(producer.Decided!.Value, producer.Id, producer.MarkerEpoch), _epoch, AppendOrigin.Coordinator, (short)(producer.BumpsEpoch ? 2 : 0));

    private void RepeatMarker()
    {
        if (Array.Find(_producers, producer => producer.Marker >= 0) is { } producer)
        {
            Assert.Equal(ErrorCode.None, Mark(producer).ErrorCode);
        }
    }

    // The coordinator lets the next transaction begin once the marker is committed.
    private void Conclude()
    {
        foreach (Producer producer in _producers.Where(each => each.Marker >= 0 && each.Marker < _leader.Log.HighWatermark))
        {
            producer.Marker = -1;
            producer.Decided = null;
            producer.Transaction = null;
            if (producer.BumpsEpoch)
            {
                producer.Epoch = producer.MarkerEpoch;
                producer.Sequence = 0;
                producer.Sent.Clear();
            }
        }
    }

    private void Retry()
    {
        Producer producer = _producers[_random.Next(_producers.Length)];
        if (producer.Decided is not null || producer.Sent.Count == 0)
        {
            return;
        }

        // Of what lies before its first record, a new replica knows the last batch of each producer.
        int known = Math.Max(1, producer.Sent.Count(each => each.Offset >= _adoptedFrom));
        Sent sent = producer.Sent[^_random.Next(1, Math.Min(known, 5) + 1)];
        AppendResult result = Append(producer, sent.Sequence, sent.Count);
        bool isRefused = result.ErrorCode == ErrorCode.UnknownProducerId;
        bool isRecognized = result.ErrorCode == ErrorCode.DuplicateSequenceNumber || (result is { ErrorCode: ErrorCode.None, IsDuplicate: true } && result.FirstOffset == sent.Offset);

        // A new replica may not know that a transaction is open if its records were deleted. It must then refuse the batch.
        Assert.True(
            !producer.IsTransactional ? isRecognized
                : _written[sent.Offset].Transaction != producer.Transaction ? isRefused
                : isRecognized || (isRefused && sent.Offset < _adoptedFrom),
            $"{producer} repeats {sent} and is answered {result.ErrorCode} {result.ErrorMessage} at {result.FirstOffset}");
    }

    private void Replicate()
    {
        for (int fetch = _random.Next(1, 5); fetch > 0; fetch--)
        {
            Fetch();
        }
    }

    private void Fetch()
    {
        PartitionLog leader = _leader.Log;
        PartitionLog follower = _follower.Log;
        if (follower.LogEndOffset < leader.LogStartOffset)
        {
            follower.TruncateFullyAndStartAt(leader.LogStartOffset, producers: leader.ActiveProducers());
            _adoptedFrom = leader.LogStartOffset;
            _done.Add($"adopt at {leader.LogStartOffset}");
        }

        leader.AdvanceHighWatermark(Math.Min(follower.LogEndOffset, leader.LogEndOffset));
        using (LogReadResult read = leader.Read(follower.LogEndOffset, 300, FetchIsolation.LogEnd, minOneBatch: true))
        {
            Assert.Equal(ErrorCode.None, read.ErrorCode);
            if (read.Records.Size > 0)
            {
                AppendFetched(read.Records.Memory.ToArray());
            }
        }

        follower.AdvanceHighWatermark(leader.HighWatermark);
        if (leader.LogStartOffset > follower.LogStartOffset)
        {
            follower.DeleteRecordsBefore(Math.Min(leader.LogStartOffset, follower.HighWatermark));
        }

        Conclude();
    }

    private void AppendFetched(byte[] records)
    {
        PartitionLog follower = _follower.Log;
        ErrorCode code = follower.AppendAsFollower(records, _epoch).ErrorCode;
        if (code == ErrorCode.OffsetOutOfRange && follower.LogStartOffset == follower.LogEndOffset)
        {
            follower.TruncateFullyAndStartAt(new RecordBatch(records).BaseOffset);
            code = follower.AppendAsFollower(records, _epoch).ErrorCode;
        }

        Assert.Equal(ErrorCode.None, code);
    }

    private void Reopen(LogFixture fixture, bool isClean)
    {
        long highWatermark = fixture.Log.HighWatermark;
        if (isClean)
        {
            fixture.Restart(fixture.Log.RecoveryPoint, fixture.Log.LogStartOffset);
        }
        else
        {
            fixture.Crash(fixture.Log.RecoveryPoint, fixture.Log.LogStartOffset);
        }

        if (_random.Next(2) == 0)
        {
            fixture.Log.AdvanceHighWatermark(highWatermark);
        }
    }

    private void DeleteRecords()
    {
        PartitionLog log = _leader.Log;
        log.DeleteRecordsBefore(_random.NextInt64(log.LogStartOffset, log.HighWatermark + 1));
        _done.Add($"start {log.LogStartOffset}");
    }

    private void Retain()
    {
        LogFixture fixture = Either();
        fixture.Log.DeleteOldSegments();
        fixture.Time.Advance(TimeSpan.FromMilliseconds(2));
    }

    // The other one leads, if it has everything that is committed.
    private void Elect()
    {
        if (_follower.Log.LogEndOffset < Math.Max(_leader.Log.HighWatermark, _committed))
        {
            return;
        }

        (_leader, _follower) = (_follower, _leader);
        long end = _leader.Log.LogEndOffset;
        _epoch++;
        _leader.Log.AssignEpoch(_epoch);
        _follower.Log.TruncateTo(end);
        _done.Add($"new leader ends at {end}");
        foreach (long offset in _written.Keys.Where(offset => offset >= end).ToArray())
        {
            _written.Remove(offset);
        }

        foreach (Producer producer in _producers)
        {
            producer.Marker = producer.Marker >= end ? -1 : producer.Marker;

            // It sends again what was never acknowledged.
            int lost = producer.Sent.FindIndex(sent => sent.Offset >= end);
            if (lost >= 0)
            {
                producer.Sequence = producer.Sent[lost].Sequence;
                producer.Sent.RemoveRange(lost, producer.Sent.Count - lost);
            }
        }
    }

    private void Replace()
    {
        _committed = Math.Max(_committed, _leader.Log.HighWatermark);
        _follower = new LogFixture(config: Config);
    }

    private void Verify(LogFixture fixture)
    {
        PartitionLog log = fixture.Log;
        _committed = Math.Max(_committed, log.HighWatermark);
        Assert.InRange(log.LastStableOffset, log.LogStartOffset, log.HighWatermark);
        long from = _random.NextInt64(log.LogStartOffset, log.LastStableOffset + 1);
        long end = log.LastStableOffset;
        List<string> expected = [.. _written.Where(each => each.Key >= from && each.Key < end && each.Value.Transaction?.IsCommitted != false)
            .OrderBy(each => each.Key).Select(each => $"{each.Key}:{each.Value.Value}")];
        Assert.Equal(expected, ReadCommitted(log, from, end));
    }

    // As clients do it: they skip what is of a producer from the first offset of an aborted transaction up to its marker.
    private List<string> ReadCommitted(PartitionLog log, long from, long end)
    {
        List<string> values = [];
        for (long next = from; next < end;)
        {
            using LogReadResult read = log.Read(next, _random.Next(1, 600), FetchIsolation.TransactionCommitted, minOneBatch: true);
            Assert.Equal(ErrorCode.None, read.ErrorCode);
            Queue<AbortedTransaction> toCome = new(read.AbortedTransactions!.OrderBy(each => each.FirstOffset));
            HashSet<long> aborted = [];
            long before = next;
            foreach (RecordBatch batch in new RecordBatches(read.Records.Memory))
            {
                while (toCome.TryPeek(out AbortedTransaction first) && first.FirstOffset <= batch.LastOffset)
                {
                    aborted.Add(toCome.Dequeue().ProducerId);
                }

                next = batch.NextOffset;
                if (batch.IsControl)
                {
                    aborted.Remove(batch.ProducerId);
                }
                else if (!batch.IsTransactional || !aborted.Contains(batch.ProducerId))
                {
                    foreach (Record record in batch.Records())
                    {
                        if (record.Offset >= from)
                        {
                            values.Add($"{record.Offset}:{System.Text.Encoding.UTF8.GetString(record.Value)}");
                        }
                    }
                }
            }

            Assert.True(next > before, $"a reader gets nothing at {next}, and the last stable offset is {end}");
        }

        return values;
    }

    private sealed record Sent(short Epoch, int Sequence, int Count, long Offset);

    private sealed record Written(string Value, Transaction? Transaction);

    private sealed class Transaction
    {
        public bool? IsCommitted { get; set; }
    }

    private sealed record Producer(long Id, bool IsTransactional, bool BumpsEpoch)
    {
        public short Epoch { get; set; }

        public short MarkerEpoch { get; set; }

        public int Sequence { get; set; }

        public Transaction? Transaction { get; set; }

        public bool? Decided { get; set; }

        public long Marker { get; set; } = -1;

        public List<Sent> Sent { get; } = [];
    }
}
