using System.Collections.Concurrent;
using Compat.Brokers.Configuration.Description;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Data;

/// <summary>What a broker flushes without a setting, and what it says about that.</summary>
public class DefaultFlushTests
{
    private const string Topic = "orders";

    private readonly ConcurrentQueue<string> _flushed = [];
    private readonly FaultyStorage _storage = new(new MemoryStorage(TimeProvider.System));

    public DefaultFlushTests() => _storage.Before = (operation, path) =>
    {
        if (operation is StorageOperation.Flush or StorageOperation.FlushDirectory)
        {
            _flushed.Enqueue(path);
        }
    };

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public async Task A_record_is_flushed_before_its_acknowledgement(short acks)
    {
        await using BrokerFixture fixture = await BrokerFixture.StartAsync(BrokerFixture.Options(_storage, new LevelLoggers()));

        await CreateAndProduceAsync(fixture, acks);

        Assert.Contains(_flushed, IsSegment);
    }

    [Fact]
    public void The_flush_is_described_as_a_default()
    {
        ConfigEntry entry = new ConfigDescriber(TestConfig.Load()).Topic(new Dictionary<string, string>()).Single(entry => entry.Name == "flush.messages");

        Assert.Equal(("1", ConfigSource.Default), (entry.Value, entry.Source));
    }

    [Fact]
    public async Task An_ephemeral_broker_flushes_nothing_from_its_start_to_its_stop()
    {
        await using (BrokerFixture fixture = await StartEphemeralAsync())
        {
            await CreateAndProduceAsync(fixture, acks: -1);
            await fixture.Broker.Parts.TopicCreator.CreateAsync(["_schemas"]);
        }

        Assert.Empty(_flushed);
    }

    [Fact]
    public async Task An_ephemeral_broker_flushes_for_a_topic_that_asks()
    {
        await using BrokerFixture fixture = await StartEphemeralAsync();

        await CreateAndProduceAsync(fixture, acks: -1, new CreateTopicsRequest.CreatableTopicConfig { Name = "flush.messages", Value = "1" });

        Assert.Contains(_flushed, IsSegment);
    }

    [Fact]
    public async Task A_file_system_that_cannot_flush_gets_no_promise()
    {
        _storage.IsFlushUnsupported = true;

        await using BrokerFixture fixture = await BrokerFixture.StartAsync(BrokerFixture.Options(_storage, new LevelLoggers()));

        Assert.EndsWith("but no power failure, because the file system cannot flush", fixture.Broker.Durability.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_volatile_directory_gets_no_promise()
    {
        await using BrokerFixture fixture = await BrokerFixture.StartAsync(BrokerFixture.Options(new DisposableStorage(_storage), new LevelLoggers()));

        Assert.EndsWith("data is in memory or on a volatile overlay", fixture.Broker.Durability.Sentence, StringComparison.Ordinal);
    }

    private static bool IsSegment(string path) => path.Contains($"{Topic}-0", StringComparison.Ordinal) && path.EndsWith(".log", StringComparison.Ordinal);

    private static async Task CreateAndProduceAsync(BrokerFixture fixture, short acks, params List<CreateTopicsRequest.CreatableTopicConfig> settings)
    {
        using var client = new SocketClient(await fixture.ConnectAsync());
        await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(
            new() { TimeoutMs = 30_000, Topics = [new() { Name = Topic, NumPartitions = 1, ReplicationFactor = 1, Configs = settings }] }, 7);
        using var builder = new RecordBatchBuilder();
        ProduceResponse response = await client.AskAsync<ProduceRequest, ProduceResponse>(
            new() { Acks = acks, TimeoutMs = 30_000, TopicData = [new() { Name = Topic, PartitionData = [new() { Records = DataFixture.BatchOf(builder, "a") }] }] }, 12);
        Assert.Equal(ErrorCode.None, response.Responses[0].PartitionResponses[0].ErrorCode);
    }

    private Task<BrokerFixture> StartEphemeralAsync()
    {
        BrokerOptions options = BrokerFixture.Options(_storage, new LevelLoggers(), $"{BrokerDefaults.FlushSetting}={BrokerDefaults.FlushNever}");
        return BrokerFixture.StartAsync(options with { IsEphemeral = true });
    }
}
