using Compat.Log.Configuration;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Tests.Model;

/// <summary>One byte of a stopped log changes. Every read then returns the original bytes, and only reads of the changed batch fail.</summary>
public sealed class ChangedByteTests
{
    private const int EpochStart = 12;
    private const int EpochEnd = 16;

    [Fact]
    public void A_read_returns_the_original_batches_or_an_error() => TestSeeds.Run(quick: 300, all: 5_000, Run);

    private static void Run(int seed)
    {
        Random random = new(seed);
        LogFixture fixture = new(config: LogConfig.Default with { IndexIntervalBytes = random.GetItems([1, 300, 4096], 1)[0] });
        List<StoredBatch> batches = Write(fixture, random);
        long end = fixture.Log.LogEndOffset;
        fixture.Log.Close();

        // The last header determines the log end offset, which no read can question.
        StoredBatch changed = batches[random.Next(batches.Count - 1)];
        Change(fixture, changed, random);
        if (random.Next(4) == 0)
        {
            fixture.Storage.DeleteFile(Path.Combine(fixture.Directory, LogFileNames.Name(changed.Segment, LogFileNames.OffsetIndexSuffix)));
        }

        fixture.Reopen(isClean: random.Next(3) > 0, recoveryPoint: end, logStartOffset: 0);
        PartitionLog log = fixture.Log;
        log.AdvanceHighWatermark(end);
        Assert.Equal(end, log.LogEndOffset);
        for (int reads = 0; reads < 60; reads++)
        {
            long offset = random.Next(3) == 0 ? Math.Clamp(changed.Header.BaseOffset + random.Next(-6, 10), 0, end - 1) : random.NextInt64(end);
            Check(log, batches, changed, offset, maxBytes: random.Next(1 << random.Next(1, 20)));
        }

        Assert.True(log.Damage.Check(changed.Header.BaseOffset));
    }

    private static List<StoredBatch> Write(LogFixture fixture, Random random)
    {
        List<StoredBatch> batches = [];
        for (int left = random.Next(2, 120); left > 0; left--)
        {
            if (batches.Count > 0 && random.Next(25) == 0)
            {
                fixture.Log.Roll();
            }

            int valueBytes = random.Next(40) == 0 ? 60_000 : 200;
            Segment segment = fixture.Log.Segments.Active;
            int position = segment.Size;
            byte[] bytes = Batches.Of(fixture.NowMs, [.. Enumerable.Range(0, random.Next(1, 6)).Select(_ => new string('x', random.Next(valueBytes)))]);
            using LogReadResult read = fixture.Log.Read(fixture.Append(bytes).FirstOffset, 1, FetchIsolation.LogEnd, minOneBatch: true);
            batches.Add(new StoredBatch(segment.BaseOffset, position, read.Records.Memory.ToArray()));
        }

        return batches;
    }

    // A changed leader epoch shows only beside a batch of the same epoch, so it is left out.
    private static void Change(LogFixture fixture, StoredBatch batch, Random random)
    {
        int at = random.Next(random.GetItems([EpochStart, RecordBatch.HeaderSize, batch.Bytes.Length], 1)[0]);
        at = at is >= EpochStart and < EpochEnd ? sizeof(long) - 1 : at;
        int bits = random.Next(2) == 0 ? 1 << random.Next(8) : random.Next(1, 256);
        string path = Path.Combine(fixture.Directory, LogFileNames.Name(batch.Segment, LogFileNames.LogSuffix));
        using IStorageFile file = fixture.Storage.Open(path, StorageOpenMode.Existing);
        file.Write([(byte)(batch.Bytes[at] ^ bits)], batch.Position + at);
    }

    private static void Check(PartitionLog log, List<StoredBatch> batches, StoredBatch changed, long offset, int maxBytes)
    {
        List<StoredBatch> rest = [.. batches.SkipWhile(batch => batch.Header.LastOffset < offset)];
        using LogReadResult read = log.Read(offset, maxBytes, FetchIsolation.HighWatermark, minOneBatch: true);

        Assert.Equal((offset, rest[0] == changed ? ErrorCode.CorruptMessage : ErrorCode.None), (offset, read.ErrorCode));
        byte[] intact = [.. rest.TakeWhile(batch => batch != changed && batch.Segment == rest[0].Segment).SelectMany(batch => batch.Bytes)];
        int length = Math.Min(intact.Length, Math.Max(maxBytes, rest[0].Bytes.Length));
        Assert.Equal((offset, length), (offset, read.Records.Size));
        Assert.True(read.Records.Memory.Span.SequenceEqual(intact.AsSpan(0, length)), $"The read of offset {offset} has other bytes.");
    }

    private sealed record StoredBatch(long Segment, int Position, byte[] Bytes)
    {
        public RecordBatchHeader Header => RecordBatchHeader.Read(Bytes);
    }
}
