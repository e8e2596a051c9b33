using Compat.Operations.Redrive;
using Compat.Wire;

namespace Compat.Operations.Tests;

public class RedriveProgressTests
{
    [Fact]
    public void A_dead_letter_with_nanoseconds_as_its_timestamp_is_listed()
    {
        var letter = new DeadLetter(1, 9, new TopicPartition("orders", 0), 4, "g", 2, "Rejected.", new StoredRecord(0, 1_700_000_000_000_000_000, null, null, []));

        Assert.Equal("dlq-1 offset 9: orders-0 offset 4, group g, timestamp 1700000000000000000, 2 deliveries: Rejected.", letter.Describe("dlq"));
    }

    [Fact]
    public void Stored_progress_is_read_again_unless_the_topic_was_recreated()
    {
        var record = new StoredRecord(0, 0, null, null, []);
        List<StoredRecord> stored = Progress(Uuid.One).With([new DeadLetter(1, 9000, default, 0, "g", 1, "", record)]);

        RedriveProgress same = Progress(Uuid.One);
        stored.ForEach(same.Apply);
        Assert.Equal((true, false, false), (same.Contains(1, 9000), same.Contains(1, 9001), same.Contains(0, 9000)));

        RedriveProgress recreated = Progress(new Uuid(7, 7));
        stored.ForEach(recreated.Apply);
        Assert.False(recreated.Contains(1, 9000));
        StoredRecord tombstone = Assert.Single(recreated.With([]));
        Assert.Equal(stored[0].Key, tombstone.Key);
        Assert.Null(tombstone.Value);
    }

    private static RedriveProgress Progress(Uuid topicId) => new("dlq", topicId, new Dictionary<int, long>());
}
