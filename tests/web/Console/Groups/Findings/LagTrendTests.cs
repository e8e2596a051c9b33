using Compat.Web.Console.Groups;

namespace Compat.Web.Tests.Console.Groups;

public sealed class LagTrendTests
{
    [Theory]
    [InlineData(9, 1, 20)]
    [InlineData(9, 5, 30)]
    [InlineData(22, 5, 80)]
    public void A_slow_group_is_named_until_the_load_ends(int speed, int commitSeconds, int within)
    {
        List<int> named = Simulate(second => second <= 200 ? 25 : 0, speed, commitSeconds);

        Assert.InRange(named[0], 16, within);
        Assert.InRange(named[^1], 200, 220);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(30)]
    [InlineData(120)]
    public void Rare_commits_are_no_problem_even_if_the_load_rises(int commitSeconds) =>
        Assert.Empty(Simulate(second => second, speed: 10_000, commitSeconds));

    [Fact]
    public void A_group_that_works_off_a_burst_is_no_problem() =>
        Assert.Empty(Simulate(second => second == 33 ? 5000 : 5, speed: 9, commitSeconds: 5));

    /// <summary>The seconds at which a page that polls every 2 s names the group.</summary>
    private static List<int> Simulate(Func<int, int> arrivals, int speed, int commitSeconds)
    {
        var trend = new LagTrend(new LagReading(0, 1, 0, 0, 0));
        List<int> named = [];
        long end = 0, processed = 0, committed = 0;
        for (int second = 1; second < 600; second++)
        {
            end += arrivals(second);
            processed = Math.Min(end, processed + speed);
            committed = second % commitSeconds == 0 ? processed : committed;
            if (second % 2 == 0)
            {
                trend = trend.After(new LagReading(second * 1000, 1, committed, end - committed, commitSeconds * 1000));
            }

            if (trend.IsFallingBehind)
            {
                named.Add(second);
            }
        }

        return named;
    }
}
