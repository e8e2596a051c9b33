using Compat.Brokers.Quotas;

namespace Compat.Brokers.Tests.Quotas;

/// <summary>What clients that wait as long as they are told to get out of a quota.</summary>
public class ClientRateTests
{
    private const double PerSecond = 1_000;

    private readonly ClientRate _rate = new(11, TimeSpan.FromSeconds(1));

    [Theory]
    [InlineData(1, 100)]
    [InlineData(1, 1_000)]
    [InlineData(4, 1_000)]
    [InlineData(30, 1_000)]
    [InlineData(10, 5_000)]
    public void Clients_get_the_rate_that_is_set(int connections, double requestBytes)
    {
        var next = new PriorityQueue<int, TimeSpan>(Enumerable.Range(0, connections).Select(connection => (connection, TimeSpan.Zero)));
        double[] ofSpans = new double[20];
        while (next.TryDequeue(out int connection, out TimeSpan now) && now < TimeSpan.FromSeconds(10 * ofSpans.Length))
        {
            ofSpans[(int)(now.TotalSeconds / 10)] += requestBytes;

            // A millisecond for the request itself.
            next.Enqueue(connection, now + Count(now, requestBytes) + TimeSpan.FromMilliseconds(1));
        }

        // What may be used at once is gone by then.
        Assert.All(ofSpans[4..], bytes => Assert.InRange(bytes, 9 * PerSecond, 11 * PerSecond));
    }

    [Fact]
    public void A_lowered_quota_does_not_extend_the_throttle_time_for_earlier_traffic()
    {
        Assert.Equal(TimeSpan.FromSeconds(2), Count(TimeSpan.Zero, 12 * PerSecond));
        Assert.Equal(TimeSpan.FromSeconds(2), _rate.Count(TimeSpan.Zero, 0, PerSecond / 100, ClientRate.LongestWait));
        Assert.Equal(TimeSpan.Zero, Count(TimeSpan.Zero, 0));
    }

    [Fact]
    public void One_far_too_large_request_is_not_held_against_others_for_long()
    {
        Assert.Equal(ClientRate.LongestWait, Count(TimeSpan.Zero, 1_000_000 * PerSecond));
        Assert.Equal(TimeSpan.Zero, Count(TimeSpan.FromMinutes(5), 0));
    }

    private TimeSpan Count(TimeSpan now, double bytes) => _rate.Count(now, bytes, PerSecond, ClientRate.LongestWait);
}
