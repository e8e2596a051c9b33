using Compat.Brokers.Sharing;
using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Sharing;

/// <summary>Dead letters of records that are unlike most.</summary>
public class DeadLetterTests
{
    private const string Letters = "dlq";

    [Fact]
    public async Task A_record_that_fits_only_when_compressed_is_compressed_again()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        string value = new('x', 1_500_000);
        await RejectAsync(broker, client, value, CompressionType.Gzip);
        Assert.Equal([(0L, value)], DataFixture.Values(await ReadAsync(client)));
    }

    [Fact]
    public async Task A_record_that_is_too_large_leaves_a_letter_without_it_and_holds_nobody_up()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();

        // With the headers of a dead letter it is larger than a topic takes.
        ShareMember member = await RejectAsync(broker, client, new string('x', 1_048_500), CompressionType.None);
        RecordBatch letter = new(await ReadAsync(client));
        Assert.Equal(1, letter.RecordCount);
        foreach (Wire.Records.Record record in letter.Records())
        {
            Assert.True(record.IsValueNull);
            Assert.Equal(6, record.Headers.Count);
        }

        Assert.Single(broker.Loggers.Lines, line => line.Text.Contains("which is too large for dlq", StringComparison.Ordinal));
        await Eventually.True(async () => (await member.DescribeOffsetsAsync(1)).Topics[0].Partitions[0].StartOffset == 1);
    }

    [Fact]
    public async Task A_dead_letter_is_kept_for_its_retention_however_old_its_record_is()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await RejectAsync(broker, client, "1", CompressionType.None);

        // The record is from 1970 and goes at once.
        Partition source = Find(broker, MemoryBroker.Topic);
        Partition letters = Find(broker, Letters);
        await Eventually.True(() => source.Log.LogStartOffset == 1, broker.Time, TimeSpan.FromMinutes(1));
        Assert.Equal(0, letters.Log.LogStartOffset);
        broker.Time.Advance(TimeSpan.FromDays(7));
        await Eventually.True(() => letters.Log.LogStartOffset == 1, broker.Time, TimeSpan.FromMinutes(1));
    }

    [Theory]
    [InlineData("dlq.", 0)]
    [InlineData("dead", 1)]
    [InlineData("", 1)]
    public async Task An_existing_topic_gets_dead_letters_only_if_it_has_the_prefix(string prefix, int written)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync($"errors.deadletterqueue.topic.name.prefix={prefix}");
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.KeepDeadLettersAsync("dead-orders");
        await member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
        await ShareGroupTests.ProduceAsync(client, "a");
        await member.JoinAsync();
        await member.ReadSomeAsync();
        Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 0, 3));
        DeadLetterQueue letters = broker.Parts.Sharing.DeadLetters;
        await Eventually.True(() => letters.Written + letters.Failures > 0);
        Assert.Equal(written, Find(broker, "dead-orders").Log.LogEndOffset);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_rejected_record_waits_until_its_dead_letter_topic_exists(bool isAutomatic)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("log.retention.ms=-1", $"errors.deadletterqueue.auto.create.topics.enable={isAutomatic}");
        using TestClient client = await broker.ConnectAsync();
        ShareMember member = await FailDeadLetterAsync(broker, client);
        if (!isAutomatic)
        {
            await member.KeepDeadLettersAsync(Letters);
        }

        await Eventually.True(() => broker.Parts.Sharing.DeadLetters.Written == 1, broker.Time, TimeSpan.FromMilliseconds(20));
        Assert.Equal([(0L, "a")], DataFixture.Values(await ReadAsync(client)));
    }

    [Fact]
    public async Task A_topic_that_does_not_allow_dead_letters_gets_none_and_disabling_them_finishes_the_record()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("log.retention.ms=-1");
        using TestClient client = await broker.ConnectAsync();
        await broker.CreateTopicAsync(Letters, 1);
        ShareMember member = await FailDeadLetterAsync(broker, client);

        await member.ConfigureAsync(("errors.deadletterqueue.topic.name", ""));

        await Eventually.True(() => broker.Parts.Sharing.Partitions.All[0].InFlightCount == 0, broker.Time, TimeSpan.FromMilliseconds(20));
        Assert.Equal(0, Find(broker, Letters).Log.LogEndOffset);
    }

    [Fact]
    public async Task A_rejected_record_is_not_finished_while_its_dead_letter_is_refused()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var topic = new CreateTopicsRequest.CreatableTopic
        {
            Name = Letters,
            NumPartitions = 1,
            ReplicationFactor = 1,
            Configs = [new() { Name = "errors.deadletterqueue.group.enable", Value = "true" }, new() { Name = "max.message.bytes", Value = "100" }],
        };
        Assert.Equal(ErrorCode.None, (await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(new() { Topics = [topic] }, 7)).Topics[0].ErrorCode);

        ShareMember member = await FailDeadLetterAsync(broker, client);

        Assert.Equal(0, (await member.DescribeOffsetsAsync(1)).Topics[0].Partitions[0].StartOffset);
    }

    /// <summary>Rejects a record, and expects that the first attempt to write its dead letter fails.</summary>
    private static async Task<ShareMember> FailDeadLetterAsync(MemoryBroker broker, TestClient client)
    {
        var member = new ShareMember(broker, client, "m");
        await member.ConfigureAsync(
            ("share.auto.offset.reset", "earliest"), ("errors.deadletterqueue.topic.name", Letters), ("errors.deadletterqueue.keep.record.enable", "true"));
        await ShareGroupTests.ProduceAsync(client, "a");
        await member.JoinAsync();
        await member.ReadSomeAsync();
        Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 0, 3));
        DeadLetterQueue letters = broker.Parts.Sharing.DeadLetters;
        await Eventually.True(() => letters.Written + letters.Failures > 0);
        Assert.Equal(0, letters.Written);
        return member;
    }

    private static Partition Find(MemoryBroker broker, string topic)
    {
        Assert.Equal(ErrorCode.None, broker.Parts.Requests.Lookup.Find(topic, 0, out Partition? partition));
        return partition!;
    }

    private static async Task<ShareMember> RejectAsync(MemoryBroker broker, TestClient client, string value, CompressionType compression)
    {
        var member = new ShareMember(broker, client, "m");
        await member.KeepDeadLettersAsync(Letters);
        await member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
        using var builder = new RecordBatchBuilder { Compression = Compression.Of(compression) };
        builder.Append(0, null, System.Text.Encoding.UTF8.GetBytes(value));
        ProduceResponse produced = await client.AskAsync<ProduceRequest, ProduceResponse>(
            new() { Acks = -1, TimeoutMs = 1_000, TopicData = [new() { Name = MemoryBroker.Topic, PartitionData = [new() { Index = 0, Records = builder.Build() }] }] }, 9);
        Assert.Equal(ErrorCode.None, produced.Responses[0].PartitionResponses[0].ErrorCode);
        await member.JoinAsync();
        await Eventually.True(async () => (await member.ReadAsync()).Count == 1);
        Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 0, 3));
        DeadLetterQueue letters = broker.Parts.Sharing.DeadLetters;
        await Eventually.True(() => letters.Written + letters.Failures > 0);
        Assert.Equal((1, 0), (letters.Written, letters.Failures));
        return member;
    }

    private static async Task<ReadOnlyMemory<byte>> ReadAsync(TestClient client)
    {
        FetchResponse response = await client.AskAsync<FetchRequest, FetchResponse>(
            new() { MaxBytes = 1 << 24, Topics = [new() { Topic = Letters, Partitions = [new() { PartitionMaxBytes = 1 << 24 }] }] }, 4);
        return response.Responses[0].Partitions[0].Records.Memory;
    }
}
