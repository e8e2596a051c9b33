using Microsoft.Extensions.Time.Testing;

namespace Compat.Platform.Tests;

public sealed class RepeatedFailureTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_failure_is_logged_only_if_it_outlasts_the_grace_period()
    {
        var grace = TimeSpan.FromSeconds(3);
        var failure = new RepeatedFailure(_time);
        Assert.False(failure.ShouldLog("refused", grace));
        _time.Advance(grace);
        Assert.False(failure.End());

        Assert.False(failure.ShouldLog("refused", grace));
        _time.Advance(grace);
        Assert.True(failure.ShouldLog("refused", grace));
        Assert.True(failure.End());
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(1000, RepeatedFailure.MaxReasons)]
    public void Alternating_reasons_are_logged_once_in_ten_minutes_up_to_a_limit(int reasons, int lines)
    {
        var failure = new RepeatedFailure(_time);

        Assert.Equal(lines, Enumerable.Range(0, 1000).Count(attempt => failure.ShouldLog($"{attempt % reasons}")));

        _time.Advance(TimeSpan.FromMinutes(10));
        Assert.True(failure.ShouldLog("0"));
    }
}
