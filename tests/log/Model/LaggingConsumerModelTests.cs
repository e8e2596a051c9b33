using Compat.Log.Cleaning;
using Compat.Log.Configuration;
using Compat.Log.Segments;
using Compat.Log.Tests.Cleaning;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Tests.Model;

/// <summary>
/// Three replicas compact, expire, restart and take over independently, while consumers fall behind. A consumer whose offset is out of range
/// jumps to the end, as clients do by default. Unless expired records were deleted there, it must still get the last record of every key.
/// </summary>
public class LaggingConsumerModelTests
{
    [Fact]
    public void A_consumer_that_is_behind_gets_every_live_record() => TestSeeds.Run(quick: 40, all: 400, seed => new Run(seed).Play());

    [Fact]
    public void An_expired_batch_below_the_start_offset_does_not_reset_a_consumer() => new Run(seed: 191637724).Play();

    private sealed class Consumer
    {
        public long Position { get; set; }

        /// <summary>The leader epoch of the last batch that it has read.</summary>
        public int? Epoch { get; set; }

        public HashSet<KeyedRecord> Received { get; } = [];
    }

    private sealed class Run
    {
        private const int Steps = 150;
        private const int RetentionMs = 10_000;
        private const long ProducerId = 7;

        private readonly Random _random;
        private readonly LogFixture[] _replicas;
        private readonly Consumer[] _consumers = [new(), new(), new()];
        private readonly Dictionary<string, KeyedRecord> _latest = [];
        private readonly int _keys;
        private readonly int _maxWaitMs;
        private LogFixture _leader;
        private int _epoch;
        private int _sequence;

        // Retention may have moved the log start offset up to here.
        private long _expiredBelow;

        public Run(int seed)
        {
            _random = new Random(seed);
            _keys = Pick(2, 4, 12);
            _maxWaitMs = Pick(10, RetentionMs / 2);
            LogConfig config = CleaningFixture.Compacted with
            {
                CleanupDelete = true,
                RetentionMs = RetentionMs,
                RetentionBytes = Pick(-1, 1 << 20),
                DeleteRetentionMs = RetentionMs,
                SegmentBytes = Pick(200, 500),
            };
            _replicas = [new(config: config), new(config: config), new(config: config)];
            _leader = _replicas[0];
        }

        public void Play()
        {
            for (int step = 0; step < Steps; step++)
            {
                LogFixture replica = Pick(_replicas);
                Action action = _random.Next(100) switch
                {
                    < 40 => Produce,
                    < 48 => () => Replicate(replica),
                    < 62 => () => Compact(replica),
                    < 76 => () => ApplyRetention(replica),
                    < 82 => () => Restart(replica),
                    < 87 => () => Elect(replica),
                    < 93 => Wait,
                    < 99 => () => Poll(Pick(_consumers)),
                    _ => () => CatchUp(Pick(_consumers)),
                };
                action();
            }

            Array.ForEach(_consumers, CatchUp);
        }

        private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

        private bool HasExpired(long timestamp) => _leader.NowMs - timestamp > RetentionMs;

        private void Produce()
        {
            var records = new (string? Key, string? Value)[Pick(1, 2, 3)];
            for (int index = 0; index < records.Length; index++)
            {
                records[index] = ($"k{_random.Next(_keys)}", Pick("a", "b", "c", null));
            }

            bool isIdempotent = _random.Next(4) == 0;
            byte[] batch = isIdempotent
                ? Keyed.FromProducer(ProducerId, _sequence, _leader.NowMs, transactional: false, records)
                : Keyed.Batch(_leader.NowMs, records);
            _sequence += isIdempotent ? records.Length : 0;
            Assert.Equal(ErrorCode.None, _leader.Append(batch, _epoch).ErrorCode);
            _leader.Log.AdvanceHighWatermark(_leader.Log.LogEndOffset);
            foreach (KeyedRecord record in Keyed.Records([new RecordBatch(batch)]))
            {
                _latest[record.Key!] = record;
            }
        }

        private void Replicate(LogFixture follower)
        {
            PartitionLog source = _leader.Log;
            PartitionLog copy = follower.Log;
            if (copy.LogEndOffset < source.LogStartOffset)
            {
                copy.TruncateFullyAndStartAt(source.LogStartOffset, producers: source.ActiveProducers());
            }

            foreach (RecordBatch batch in source.ReadBatches(copy.LogEndOffset))
            {
                Assert.Equal(ErrorCode.None, copy.AppendAsFollower(batch.Memory).ErrorCode);
            }

            Assert.Equal(source.LogEndOffset, copy.LogEndOffset);
            copy.AdvanceHighWatermark(source.HighWatermark);
            copy.DeleteRecordsBefore(source.LogStartOffset);
        }

        private void Elect(LogFixture replica)
        {
            Replicate(replica);
            _leader = replica;
            _epoch++;
        }

        private static void Compact(LogFixture replica)
        {
            if (LogToClean.Of(replica.Log, new RetentionTime(replica.NowMs)) is { IsDue: true } dirty)
            {
                Cleaner cleaner = new(replica.Context, new CleanerLimits(1 << 20, 0.9, 4096, 4096), new CleanerPace(replica.Time), CancellationToken.None);
                Assert.True(cleaner.Clean(dirty));
            }
        }

        private void ApplyRetention(LogFixture replica)
        {
            PartitionLog log = replica.Log;
            if (log.ReadBatches(log.LogStartOffset).Any(batch => HasExpired(batch.MaxTimestamp)))
            {
                long firstLive = log.ReadBatches(log.LogStartOffset)
                    .Where(batch => !HasExpired(batch.MaxTimestamp))
                    .Select(batch => batch.BaseOffset)
                    .FirstOrDefault(log.LogEndOffset);
                _expiredBelow = Math.Max(_expiredBelow, firstLive);
            }

            log.DeleteOldSegments();

            // Expired records may only stay in a segment that also has a live one, or below the log start offset.
            long firstBatch = log.ReadBatches(log.LogStartOffset).Select(batch => batch.BaseOffset).FirstOrDefault(log.LogEndOffset);
            Segment[] readable = log.Segments.AsSpan()[log.Segments.FloorIndex(firstBatch)..].ToArray();
            Assert.DoesNotContain(readable, segment => segment.Size > 0 && HasExpired(segment.Maximum.Timestamp));
        }

        private void Restart(LogFixture replica)
        {
            if (Pick(true, false))
            {
                replica.Crash(replica.Log.RecoveryPoint, replica.Log.LogStartOffset);
            }
            else
            {
                replica.Restart(replica.Log.RecoveryPoint, replica.Log.LogStartOffset);
            }

            replica.Log.AdvanceHighWatermark(replica.Log.LogEndOffset);
        }

        private void Wait()
        {
            TimeSpan time = TimeSpan.FromMilliseconds(_random.Next(_maxWaitMs));
            Array.ForEach(_replicas, replica => replica.Time.Advance(time));
        }

        private void Poll(Consumer consumer)
        {
            PartitionLog log = _leader.Log;
            using LogReadResult read = log.Read(consumer.Position, maxBytes: 1, FetchIsolation.HighWatermark, minOneBatch: true);
            if (read.ErrorCode == ErrorCode.OffsetOutOfRange)
            {
                consumer.Position = consumer.Position < _expiredBelow ? log.LogStartOffset : log.LogEndOffset;
                consumer.Epoch = null;
                return;
            }

            Assert.Equal(ErrorCode.None, read.ErrorCode);
            foreach (RecordBatch batch in new RecordBatches(read.Records.Memory))
            {
                // A client also resets its position if the leader reports a truncation below it (KIP-320).
                if (consumer.Epoch is { } epoch)
                {
                    Assert.InRange(log.EndOffsetForEpoch(epoch).EndOffset, consumer.Position, log.LogEndOffset);
                }

                consumer.Received.UnionWith(Keyed.Records([batch]));
                consumer.Position = batch.NextOffset;
                consumer.Epoch = batch.PartitionLeaderEpoch;
            }
        }

        private void CatchUp(Consumer consumer)
        {
            while (consumer.Position < _leader.Log.HighWatermark)
            {
                long before = consumer.Position;
                Poll(consumer);
                Assert.True(consumer.Position > before, $"The consumer is stuck at offset {before}.");
            }

            List<KeyedRecord> missed = [.. _latest.Values.Where(record => !HasExpired(record.Timestamp)).Except(consumer.Received)];
            Assert.True(missed.Count == 0, $"The log starts at {_leader.Log.LogStartOffset}, and a consumer missed {string.Join(", ", missed)}.");
        }
    }
}
