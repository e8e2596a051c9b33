using Compat.Brokers.Sharing;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Sharing;

/// <summary>The broker's bookkeeping for share fetches: traffic counters and the partitions of a session.</summary>
public class ShareAccountingTests
{
    [Fact]
    public async Task Bytes_out_counts_only_the_batches_that_a_member_acquires()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
        for (int batch = 0; batch < 5; batch++)
        {
            await ShareGroupTests.ProduceAsync(client, "a");
        }

        await member.JoinAsync();
        int sent = 0;
        await Eventually.True(async () =>
        {
            ShareFetchResponse response = await member.FetchAsync(2, maxRecords: 1);
            sent = response.Responses.Sum(topic => topic.Partitions.Sum(partition => partition.Records.Size));
            return sent > 0;
        });

        Assert.True(broker.Parts.Partitions.TryGet(MemoryBroker.Topic, 0, out Partition? partition));
        Assert.Equal((5L * sent, sent), (partition.Counters.BytesIn, partition.Counters.BytesOut));
    }

    [Theory]
    [InlineData(ShareSession.MaxPartitions, ErrorCode.None)]
    [InlineData(ShareSession.MaxPartitions + 1, ErrorCode.ShareSessionNotFound)]
    public async Task A_session_ends_when_it_exceeds_its_limit(int partitions, ErrorCode next)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        int epoch = 0;
        async Task<ErrorCode> AddAsync(int[] indexes) => (await client.AskAsync<ShareFetchRequest, ShareFetchResponse>(
            new()
            {
                GroupId = "g",
                MemberId = "m",
                ShareSessionEpoch = epoch++,
                Topics = [new() { TopicId = new Uuid(7, 7), Partitions = [.. indexes.Select(index => new ShareFetchRequest.FetchPartition { PartitionIndex = index })] }],
            },
            2)).ErrorCode;

        foreach (int[] indexes in Enumerable.Range(0, partitions).Chunk(10_000))
        {
            Assert.Equal(ErrorCode.None, await AddAsync(indexes));
        }

        Assert.Equal(next, await AddAsync([]));
    }

    [Fact]
    public void A_session_forgets_a_million_partitions_in_one_pass()
    {
        ShareTarget[] all = [.. Enumerable.Range(0, 1_000_000).Select(index => new ShareTarget(Uuid.One, index))];
        var session = new ShareSession("g", "m", grant: null);

        List<ShareTarget> added = session.Update(all, all[1..^1]);

        Assert.Equal([all[0], all[^1]], added);
        Assert.Equal(added, session.Targets());
    }
}
