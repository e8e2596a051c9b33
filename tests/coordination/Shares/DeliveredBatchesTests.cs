using Compat.Coordination.Shares;

namespace Compat.Coordination.Tests.Shares;

public class DeliveredBatchesTests
{
    [Fact]
    public void A_change_costs_no_more_batches_than_there_are_states()
    {
        var batches = new DeliveredBatches();
        for (int offset = 0; offset < 1_000; offset++)
        {
            batches.Merge(new(offset, offset, DeliveryState.Acknowledged, 1));
        }

        Assert.Equal([new(0, 999, DeliveryState.Acknowledged, 1)], batches);
        batches.Merge(new(500, 500, DeliveryState.Available, 2));
        Assert.Equal(3, batches.Count);
        batches.RemoveBefore(500);
        Assert.Equal([new(500, 500, DeliveryState.Available, 2), new(501, 999, DeliveryState.Acknowledged, 1)], batches);
    }

    [Fact]
    public void A_reversed_range_in_stored_state_changes_no_record()
    {
        var batches = new DeliveredBatches();
        batches.Merge(new(0, 9, DeliveryState.Available, 1));
        batches.Merge(new(6, 3, DeliveryState.Acknowledged, 1));
        Assert.Equal([new(0, 9, DeliveryState.Available, 1)], batches);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Whatever_the_order_of_changes_the_newest_state_of_a_record_counts(int seed)
    {
        const int Offsets = 60;
        var random = new Random(seed);
        for (int round = 0; round < 200; round++)
        {
            var batches = new DeliveredBatches();
            var expected = new (DeliveryState State, short Count)?[Offsets];
            long start = 0;
            for (int i = 0; i < 30; i++)
            {
                int first = random.Next(Offsets);
                int last = Math.Min(Offsets - 1, first + random.Next(10));
                var state = (DeliveryState)(random.Next(3) * 2);
                short count = (short)random.Next(1, 5);
                batches.Merge(new(first, last, state, count));
                for (int offset = first; offset <= last; offset++)
                {
                    if (expected[offset] is not { } known || count > known.Count || (count == known.Count && state > known.State))
                    {
                        expected[offset] = (state, count);
                    }
                }

                if (random.Next(10) == 0)
                {
                    start = random.Next(Offsets);
                }

                batches.RemoveBefore(start);
                Array.Clear(expected, 0, (int)start);
            }

            Assert.Equal(
                Enumerable.Range(0, Offsets).Where(offset => expected[offset] is not null).Select(offset => ((long)offset, expected[offset]!.Value)),
                batches.SelectMany(batch => Enumerable.Range((int)batch.FirstOffset, (int)(batch.LastOffset - batch.FirstOffset + 1)).Select(offset => ((long)offset, (batch.State, batch.DeliveryCount)))));
            Assert.All(batches.Zip(batches.Skip(1)), pair => Assert.False(pair.First.LastOffset + 1 == pair.Second.FirstOffset
                && pair.First.State == pair.Second.State && pair.First.DeliveryCount == pair.Second.DeliveryCount));
        }
    }
}
