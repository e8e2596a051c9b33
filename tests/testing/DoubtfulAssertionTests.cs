using System.Text;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Testing.Cluster;
using Compat.Testing.Tests.Clients;

namespace Compat.Testing.Tests;

/// <summary>An assertion that passes for a broken application adds a warning.</summary>
public sealed class DoubtfulAssertionTests : IAsyncLifetime
{
    private TestKafka _kafka = null!;

    private KafkaTopic Orders => _kafka.Topic("orders");

    public async ValueTask InitializeAsync()
    {
        _kafka = await TestKafka.StartAsync(new TestKafkaOptions { OnWarning = _ => { } });
        await _kafka.CreateTopicAsync("orders");
    }

    public ValueTask DisposeAsync() => _kafka.DisposeAsync();

    [Fact]
    public void Many_warnings_neither_fail_a_test_nor_hide_its_failure()
    {
        List<string> many = [.. Enumerable.Range(0, 2 * TestKafka.MaxWarnings).Select(number => $"Warning {number}")];
        many.ForEach(_kafka.Warn);
        Assert.Equal(TestKafka.MaxWarnings + 1, _kafka.TakeWarnings().Count);

        many.ForEach(_kafka.Warn);
        _kafka.Faults.On(Api.Produce).Close();

        Assert.Throws<KafkaAssertionException>(() => _kafka.TakeWarnings());
    }

    [Fact]
    public async Task An_absence_warns_if_its_text_would_match_as_JSON()
    {
        await Orders.ProduceAsync("42", """{"id":42,"status":"failed"}""");
        await Orders.ShouldNotReceiveAsync(TimeSpan.Zero, value: """{"status":"paid"}""");
        await Orders.ShouldNotReceiveAsync(TimeSpan.Zero, key: "43", value: """{"status":"failed"}""");
        Assert.Empty(_kafka.Warnings);

        await Orders.ShouldNotReceiveAsync(TimeSpan.Zero, value: """{"status":"failed"}""");

        Assert.Contains("compared as text", Assert.Single(_kafka.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Old_start_offsets_hide_no_later_record(bool restores)
    {
        KafkaMoment empty = await _kafka.SnapshotAsync();
        await Orders.ProduceAsync(null, "old");
        KafkaTopic changes = await Orders.FromNowAsync();
        await _kafka.RestoreAsync(await _kafka.SnapshotAsync());
        await changes.ShouldNotReceiveAsync(TimeSpan.Zero);
        Assert.Empty(_kafka.Warnings);

        await (restores ? _kafka.RestoreAsync(empty) : _kafka.DeleteTopicAsync("orders"));
        await Orders.ProduceAsync(null, "unwanted");

        await Assert.ThrowsAsync<KafkaAssertionException>(() => changes.ShouldNotReceiveAsync(TimeSpan.Zero));
        await (await Orders.FromNowAsync()).ShouldHaveAsync(0);
    }

    [Theory]
    [InlineData("""{"id":42}""", "no schema id")]
    [InlineData("\0\0\0\0\u0009T", "9")]
    [InlineData("\0\0\0\0\u0001", "do not fit")]
    [InlineData("\0\0\0\0\u0002{}", "type Json")]
    public async Task An_assertion_warns_if_the_deserializer_would_refuse_a_record_of_the_application(string value, string cause)
    {
        RegistryClient registry = ClusterRegistry.OpenSchemas(_kafka).Client;
        const string Avro = """{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}""";
        registry.Register("orders-value", new RemoteSchema(SchemaType.Avro, Avro), normalize: false);
        registry.Register("other-value", new RemoteSchema(SchemaType.Json, "{}"), normalize: false);
        await _kafka.ProduceAsync("orders", "correct", "\0\0\0\0\u0001T");
        await Orders.ProduceBytesAsync("on purpose"u8.ToArray(), Encoding.UTF8.GetBytes(value));
        await Orders.ShouldHaveAsync(2);
        await _kafka.ProduceAsync("orders", "broken", value);
        await Orders.ShouldReceiveAsync(key: "correct");
        Assert.Empty(_kafka.Warnings);

        await Orders.ShouldReceiveAsync(key: "broken");
        Assert.Contains(cause, Assert.Single(_kafka.TakeWarnings()), StringComparison.Ordinal);
        await Orders.ShouldHaveAsync(3);
        Assert.Contains("orders-0 offset 2", Assert.Single(_kafka.Warnings), StringComparison.Ordinal);
    }
}
