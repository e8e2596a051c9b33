using Compat.Web.Console.Overview;

namespace Compat.Web.Tests.Console.Overview;

public class RateMeterTests
{
    private readonly RateMeter _meter = new(stepMs: 1000);

    [Fact]
    public void A_rate_needs_two_samples_and_covers_the_last_four_steps()
    {
        long[] totals = [500, 560, 560, 560, 560, 560];
        Assert.Equal([null, 60, 30, 20, 15, 0], totals.Select((total, second) => _meter.Measure("a", total, second * 1000)).ToArray());
    }

    [Theory]
    [InlineData(5, 11_000)]
    [InlineData(200, 5000)]
    [InlineData(200, 500_000)]
    public void The_rate_is_unknown_after_a_reset_a_clock_change_or_a_long_pause(long total, long nowMs)
    {
        _meter.Measure("a", 100, 10_000);
        Assert.Null(_meter.Measure("a", total, nowMs));
        Assert.Equal(7, _meter.Measure("a", total + 7, nowMs + 1000));
    }

    [Fact]
    public void A_counter_beyond_the_limit_has_no_rate_until_others_expire()
    {
        for (int index = 0; index <= RateMeter.MaxCounters; index++)
        {
            _meter.Measure($"{index}", 0, 0);
        }

        string last = $"{RateMeter.MaxCounters}";
        Assert.Null(_meter.Measure(last, 1, 1000));
        _meter.Measure(last, 1, 100_000);
        Assert.Equal(2, _meter.Measure(last, 3, 101_000));
    }
}
