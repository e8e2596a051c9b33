namespace Compat.Platform.Tests;

public class BackoffTests
{
    [Theory]
    [InlineData(0, 10)]
    [InlineData(1, 10)]
    [InlineData(2, 20)]
    [InlineData(7, 640)]
    [InlineData(8, 1_000)]
    [InlineData(64, 1_000)]
    [InlineData(int.MaxValue, 1_000)]
    public void The_delay_doubles_up_to_the_limit(int failures, int expectedMs) =>
        Assert.Equal(TimeSpan.FromMilliseconds(expectedMs), Backoff.FromMilliseconds(10, 1_000).After(failures));

    [Fact]
    public void A_limit_below_the_first_delay_wins() => Assert.Equal(TimeSpan.FromMilliseconds(5), Backoff.FromMilliseconds(10, 5).After(1));
}
