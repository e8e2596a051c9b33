using System.Globalization;
using System.Net;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Transport;

public class WarningLimiterTests
{
    [Fact]
    public void A_mistake_of_an_address_is_a_warning_once_an_hour()
    {
        FakeTimeProvider time = new();
        WarningLimiter limiter = new(time);

        Assert.Equal(LogLevel.Warning, limiter.LevelOf(IPAddress.Loopback, "a"));
        Assert.Equal(LogLevel.Debug, limiter.LevelOf(IPAddress.Loopback, "a"));
        Assert.Equal(LogLevel.Warning, limiter.LevelOf(IPAddress.Loopback, "b"));
        Assert.Equal(LogLevel.Warning, limiter.LevelOf(IPAddress.IPv6Loopback, "a"));

        time.Advance(TimeSpan.FromHours(1));
        Assert.Equal(LogLevel.Warning, limiter.LevelOf(IPAddress.Loopback, "a"));
    }

    [Fact]
    public void Any_number_of_clients_make_a_limited_number_of_warnings()
    {
        WarningLimiter limiter = new(new FakeTimeProvider());
        int warnings = Enumerable.Range(0, 10_000).Count(i => limiter.LevelOf(new IPAddress(i), "a") == LogLevel.Warning);
        Assert.Equal(WarningLimiter.WarningsOfAll, warnings);
    }

    [Fact]
    public void A_client_uses_up_only_its_own_warnings_and_only_for_a_minute()
    {
        FakeTimeProvider time = new();
        WarningLimiter limiter = new(time);
        int warnings = Enumerable.Range(0, 10_000).Count(i => limiter.LevelOf(IPAddress.Loopback, i.ToString(CultureInfo.InvariantCulture)) == LogLevel.Warning);
        Assert.Equal(WarningLimiter.WarningsPerClient, warnings);

        Assert.Equal(LogLevel.Warning, limiter.LevelOf(IPAddress.IPv6Loopback, "a"));
        Assert.Equal(LogLevel.Warning, limiter.LevelOf(IPAddress.Loopback, "a", new Principal("User", "alice")));
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(LogLevel.Warning, limiter.LevelOf(IPAddress.Loopback, "a"));
    }
}
