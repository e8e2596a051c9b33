using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Groups;

/// <summary>The sizes of segments and batches in __consumer_offsets.</summary>
public class OffsetsLogSizeTests
{
    private const int Mebibyte = 1 << 20;
    private const string OnePartition = "offsets.topic.num.partitions=1";

    // So many commits of such a group take more than 2 MiB.
    private const int Commits = 80;
    private static readonly string Group = new('g', 30_000);

    [Theory]
    [InlineData("offsets.topic.segment.bytes=104857600", 3)]
    [InlineData("offsets.topic.segment.bytes=4194304", 1)]
    [InlineData("log.cleaner.enable=false", 1)]
    public async Task Segments_roll_early_unless_the_user_has_set_a_size_or_nothing_compacts_them(string setting, int segments)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(OnePartition, "log.cleaner.min.cleanable.ratio=1", setting);

        await CommitAsync(broker, Enumerable.Repeat(Group, Commits));

        Assert.Equal(segments, broker.Storage.List(LogOf(broker).DirectoryPath).Count(file => Path.GetExtension(file.Name) == ".log"));
    }

    [Fact]
    public async Task A_large_active_segment_is_compacted_after_a_start_without_another_commit()
    {
        MemoryBroker earlier = await MemoryBroker.StartAsync(OnePartition, "log.cleaner.enable=false");
        await CommitAsync(earlier, Enumerable.Repeat(Group, Commits));
        await earlier.DisposeAsync();

        await using MemoryBroker broker = await earlier.RestartAsync(OnePartition, "log.cleaner.backoff.ms=1");

        await Eventually.True(() => LogOf(broker).Size < Mebibyte, broker.Time, TimeSpan.FromMilliseconds(1));
        Assert.Equal(Commits - 1, LogOf(broker).ReadBatches(0).Select(batch => batch.BaseOffset).Single());
    }

    [Theory]
    [InlineData("message.max.bytes=104857600")]
    [InlineData("message.max.bytes=1000")]
    [InlineData("max.decompressed.message.bytes=1000", "offsets.topic.compression.codec=3")]
    public async Task The_tombstones_of_a_deleted_topic_are_written_whatever_the_limits_are(params string[] limits)
    {
        MemoryBroker earlier = await MemoryBroker.StartAsync(OnePartition, "log.cleaner.enable=false", $"offsets.topic.segment.bytes={Mebibyte}");
        await CommitAsync(earlier, Enumerable.Range(0, Commits).Select(number => $"{Group}{number}"));
        await earlier.DisposeAsync();
        await using MemoryBroker broker = await earlier.RestartAsync([OnePartition, "log.cleaner.enable=false", .. limits]);

        await broker.DeleteTopicAsync(MemoryBroker.Topic);

        await Eventually.True(() => LogOf(broker).LogEndOffset >= 2 * Commits);
        Assert.InRange(LogOf(broker).ReadBatches(Commits).Max(batch => batch.SizeInBytes), 1, Mebibyte);
    }

    private static PartitionLog LogOf(MemoryBroker broker) => broker.Parts.Logs.Logs.Single(log => log.TopicPartition.Topic == TopicName.ConsumerOffsets);

    private static async Task CommitAsync(MemoryBroker broker, IEnumerable<string> groups)
    {
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync(Group);
        foreach (string group in groups)
        {
            OffsetCommitResponse.OffsetCommitResponseTopic committed = await client.CommitAsync(8, group, MemoryBroker.Topic, Uuid.Zero, 0, 0);
            Assert.Equal(ErrorCode.None, committed.Partitions[0].ErrorCode);
        }
    }
}
