using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Transactions;

/// <summary>
/// Lost responses and late requests in the newer transaction protocol. A copy of the producer sends the request whose response the producer never gets.
/// </summary>
public sealed class LateTransactionRequestTests : IAsyncLifetime
{
    private const short ProduceVersion = 12;
    private const short EndVersion = 5;
    private const short InitVersion = 5;
    private const short FetchVersion = 4;
    private const sbyte ReadCommitted = 1;
    private const int MaxFetchBytes = 1 << 20;

    private MemoryBroker _broker = null!;
    private TestClient _client = null!;
    private TransactionClient _producer = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await MemoryBroker.StartAsync();
        _client = await _broker.ConnectAsync();
        _producer = new TransactionClient(_client);
        Assert.Equal(ErrorCode.None, await _producer.InitAsync());
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task A_batch_that_arrives_twice_in_its_transaction_is_stored_once()
    {
        TransactionClient lost = Copy();
        TransactionClient late = Copy();

        await WriteAsync(lost, "a");
        await WriteAsync(_producer, "a");
        await WriteAsync(_producer, "b");
        await WriteAsync(late, "a");
        await EndAsync(_producer, commits: true);

        Assert.Equal(["a", "b"], await ReadCommittedAsync());
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_late_batch_neither_opens_a_transaction_nor_joins_the_next(bool commits, bool hasNextBegun)
    {
        TransactionClient late = Copy();
        await WriteAsync(_producer, "a");
        await EndAsync(_producer, commits);
        await ReadCommittedAsync();
        if (hasNextBegun)
        {
            await WriteAsync(_producer, "b");
        }

        Assert.Equal(ErrorCode.InvalidProducerEpoch, await late.ProduceAsync(ProduceVersion, 0, "a"));

        await WriteAsync(_producer, "c");
        await EndAsync(_producer, commits: true);
        Assert.Equal($"{(commits ? "a" : "")}{(hasNextBegun ? "b" : "")}c", string.Concat(await ReadCommittedAsync()));
    }

    [Fact]
    public async Task A_first_batch_that_arrives_after_its_abort_opens_no_transaction()
    {
        TransactionClient late = Copy();
        await EndAsync(_producer, commits: false);

        Assert.Equal(ErrorCode.InvalidProducerEpoch, await late.ProduceAsync(ProduceVersion, 0, "a"));

        await WriteAsync(_producer, "b");
        await EndAsync(_producer, commits: true);
        Assert.Equal(["b"], await ReadCommittedAsync());
    }

    [Theory]
    [InlineData(true, "a", "b")]
    [InlineData(false, "b")]
    public async Task An_end_whose_response_was_lost_is_answered_again(bool commits, params string[] expected)
    {
        await WriteAsync(_producer, "a");
        TransactionClient lost = Copy();
        await EndAsync(lost, commits);

        await EndAsync(_producer, commits);

        Assert.Equal((lost.ProducerId, lost.Epoch), (_producer.ProducerId, _producer.Epoch));
        await WriteAsync(_producer, "b");
        await EndAsync(_producer, commits: true);
        Assert.Equal(expected, await ReadCommittedAsync());
    }

    [Theory]
    [InlineData(true, "a")]
    [InlineData(false, "b")]
    public async Task A_late_end_leaves_the_next_transaction_open(bool commits, string expected)
    {
        await WriteAsync(_producer, "a");
        TransactionClient late = Copy();
        await EndAsync(_producer, commits);
        await WriteAsync(_producer, "b");

        Assert.Equal(ErrorCode.ProducerFenced, await late.EndAsync(EndVersion, commits));

        await EndAsync(_producer, !commits);
        Assert.Equal([expected], await ReadCommittedAsync());
    }

    [Fact]
    public async Task A_producer_that_repeats_its_first_InitProducerId_can_commit()
    {
        // The fixture's own request is the one whose response was lost.
        Assert.Equal(ErrorCode.None, await _producer.InitAsync());

        await WriteAsync(_producer, "a");
        await EndAsync(_producer, commits: true);
        Assert.Equal(["a"], await ReadCommittedAsync());
    }

    // That request names no epoch, so it looks like a successor's.
    [Fact]
    public async Task A_late_first_InitProducerId_fences_its_producer_and_commits_nothing()
    {
        await WriteAsync(_producer, "a");

        await UntilDecidedAsync(() => Copy().InitAsync());

        Assert.Equal(ErrorCode.ProducerFenced, await _producer.EndAsync(EndVersion, commits: true));
        Assert.Empty(await ReadCommittedAsync());
    }

    [Fact]
    public async Task A_lost_or_late_request_for_the_next_epoch_fences_nobody()
    {
        InitProducerIdRequest request = new() { TransactionalId = "t", TransactionTimeoutMs = 60_000, ProducerId = _producer.ProducerId, ProducerEpoch = _producer.Epoch };
        InitProducerIdResponse lost = await SendAsync();

        InitProducerIdResponse retried = await SendAsync();
        Assert.Equal((ErrorCode.None, lost.ProducerEpoch), (retried.ErrorCode, retried.ProducerEpoch));
        _producer.Epoch = retried.ProducerEpoch;
        await WriteAsync(_producer, "a");
        Assert.Equal(ErrorCode.ProducerFenced, (await SendAsync()).ErrorCode);

        await EndAsync(_producer, commits: true);
        Assert.Equal(["a"], await ReadCommittedAsync());

        Task<InitProducerIdResponse> SendAsync() => _client.AskAsync<InitProducerIdRequest, InitProducerIdResponse>(request, InitVersion);
    }

    private static Task WriteAsync(TransactionClient producer, string value) => UntilDecidedAsync(() => producer.ProduceAsync(ProduceVersion, 0, value));

    private static Task EndAsync(TransactionClient producer, bool commits) => UntilDecidedAsync(() => producer.EndAsync(EndVersion, commits));

    /// <summary>Repeats a request while the previous transaction completes, as clients do, and expects its success.</summary>
    private static async Task UntilDecidedAsync(Func<Task<ErrorCode>> send)
    {
        ErrorCode error = ErrorCode.None;
        await Wait.UntilAsync(async () => (error = await send()) != ErrorCode.ConcurrentTransactions, () => Task.FromResult("the previous transaction completes"));
        Assert.Equal(ErrorCode.None, error);
    }

    /// <summary>The producer at the start of its current transaction.</summary>
    private TransactionClient Copy() => new(_client) { ProducerId = _producer.ProducerId, Epoch = _producer.Epoch };

    /// <summary>Waits until no transaction is open, and returns the committed values.</summary>
    private async Task<string[]> ReadCommittedAsync()
    {
        FetchRequest request = new()
        {
            MaxBytes = MaxFetchBytes,
            IsolationLevel = ReadCommitted,
            Topics = [new() { Topic = MemoryBroker.Topic, Partitions = [new() { PartitionMaxBytes = MaxFetchBytes }] }],
        };
        await Wait.UntilAsync(
            async () => await FetchAsync() is var read && read.LastStableOffset == read.HighWatermark,
            () => Task.FromResult("no transaction is open"));

        // A response's offsets can be newer than its records.
        return CommittedRecords.Of(await FetchAsync());

        async Task<FetchResponse.PartitionData> FetchAsync() =>
            (await _client.AskAsync<FetchRequest, FetchResponse>(request, FetchVersion)).Responses[0].Partitions[0];
    }
}
