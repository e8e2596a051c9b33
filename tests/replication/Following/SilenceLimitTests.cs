using Compat.Replication.Following;

namespace Compat.Replication.Tests.Following;

public sealed class SilenceLimitTests
{
    private readonly SilenceLimit _limit = new(new ReplicaFetchOptions { BrokerId = 1, MaxWaitMs = 500, SocketTimeoutMs = 30_000 });

    [Fact]
    public void A_silent_leader_is_given_more_than_the_time_for_which_it_holds_fetches_and_twice_as_much_each_time()
    {
        List<long> given = [];
        for (int i = 0; i < 6; i++)
        {
            given.Add(_limit.Ms);
            _limit.OnSilence();
        }

        Assert.Equal([3_000, 6_000, 12_000, 24_000, 30_000, 30_000], given);
    }

    [Fact]
    public void A_leader_that_takes_its_time_is_not_asked_again_and_again()
    {
        _limit.OnSilence();
        _limit.OnAnswer(3_500);
        Assert.Equal(7_000, _limit.Ms);
        _limit.OnAnswer(500);
        Assert.Equal(3_000, _limit.Ms);
        _limit.OnAnswer(29_000);
        Assert.Equal(30_000, _limit.Ms);
    }

    [Fact]
    public void No_fetch_may_take_longer_than_the_setting_says()
    {
        Assert.Equal(1_000, new SilenceLimit(new ReplicaFetchOptions { BrokerId = 1, SocketTimeoutMs = 1_000 }).Ms);
        Assert.Equal(12_500, new SilenceLimit(new ReplicaFetchOptions { BrokerId = 1, MaxWaitMs = 10_000 }).Ms);
    }
}
