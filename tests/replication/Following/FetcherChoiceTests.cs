using Compat.Replication.Following;
using Compat.Wire;

namespace Compat.Replication.Tests.Following;

public class FetcherChoiceTests
{
    [Fact]
    public void Every_process_spreads_the_partitions_of_one_leader_in_the_same_way()
    {
        const int Brokers = 3;
        const int Fetchers = 3;

        IEnumerable<int> chosen = Enumerable.Range(0, 7).Select(index => FollowerFetchers.FetcherIndex(new Uuid(5, 1), index * Brokers, Fetchers));

        Assert.Equal([1, 1, 0, 0, 0, 2, 2], chosen);
    }
}
