using System.Buffers;
using Compat.Log.Cleaning;
using Compat.Log.Tests.Cleaning;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Log.Tests;

public sealed class RetentionClockTests
{
    private const long HourMs = 3_600_000;
    private const long NightMs = 10 * HourMs;

    private readonly TwoClocks _time = new();
    private readonly RetentionClock _clock;

    public RetentionClockTests() => _clock = new RetentionClock(_time, NullLogger.Instance);

    [Fact]
    public void A_tombstone_from_before_a_jump_gets_its_delete_horizon_only_after_the_jump_is_accepted()
    {
        long evening = _time.WallMs;
        _time.WallMs += NightMs;

        Assert.False(GetsHorizon(evening));
        Assert.True(GetsHorizon(_time.WallMs));

        _time.Advance(HourMs);
        Assert.True(GetsHorizon(evening));

        bool GetsHorizon(long timestamp)
        {
            CleaningFixture fixture = new();
            fixture.Log.Config = fixture.Log.Config with { MessageTimestampAfterMaxMs = long.MaxValue };
            fixture.Append(Keyed.Batch(timestamp, [("a", null)]));
            RecordBatch batch = fixture.Log.ReadBatches(0).Single();
            CleanerFilter filter = new(new OffsetMap(100, 1, 1, 1) { LatestOffset = 0 }, new CleanedTransactions(), _clock.Read());
            ArrayBufferWriter<byte> output = new();
            Assert.Equal(1, new BatchFilter(filter, 100, _time.WallMs).Copy(batch, filter.Decide(batch), output));
            return !output.WrittenSpan.SequenceEqual(batch.Memory.Span);
        }
    }

    [Fact]
    public void Data_from_after_a_jump_ages_normally_and_older_data_gains_the_jump_after_an_hour()
    {
        long evening = _time.WallMs;
        _time.WallMs += NightMs;
        long morning = _time.WallMs;
        _time.Advance(5_000);

        Assert.Equal(5_000, _clock.Read().AgeOf(evening));
        Assert.Equal(5_000, _clock.Read().AgeOf(morning));
        Assert.Equal(15_000, _clock.Read().AgeOf(morning - 10_000));

        _time.Advance(HourMs);
        Assert.Equal(NightMs + HourMs + 5_000, _clock.Read().AgeOf(evening));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(200)]
    public void Repeated_jumps_age_neither_the_oldest_data_nor_delay_the_newest(int jumps)
    {
        long first = _time.WallMs;
        for (int jump = 1; jump <= jumps; jump++)
        {
            _time.WallMs += NightMs;
            long awake = _time.WallMs;
            _time.Advance(1_000);

            Assert.Equal(1_000, _clock.Read().AgeOf(awake));
            Assert.Equal(jump * 1_000, _clock.Read().AgeOf(first));
        }
    }

    [Fact]
    public void A_wrong_clock_does_not_age_the_records_of_a_correct_client_before_or_after_it_is_set_back()
    {
        _time.WallMs += NightMs;
        _clock.Read();
        _time.Advance(HourMs / 2);
        long correct = _time.WallMs - NightMs;
        Assert.Equal(0, _clock.Read().AgeOf(correct));

        _time.WallMs = correct;

        Assert.Equal(0, _clock.Read().AgeOf(correct));
    }

    private sealed class TwoClocks : TimeProvider
    {
        private long _elapsedMs;

        public long WallMs { get; set; } = 1_700_000_000_000;

        public override long TimestampFrequency => 1_000;

        public override long GetTimestamp() => _elapsedMs;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(WallMs);

        public void Advance(long ms)
        {
            _elapsedMs += ms;
            WallMs += ms;
        }
    }
}
