using Compat.Brokers.Tests.Data;
using Compat.Brokers.Transport;
using Compat.Log.Configuration;
using Compat.Platform.Network;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Transport;

public class RequestMemoryTests
{
    private const int FrameBytes = 500_000;

    // Two at a time: the second is let in because there is room for a part of it.
    private const int Limit = FrameBytes * 3 / 2;

    // More than the channel's window, so the server has taken the request's memory once it is sent.
    private const int Part = 3 * MemoryChannel.WindowBytes;

    private readonly DataFixture _fixture = new(
        partitions: 1,
        LogConfig.Default with { MaxMessageBytes = 2 * FrameBytes },
        limits: new ConnectionLimits { MaxBytesOfRequests = Limit, MaxIdle = null });

    [Fact]
    public async Task Large_requests_wait_until_others_are_answered()
    {
        using TestClient first = await BeginAsync(Part), second = await BeginAsync(Part), third = await _fixture.ConnectAsync();
        Task asking = FinishAsync(third, 0);

        await Eventually.True(() => _fixture.Server.IsShortOfMemory);
        Assert.False(asking.IsCompleted);

        await FinishAsync(first, Part);
        await asking;
        await FinishAsync(second, Part);
        await _fixture.DisposeAsync();
    }

    [Fact]
    public async Task Requests_that_arrived_in_part_do_not_keep_each_other_from_the_rest()
    {
        List<TestClient> clients = [];
        for (int i = 0; i < 20; i++)
        {
            clients.Add(await BeginAsync(MemoryChannel.WindowBytes / 2));
        }

        await Task.WhenAll(clients.Select(client => FinishAsync(client, MemoryChannel.WindowBytes / 2)));
        clients.ForEach(client => client.Dispose());
        await _fixture.DisposeAsync();
    }

    [Fact]
    public async Task A_client_that_announces_much_and_sends_nothing_takes_nothing()
    {
        List<TestClient> silent = [];
        for (int i = 0; i < 20; i++)
        {
            TestClient client = await _fixture.ConnectAsync();
            await client.SendAsync([[6, 0, 0, 0, 0]]);
            silent.Add(client);
        }

        using TestClient other = await BeginAsync(Part);
        await FinishAsync(other, Part);
        silent.ForEach(client => client.Dispose());
        await _fixture.DisposeAsync();
    }

    [Fact]
    public async Task A_client_that_falls_silent_with_memory_that_others_wait_for_is_cut_off()
    {
        using TestClient silent = await BeginAsync(Part), alsoSilent = await BeginAsync(Part), waiting = await _fixture.ConnectAsync();
        Task finishing = FinishAsync(waiting, 0);

        Task closing = Task.WhenAll(silent.AssertClosedAsync(), alsoSilent.AssertClosedAsync());
        await Eventually.True(() => closing.IsCompleted, _fixture.Time, RequestMemory.Patience);

        await closing;
        await finishing;
        await _fixture.DisposeAsync();
    }

    [Fact]
    public async Task A_small_Produce_and_a_Fetch_are_served_while_request_memory_is_exhausted()
    {
        using TestClient silent = await BeginAsync(Part), alsoSilent = await BeginAsync(Part), small = await _fixture.ConnectAsync();
        using TestClient large = await _fixture.ConnectAsync();
        Task waiting = FinishAsync(large, 0);
        await Eventually.True(() => _fixture.Server.IsShortOfMemory);
        FetchRequest.FetchPartition[] partitions = [.. Enumerable.Range(0, 1_000).Select(i => new FetchRequest.FetchPartition { Partition = i })];

        Assert.Equal(ErrorCode.None, (await small.AskAsync<ProduceRequest, ProduceResponse>(Produce(10), 9)).Responses[0].PartitionResponses[0].ErrorCode);
        var fetch = new FetchRequest { Topics = [new() { Topic = DataFixture.Topic, Partitions = [.. partitions] }] };
        Assert.Equal(1_000, (await small.AskAsync<FetchRequest, FetchResponse>(fetch, 12)).Responses[0].Partitions.Count);
        await FinishAsync(silent, Part);
        await waiting;
        await _fixture.DisposeAsync();
    }

    [Fact]
    public async Task A_client_that_does_not_read_its_answer_holds_no_memory()
    {
        // The answer names what it was asked for, and is larger than the channel's window.
        ProduceRequest request = Produce(FrameBytes);
        request.TopicData.AddRange(Enumerable.Range(0, 4).Select(i => new ProduceRequest.TopicProduceData { Name = new string((char)('a' + i), 30_000), PartitionData = [new()] }));
        byte[] frame = TestClient.Encode(ApiKey.Produce, 9, 1, body => body.Write(request, 9));
        using TestClient first = await _fixture.ConnectAsync(), second = await _fixture.ConnectAsync(), waiting = await _fixture.ConnectAsync();
        await first.SendAsync(frame);
        await second.SendAsync(frame);
        await first.UntilAnsweredAsync();
        await second.UntilAnsweredAsync();

        await FinishAsync(waiting, 0);
        await _fixture.DisposeAsync();
    }

    [Fact]
    public async Task Records_that_wait_for_a_follower_hold_no_memory()
    {
        const int Requests = 5;
        _fixture.AddBroker(2);
        Partition partition = _fixture.AddReplicated("replicated", new Uuid(5, 5), [1, 2], [1, 2]);
        ProduceRequest request = Produce(FrameBytes);
        request.TopicData[0].Name = "replicated";
        using TestClient client = await _fixture.ConnectAsync();
        byte[] frames = [.. Enumerable.Range(0, Requests).SelectMany(id => TestClient.Encode(ApiKey.Produce, 9, id, body => body.Write(request, 9)))];

        Task sending = client.SendAsync(frames);

        await Eventually.True(() => partition.Log.LogEndOffset == Requests);
        Assert.Equal(0, partition.HighWatermark);
        await sending;
        await _fixture.DisposeAsync();
    }

    private ProduceRequest Produce(int bytes) => new()
    {
        TransactionalId = null,
        Acks = -1,
        TimeoutMs = 10_000,
        TopicData = [new() { Name = DataFixture.Topic, PartitionData = [new() { Records = _fixture.Batch(new string('x', bytes)) }] }],
    };

    private byte[] Frame() => TestClient.Encode(ApiKey.Produce, 9, 1, body => body.Write(Produce(FrameBytes), 9));

    private async Task<TestClient> BeginAsync(int bytes)
    {
        TestClient client = await _fixture.ConnectAsync();
        await client.SendAsync(Frame()[..bytes]);
        return client;
    }

    private async Task FinishAsync(TestClient client, int sent)
    {
        await client.SendAsync(Frame()[sent..]);
        (_, ProduceResponse response) = await client.ReadAsync<ProduceResponse>(ApiKey.Produce, 9);
        Assert.Equal(ErrorCode.None, response.Responses[0].PartitionResponses[0].ErrorCode);
    }
}
