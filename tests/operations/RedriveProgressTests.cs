using System.Text;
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
        List<StoredRecord> stored = Progress(Uuid.One).With([Letter()]).ConvertAll(each => each with { IsFromLocalTransaction = true });

        RedriveProgress same = Progress(Uuid.One);
        stored.ForEach(same.Apply);
        Assert.Equal((true, false, false), (same.Contains(Letter()), same.Contains(Letter(1, 9001)), same.Contains(Letter(0, 9000))));

        RedriveProgress recreated = Progress(new Uuid(7, 7));
        stored.ForEach(recreated.Apply);
        Assert.False(recreated.Contains(Letter()));
        StoredRecord tombstone = Assert.Single(recreated.With([]));
        Assert.Equal(stored[0].Key, tombstone.Key);
        Assert.Null(tombstone.Value);
    }

    [Fact]
    public void Loaded_progress_covers_only_the_same_dead_letters_and_outlasts_later_runs()
    {
        RedriveProgress loaded = Progress(new Uuid(7, 7));
        Progress(Uuid.One).With([Letter()]).ForEach(loaded.Apply);
        loaded.With([Letter(offset: 9001)]).ForEach(loaded.Apply);

        Assert.True(loaded.Contains(Letter()));
        Assert.True(loaded.Contains(Letter(offset: 9001)));
        Assert.False(loaded.Contains(Letter(timestamp: 99)));
        Assert.False(loaded.Contains(Letter() with { SourceOffset = 5 }));
    }

    [Fact]
    public void Loaded_progress_without_checksums_covers_the_dead_letters_before_it()
    {
        byte[] value = new byte[1025];
        value[1] = 0b100;
        RedriveProgress loaded = Progress(new Uuid(7, 7));
        loaded.Apply(new StoredRecord(0, 200, Encoding.UTF8.GetBytes($"dlq/{Uuid.One}/1/0"), value, []));

        Assert.True(loaded.Contains(Letter(offset: 2)));
        Assert.False(loaded.Contains(Letter(offset: 1)));
        Assert.False(loaded.Contains(Letter(offset: 2, timestamp: 201)));
    }

    private static DeadLetter Letter(int partition = 1, long offset = 9000, long timestamp = 100) =>
        new(partition, offset, default, 0, "g", 1, "", new StoredRecord(offset, timestamp, null, null, []));

    private static RedriveProgress Progress(Uuid topicId) => new("dlq", topicId, new Dictionary<int, long>());
}
