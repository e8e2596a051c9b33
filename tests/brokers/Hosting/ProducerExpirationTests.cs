using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Hosting;

public class ProducerExpirationTests
{
    private static readonly TimeSpan LongerThanTheDefault = TimeSpan.FromDays(3);

    /// <summary>Forgotten by a start, it could write its last records again.</summary>
    [Fact]
    public async Task A_start_forgets_no_producer_before_the_time_that_the_cluster_has_set()
    {
        MemoryBroker before = await MemoryBroker.StartAsync();
        using (TestClient client = await before.ConnectAsync())
        {
            var alter = new IncrementalAlterConfigsRequest
            {
                Resources = [new() { ResourceType = 4, ResourceName = "", Configs = [new() { Name = "producer.id.expiration.ms", Value = $"{2 * LongerThanTheDefault.TotalMilliseconds}" }] }],
            };
            Assert.Equal(ErrorCode.None, (await client.AskAsync<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(alter, 1)).Responses[0].ErrorCode);
        }

        using (var builder = new RecordBatchBuilder { ProducerId = 7, ProducerEpoch = 0, BaseSequence = 0 })
        {
            builder.Append(before.Time.GetUtcNow().ToUnixTimeMilliseconds(), null, "a"u8.ToArray());
            Assert.Equal(ErrorCode.None, Orders(before).AppendAsLeader(builder.Build(), 1, AppendOrigin.Client).ErrorCode);
        }

        await before.DisposeAsync();
        before.Time.Advance(LongerThanTheDefault);
        await using MemoryBroker after = await before.RestartAsync();

        Assert.Equal(7, Assert.Single(Orders(after).Log.ActiveProducers()).ProducerId);
    }

    private static Partition Orders(MemoryBroker broker) =>
        broker.Parts.Partitions.TryGet(MemoryBroker.Topic, 0, out Partition? partition) ? partition : throw new InvalidOperationException();
}
