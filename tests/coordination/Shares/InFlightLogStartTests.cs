using Compat.Coordination.Shares;
using Compat.Coordination.Shares.Delivery;

namespace Compat.Coordination.Tests.Shares;

/// <summary>Retention or DeleteRecords removes records that a share group has not finished.</summary>
public class InFlightLogStartTests
{
    [Fact]
    public void Delivery_continues_at_the_log_start_in_every_span()
    {
        var limits = new DeliveryLimits();

        // Different delivery counts keep the three spans apart.
        DeliveredBatch[] released = [new(0, 4, DeliveryState.Available, 1), new(5, 9, DeliveryState.Available, 2), new(10, 14, DeliveryState.Available, 1)];
        for (long logStart = 0; logStart <= 16; logStart++)
        {
            var records = new InFlightRecords(0, released, limits, 0);
            records.RemoveBefore(logStart);
            Assert.Equal(logStart, records.StartOffset);
            Assert.Equal(logStart, records.FindNext(limits, 0));
        }
    }
}
