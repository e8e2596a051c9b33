using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests;

/// <summary>A count or an absence waits for the writes that the broker knows of.</summary>
[Trait("Needs", "Time")]
public sealed class FinalityTests : IAsyncLifetime
{
    private TestKafka _kafka = null!;

    private KafkaTopic Orders => _kafka.Topic("orders");

    public async ValueTask InitializeAsync()
    {
        _kafka = await TestKafka.StartAsync(new TestKafkaOptions { OnWarning = _ => { } });
        await _kafka.CreateTopicAsync("orders");
    }

    public ValueTask DisposeAsync() => _kafka.DisposeAsync();

    [Theory]
    [InlineData("close")]
    [InlineData("error")]
    [InlineData("delay")]
    public async Task An_absence_waits_for_a_record_on_its_way(string action)
    {
        KafkaFaultTarget target = _kafka.Faults.On(Api.Produce).Once();
        KafkaFault fault = action switch
        {
            "close" => target.Close(),
            "error" => target.Answer(ErrorCode.NotEnoughReplicas),
            _ => target.Delay(TimeSpan.FromMilliseconds(300)),
        };
        Task sending = _kafka.ProduceAsync("orders", "42", "hello");
        await fault.HitAsync();

        await Assert.ThrowsAsync<KafkaAssertionException>(() => Orders.ShouldNotReceiveAsync(TimeSpan.Zero, key: "42"));
        await sending;
    }

    [Fact]
    public async Task Another_record_with_the_same_client_id_is_not_the_retry()
    {
        using IProducer<string, string> slow = _kafka.CreateProducer(config => config.RetryBackoffMs = 1000);
        KafkaFault fault = _kafka.Faults.On(Api.Produce).Once().CutAnswer(5);
        slow.Produce("orders", new() { Value = "twice" });
        await fault.HitAsync();
        await _kafka.ProduceAsync("orders", "1", "other");

        KafkaAssertionException failure = await Assert.ThrowsAsync<KafkaAssertionException>(() => Orders.ShouldHaveAsync(2));
        Assert.Contains("and has 3", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_retry_that_never_comes_is_a_warning()
    {
        using IProducer<string, string> producer = _kafka.CreateProducer(config => config.MessageSendMaxRetries = 0);
        _kafka.Faults.On(Api.Produce).Once().LoseAnswer();
        producer.Produce("orders", new() { Value = "once" });

        await Orders.ShouldHaveAsync(1);

        Assert.Contains("has not completed the retry", Assert.Single(_kafka.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_that_the_test_holds_is_a_warning()
    {
        KafkaFault held = _kafka.Faults.On(Api.Produce).Hold();
        Task sending = _kafka.ProduceAsync("orders", "42", "hello");
        await held.HitAsync();

        await Orders.ShouldHaveAsync(0);
        held.Release();

        await Assert.ThrowsAsync<KafkaAssertionException>(() => Orders.ShouldHaveAsync(0));
        Assert.Contains("still holds a Produce", Assert.Single(_kafka.Warnings), StringComparison.Ordinal);
        await sending;
    }

    [Fact]
    public async Task Behind_an_open_transaction_only_committed_records_count()
    {
        using IProducer<string, string> open = _kafka.CreateProducer(config => config.TransactionalId = "open");
        using IProducer<string, string> other = _kafka.CreateProducer(config => config.TransactionalId = "other");
        open.InitTransactions(Eventually.Patience);
        other.InitTransactions(Eventually.Patience);
        await BeginAsync(open, "open");
        await BeginAsync(other, "aborted");
        other.AbortTransaction();
        await BeginAsync(other, "committed");
        other.CommitTransaction();
        await Orders.ProduceAsync(null, "plain");

        await Task.WhenAll(
            Orders.ShouldNotReceiveAsync(TimeSpan.Zero, where: record => record.Value is "open" or "aborted"),
            Assert.ThrowsAsync<KafkaAssertionException>(() => Orders.ShouldNotReceiveAsync(TimeSpan.Zero, value: "committed")),
            Assert.ThrowsAsync<KafkaAssertionException>(() => Orders.ShouldNotReceiveAsync(TimeSpan.Zero, value: "plain")),
            Assert.ThrowsAsync<KafkaAssertionException>(() => Orders.ShouldHaveAsync(0)));
        Assert.Contains("has an open transaction", Assert.Single(_kafka.Warnings), StringComparison.Ordinal);

        Task absence = Orders.ShouldNotReceiveAsync(TimeSpan.Zero, value: "open");
        open.CommitTransaction();
        await Assert.ThrowsAsync<KafkaAssertionException>(() => absence);

        static Task BeginAsync(IProducer<string, string> producer, string value)
        {
            producer.BeginTransaction();
            return producer.ProduceAsync("orders", new() { Value = value });
        }
    }

    [Fact]
    public async Task A_large_count_reads_its_records_when_they_are_used()
    {
        const int Records = 40;
        for (int i = 0; i < Records; i++)
        {
            await Orders.ProduceBytesAsync(null, new byte[1_000_000]);
        }

        IReadOnlyList<KafkaRecord> used = await Orders.ShouldHaveAsync(Records);
        IReadOnlyList<KafkaRecord> late = await Orders.ShouldHaveAsync(Records);
        await Orders.ProduceAsync(null, "later");

        Assert.Equal(Enumerable.Range(0, Records), used.Select(record => (int)record.Offset));
        await _kafka.EmptyTopicAsync("orders");
        Assert.Equal(Records, late.Count);
        Assert.Contains("are gone", Assert.Throws<InvalidOperationException>(() => late[0]).Message, StringComparison.Ordinal);
    }
}
