using Compat.Client.Producing;
using Compat.Clients.Tests.Drivers;
using Compat.Wire.Records;

namespace Compat.Clients.Tests.LogShapes;

/// <summary>
/// Clients read what restarts, changes of leader, transactions, compaction and DeleteRecords leave of a log.
/// The last three tests are the exceptions of COMPATIBILITY.md: ordinary uses that stop some clients on Apache Kafka too.
/// </summary>
public sealed class LogShapeTests(ShapedLogs logs) : IClassFixture<ShapedLogs>
{
    [Theory]
    [MemberData(nameof(ClientKinds.Reading), MemberType = typeof(ClientKinds))]
    public async Task A_client_gets_exactly_the_remaining_records_at_each_isolation_level(string name)
    {
        ClientKind kind = ClientKinds.Named(name);
        bool[] levels = kind.ReadsTransactions ? [false, true] : [false];

        await Task.WhenAll(levels.Select(isCommitted => AssertReadsAsync(kind, isCommitted)));
    }

    [Fact]
    public async Task No_response_breaks_a_rule()
    {
        var violations = await FindViolationsAsync(logs.Topic);

        Assert.True(violations.Count == 0, string.Join('\n', violations));
    }

    [Fact]
    public async Task A_consumer_in_an_emptied_epoch_is_not_told_of_a_truncation()
    {
        bool hasLostEpoch = false;
        foreach ((int partition, long offset, int epoch) in logs.Positions)
        {
            ServedLog log = await logs.Topic.LogAsync(partition);
            var end = await log.FindEndAsync(epoch);
            var diverging = (await log.FetchAsync(offset, ServedLog.CurrentFetch, isCommitted: false, epoch)).DivergingEpoch;

            string position = $"the position {offset} of epoch {epoch} in partition {partition}";
            Assert.True(end.EndOffset >= offset, $"OffsetForLeaderEpoch returns {end.EndOffset} for {position}");
            Assert.True(diverging.EndOffset < 0, $"Fetch diverges at {diverging.EndOffset} for {position}");
            hasLostEpoch |= partition == ShapedLogs.Whole && end.LeaderEpoch < epoch;
        }

        Assert.True(hasLostEpoch, "The new copy knows every epoch, so no position was in an emptied one.");
    }

    [Fact]
    public async Task The_replaced_last_batches_of_two_idempotent_producers_stay_as_empty_batches()
    {
        ShapedTopic topic = await CreateTopicAsync();
        await using Producer first = topic.CreateProducer(isIdempotent: true);
        await using Producer second = topic.CreateProducer(isIdempotent: true);
        await using Producer plain = topic.CreateProducer();
        await topic.WriteAsync(first, ("key", "first"));
        await topic.WriteAsync(second, ("key", "second"));
        await topic.WriteAsync(plain, ("key", null));

        await AssertBreaksAsync(topic, ShapeRule.NoTwoEmptyBatches, ShapeRule.NotOnlyEmptyBatches);
    }

    [Fact]
    public async Task A_producer_that_fences_an_open_transaction_leaves_an_emptied_marker()
    {
        ShapedTopic topic = await CreateTopicAsync();
        await using Producer fenced = topic.CreateProducer(transactionalId: topic.Name);
        await using Producer successor = topic.CreateProducer(transactionalId: topic.Name);
        await using Producer plain = topic.CreateProducer();
        await topic.WriteDoomedAsync(fenced, "key");
        await topic.EndAsync(successor.InitializeAsync(TestContext.Current.CancellationToken));

        // The tombstone causes the further compactions that a marker needs before it expires.
        await topic.WriteAsync(plain, ("kept", "value"), ("deleted", null));

        await AssertBreaksAsync(topic, ShapeRule.NoEmptiedMarker);
    }

    [Fact]
    public async Task A_compressed_batch_without_its_last_record_can_end_a_response()
    {
        ShapedTopic topic = await CreateTopicAsync();
        await using Producer producer = topic.CreateProducer(codec: CompressionType.Gzip);
        await topic.WriteAsync(producer, ("kept", "value"), ("deleted", null));

        await AssertBreaksAsync(topic, ShapeRule.NoShortenedCompressedEnd);
    }

    private static async Task AssertBreaksAsync(ShapedTopic topic, params ShapeRule[] rules)
    {
        await topic.CompactAsync(markers: 0);
        var violations = await FindViolationsAsync(topic);
        Assert.Equal(rules, violations.Select(violation => violation.Rule).Distinct().Order());
    }

    private static async Task<List<(ShapeRule Rule, string Response)>> FindViolationsAsync(ShapedTopic topic)
    {
        List<(ShapeRule, string)> violations = [];
        foreach (int partition in ShapedTopic.Partitions)
        {
            violations.AddRange(await ShapeCheck.FindViolationsAsync(await topic.LogAsync(partition)));
        }

        return violations;
    }

    // The key of a marker begins with its version, 0. The keys of the records are text.
    private static bool IsMarker(ConsumedRecord record) => record.Key is [0, ..];

    private async Task<ShapedTopic> CreateTopicAsync()
    {
        ShapedTopic topic = new(logs.Cluster, Names.Unique("exception"));
        await topic.CreateAsync();
        return topic;
    }

    private async Task AssertReadsAsync(ClientKind kind, bool isCommitted)
    {
        string isolation = isCommitted ? "read_committed" : "read_uncommitted";
        await using ClientProcess client = await ClientProcess.StartAsync(kind, logs.Cluster.Nodes.DirectBootstrap);
        await client.AssignAsync(logs.Topic.Name, ShapedTopic.Partitions, isolation: isolation);
        await Wait.UntilAsync(
            () => client.Troubles.Count > 0 || client.Records.Count(record => record.Text == "last") >= ShapedTopic.Partitions.Length,
            () => $"the last records arrive at {isolation}; {client.Evidence}");

        Assert.Empty(client.Troubles);
        IEnumerable<ConsumedRecord> records = client.Records.Where(record => kind.ReadsTransactions || !IsMarker(record)).OrderBy(record => record.Partition);
        Assert.Equal(logs.Topic.Expected(isCommitted), records.Select(record => (record.Partition, record.Offset, record.Text)));
    }
}
