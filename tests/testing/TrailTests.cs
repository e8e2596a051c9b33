using System.Text;
using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests;

/// <summary>A failed wait says where its record went.</summary>
public sealed class TrailTests : IAsyncLifetime
{
    private const string Incomplete = "The search in other topics is incomplete";

    private TestKafka _kafka = null!;

    private KafkaTopic Payments => _kafka.Topic("payments");

    private KafkaTopic Invoices => _kafka.Topic("invoices");

    public async ValueTask InitializeAsync()
    {
        _kafka = await TestKafka.StartAsync();
        await _kafka.CreateTopicAsync("invoices");
    }

    public ValueTask DisposeAsync() => _kafka.DisposeAsync();

    [Theory]
    [InlineData("kafka_dlt-original-topic", "payments", "kafka_dlt-exception-message")]
    [InlineData("__connect.errors.topic", "payments", "__connect.errors.exception.message")]
    [InlineData("original-destination", "kafka://topic/payments", "exception-message")]
    public async Task A_dead_letter_comes_first_and_shows_its_reason_as_text(string sourceHeader, string source, string reasonHeader)
    {
        await WriteAsync("payments.dead", "42", "paid", (sourceHeader, source), (reasonHeader, "no account\n\u001b[2J"));
        await WriteAsync("audit", "42", "seen");
        await WriteAsync("mails", "43", "sent");

        string failure = await FailureAsync(Invoices.ShouldReceiveAsync(key: "42", within: TimeSpan.Zero));

        Assert.StartsWith("No record with key \"42\" has come to invoices", failure);
        Assert.Contains("Other topics have related records:\n  payments.dead-0 offset 0: key \"42\"", failure);
        Assert.Contains("    It has the awaited key.\n    The dead letter's reason: no account\\n\\u001B[2J\n  audit-0 offset 0", failure);
        Assert.Contains("\nClients have also written to mails.\n", failure);
        Assert.DoesNotContain('\u001b', failure);
    }

    [Fact]
    public async Task The_awaited_headers_find_a_record_with_another_key()
    {
        await WriteAsync("payments.dead", "other", "paid", ("trace", "1"), ("failed", "timeout"));
        await WriteAsync("payments.dead", "other", "paid", ("trace", "2"));

        string failure = await FailureAsync(Invoices.ShouldReceiveAsync(headers: [new("trace", "1")], within: TimeSpan.Zero));

        Assert.Contains("headers trace=\"1\", failed=\"timeout\"\n    It has the awaited headers.\n", failure);
        Assert.DoesNotContain("payments.dead-0 offset 1", failure);
    }

    [Theory]
    [InlineData("42", "", "0", "It has the key of")]
    [InlineData(null, "{\"original\":{\"amount\":5}}", "0", "It contains the value of")]
    [InlineData(null, "", "1", "It has the headers of")]
    public async Task A_wait_that_names_no_key_follows_the_inputs(string? key, string value, string trace, string clue)
    {
        await Payments.ProduceAsync("42", "{\"amount\":5}", headers: [new("trace", "1")]);
        await WriteAsync("payments.dead", key, value, ("trace", trace));
        string expected = $"\n    {clue} the test's record at payments-0 offset 0.\n";

        Assert.Contains(expected, await FailureAsync(Invoices.ShouldReceiveAsync(where: _ => true, within: TimeSpan.Zero)));
        Assert.Contains(expected, await FailureAsync(Invoices.ShouldHaveAsync(records: 1, within: TimeSpan.Zero)));
        Assert.Contains(expected, await FailureAsync(_kafka.WaitUntilAsync(() => false, within: TimeSpan.Zero)));
    }

    [Fact]
    public async Task A_dead_letter_without_a_copy_is_found_by_its_source()
    {
        await Payments.ProduceAsync("42", "paid");
        await WriteAsync(
            "payments.dead", null, null,
            ("__dlq.errors.topic", "payments"), ("__dlq.errors.partition", "0"), ("__dlq.errors.offset", "0"),
            ("__dlq.errors.message", "rejected"));

        string failure = await FailureAsync(Invoices.ShouldReceiveAsync(key: "42", within: TimeSpan.Zero));

        Assert.Contains("dead letter of the test's record at payments-0 offset 0.\n    The dead letter's reason: rejected\n", failure);
    }

    [Fact]
    public async Task The_dead_letter_of_another_input_is_not_blamed()
    {
        await Payments.ProduceAsync("42", "{\"amount\":5}");
        await Payments.ProduceAsync("43", "{\"amount\":5}");
        await WriteAsync("payments.dead", "43", "{\"amount\":5}");

        string failure = await FailureAsync(Invoices.ShouldReceiveAsync(key: "42", within: TimeSpan.Zero));

        Assert.Contains("\nNo other topic has a related record.\n", failure);
        Assert.DoesNotContain("\"43\"", failure);
    }

    [Fact]
    public async Task A_record_that_went_nowhere_is_told_with_the_progress_of_its_group()
    {
        await Payments.ProduceAsync("41", "paid");
        await Payments.ProduceAsync("42", "paid");
        await ExpectAsync("No client has fetched it.\n    No group is known to read payments-0.");

        using IConsumer<string, string> consumer = _kafka.CreateConsumer("billing", config => config.EnableAutoCommit = false);
        consumer.Subscribe("payments");
        ConsumeResult<string, string> first = consumer.Take();
        ConsumeResult<string, string> second = consumer.Take();
        const string Group = "A client has fetched it.\n    Group billing has 1 member, and has committed";
        await ExpectAsync($"{Group} nothing in payments-0.");

        consumer.Commit(first);
        await ExpectAsync($"{Group} only offset 1 of payments-0, so it has not finished this record.");

        consumer.Commit(second);
        await ExpectAsync($"{Group} offset 2 of payments-0, so it is past this record.");

        consumer.CloseInTime();
        string afterStop = await FailureAsync(Invoices.ShouldReceiveAsync(key: "42", within: TimeSpan.Zero));
        Assert.Contains("and has committed offset 2 of payments-0", afterStop);

        async Task ExpectAsync(string lines) => Assert.Contains(
            $"The test has sent:\n  payments-0 offset 1: key \"42\", value \"paid\"\n    {lines}\nNo other topic has a related record.\n",
            await FailureAsync(Invoices.ShouldReceiveAsync(key: "42", within: TimeSpan.Zero)));
    }

    [Fact]
    public async Task A_long_topic_is_searched_only_at_its_end()
    {
        await Payments.ProduceAsync("42", "paid");
        await WriteAsync("audit", "42", "seen");
        using IProducer<string, string> producer = _kafka.CreateProducer();
        await Task.WhenAll(Enumerable.Range(0, 1000).Select(_ => producer.ProduceAsync("audit", new() { Key = "7", Value = "seen" })));

        string failure = await FailureAsync(Invoices.ShouldReceiveAsync(key: "42", within: TimeSpan.Zero));

        Assert.Contains($"{Incomplete}: it read only the last 1000 offsets of each partition of audit.\n", failure);
        Assert.DoesNotContain("related record", failure);
    }

    [Fact]
    public async Task Large_records_end_the_search()
    {
        for (int count = 0; count < 40; count++)
        {
            await _kafka.Topic("scans").ProduceBytesAsync(null, new byte[1_000_000]);
        }

        Assert.Contains($"{Incomplete}: it stopped after", await FailureAsync(Invoices.ShouldReceiveAsync("42", within: TimeSpan.Zero)));
    }

    [Fact]
    public async Task An_open_transaction_makes_the_search_incomplete()
    {
        await _kafka.CreateTopicAsync("payments.dead");
        using IProducer<string, string> producer = _kafka.CreateProducer(config => config.TransactionalId = "billing");
        producer.InitTransactions(Eventually.Patience);
        producer.BeginTransaction();
        await producer.ProduceAsync("payments.dead", new() { Key = "42", Value = "paid" });

        string failure = await FailureAsync(Invoices.ShouldReceiveAsync(key: "42", within: TimeSpan.Zero));

        Assert.Contains($"{Incomplete}: an open transaction hides records of payments.dead.\n", failure);
    }

    [Fact]
    public async Task A_topic_without_a_leader_does_not_replace_the_failure()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.CreateTopicAsync("payments", replicas: 1);
        await kafka.Topic("payments").ProduceAsync("42", "paid");
        await kafka.LeaderOf("payments").KillAsync();

        string failure = await FailureAsync(kafka.Topic("invoices").ShouldReceiveAsync(key: "42", within: TimeSpan.Zero));

        Assert.StartsWith("No record with key \"42\" has come to invoices", failure);
        Assert.Matches($@"{Incomplete}: payments-0 cannot be read: (it has no running leader|broker \d is not among the running brokers)\.\n", failure);
    }

    [Fact]
    public async Task Other_scopes_and_earlier_tests_are_no_evidence()
    {
        await Payments.ProduceAsync("41", "paid");
        _kafka.ReportWarnings();
        await using KafkaScope mine = _kafka.Isolate();
        await using KafkaScope other = _kafka.Isolate();
        await other.Topic("payments").ProduceAsync("42", "paid");
        await WriteAsync(other.Name("dead"), "42", "paid");
        await WriteAsync(mine.Name("dead"), "42", "paid");

        string inScope = await FailureAsync(mine.Topic("invoices").ShouldReceiveAsync(key: "42", within: TimeSpan.Zero));
        string shared = await FailureAsync(Invoices.ShouldHaveAsync(records: 1, within: TimeSpan.Zero));

        Assert.Contains($"{mine.Name("dead")}-0 offset 0", inScope);
        Assert.DoesNotContain($"{other.Name("")}-0 offset 0", inScope);
        Assert.DoesNotContain("The test has sent", shared);
    }

    private static async Task<string> FailureAsync(Task wait) => (await Assert.ThrowsAsync<KafkaAssertionException>(() => wait)).Message;

    private async Task WriteAsync(string topic, string? key, string? value, params (string Name, string Value)[] headers)
    {
        using IProducer<string, string> application = _kafka.CreateProducer();
        Headers encoded = [.. headers.Select(header => new Header(header.Name, Encoding.UTF8.GetBytes(header.Value)))];
        await application.ProduceAsync(topic, new() { Key = key!, Value = value!, Headers = encoded });
    }
}
