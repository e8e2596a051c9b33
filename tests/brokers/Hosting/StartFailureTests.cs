using Compat.Brokers.Hosting;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;

namespace Compat.Brokers.Tests.Hosting;

public class StartFailureTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_start_that_cannot_open_the_logs_ends_with_the_reason_and_not_with_waiting()
    {
        FaultyStorage storage = new(new MemoryStorage(TimeProvider.System))
        {
            Fault = (operation, path) => operation == StorageOperation.List && path == "/data" ? new IOException("the device fails here") : null,
        };
        await using Broker broker = new(BrokerFixture.Options(storage, new LevelLoggers()));

        BrokerStartException exception = await Assert.ThrowsAsync<BrokerStartException>(() => broker.StartAsync(TestContext.Current.CancellationToken)).WaitAsync(Patience, TestContext.Current.CancellationToken);

        Assert.Contains("the device fails here", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_with_a_new_log_disk_belongs_to_the_cluster_of_its_metadata()
    {
        MemoryStorage storage = new(TimeProvider.System);
        Assert.Equal(await StartAsync("/old"), await StartAsync("/new"));

        async Task<string> StartAsync(string directory)
        {
            BrokerOptions options = BrokerFixture.Options(storage, new LevelLoggers(), $"log.dirs={directory}", "metadata.log.dir=/metadata");
            await using Broker broker = new(options);
            await broker.StartAsync(TestContext.Current.CancellationToken);
            return broker.ClusterId;
        }
    }
}
