using Compat.Testing.Traffic;

namespace Compat.Testing.Tests;

public class ProducedBatchTests
{
    [Fact]
    public void Observers_see_the_keys_of_an_old_producer()
    {
        // Two messages of magic 0 from kafka-python. Only the second has a key.
        byte[] messages = Convert.FromBase64String("AAAAAAAAAAUAAAAPUd86MgAA/////wAAAAFhAAAAAAAAAAcAAAAPkIIE9gAAAAAAAWv/////");

        Assert.Equal([[], "k"u8.ToArray()], ProducedBatch.Of(new("orders", 0), messages).Keys(limit: 5));
    }
}
