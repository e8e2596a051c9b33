using Compat.Clients.Tests.Broker;
using Confluent.Kafka;

namespace Compat.Clients.Tests.Registry;

/// <summary>Real serializers use the broker's schema registry, and exchange records with the command-line tools.</summary>
public sealed class SerializerTests : IAsyncLifetime
{
    private readonly HeldPorts _port = new(1);
    private BrokerProcess _broker = null!;

    public static TheoryData<string> Libraries => Serializers.Libraries;

    private string Url => $"http://127.0.0.1:{_port[0]}";

    public async ValueTask InitializeAsync() => _broker = await BrokerProcess.StartAsync(new Dictionary<string, string> { ["schema.registry.listeners"] = Url });

    public async ValueTask DisposeAsync()
    {
        await _broker.DisposeAsync();
        _port.Dispose();
    }

    [Fact]
    public async Task The_web_server_is_loaded_by_the_first_request()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the loaded files come from /proc");
        Assert.False(HasKestrel());

        using var http = new HttpClient();
        Assert.Equal("[]", await http.GetStringAsync($"{Url}/subjects", TestContext.Current.CancellationToken));

        Assert.True(HasKestrel());

        bool HasKestrel() => File.ReadAllText($"/proc/{_broker.ProcessId}/maps").Contains("Kestrel.Core.dll", StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Libraries))]
    public async Task A_schema_changes_after_a_restart_and_all_records_stay_readable(string library)
    {
        await using Serializers serializers = await Serializers.StartAsync(library, Url);
        foreach (string type in serializers.Types)
        {
            await ProduceAsync(type, await serializers.SerializeAsync(type, OrderSchema.First(type)));
        }

        _broker.Kill();
        await _broker.StartAsync();

        foreach (string type in serializers.Types)
        {
            Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => serializers.SerializeAsync(type, OrderSchema.WithChangedType(type)));
            Assert.Contains("Schema being registered is incompatible with an earlier schema", refusal.Message);

            await ProduceAsync(type, await serializers.SerializeAsync(type, OrderSchema.WithNewField(type)));
            Message<Ignore, byte[]>[] records = Consume(type, 2);
            OrderSchema.First(type).AssertValue(await serializers.DeserializeAsync(type, type, records[0].Value));
            OrderSchema.WithNewField(type).AssertValue(await serializers.DeserializeAsync(type, type, records[1].Value));
            Assert.NotEqual(records[0].Value[..5], records[1].Value[..5]);
        }
    }

    [Theory]
    [MemberData(nameof(Libraries))]
    public async Task The_tools_and_a_serializer_read_each_others_records_with_a_reference(string library)
    {
        await using Serializers serializers = await Serializers.StartAsync(library, Url);
        foreach (string type in serializers.Types)
        {
            OrderSchema schema = OrderSchema.WithReference(type);
            await ProduceAsync(type, await serializers.SerializeAsync(type, schema));

            schema.AssertValue(await RunAsync("read", type, "--format", "%s"));
            await RunAsync("send", type, schema.Value);

            foreach (Message<Ignore, byte[]> record in Consume(type, 2))
            {
                schema.AssertValue(await serializers.DeserializeAsync(type, type, record.Value));
            }
        }
    }

    [Fact]
    public async Task The_tools_and_a_serializer_read_each_others_records_with_the_guid_in_a_header()
    {
        const string Topic = "orders";
        OrderSchema schema = OrderSchema.WithNewField("AVRO");
        Headers headers = [];
        await ProduceAsync(Topic, await new DotnetSerializers(Url) { Headers = headers }.SerializeAsync(Topic, schema), headers);

        schema.AssertValue(await RunAsync("read", Topic, "--format", "%s"));
        await RunAsync("send", Topic, schema.Value, "--command-property", "value.schema.id.serializer=io.confluent.kafka.serializers.schema.id.HeaderSchemaIdSerializer");

        Message<Ignore, byte[]> record = Consume(Topic, 2)[1];
        Assert.Equal(headers.GetLastBytes("__value_schema_id"), record.Headers.GetLastBytes("__value_schema_id"));
        schema.AssertValue(await new DotnetSerializers(Url) { Headers = record.Headers }.DeserializeAsync(Topic, "AVRO", record.Value));
    }

    private async Task<string> RunAsync(params string[] arguments)
    {
        (string file, string[] before) = BrokerBinary.Command(null);
        (int exitCode, string output, string error) = (await ChildProcess.RunAsync(file, [.. before, .. arguments, "-b", _broker.Bootstrap, "--registry", Url]))!.Value;
        Assert.Equal((0, ""), (exitCode, error));
        return output;
    }

    private async Task ProduceAsync(string topic, byte[] value, Headers? headers = null)
    {
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(new ProducerConfig { BootstrapServers = _broker.Bootstrap }).Build();
        await producer.ProduceAsync(new TopicPartition(topic, 0), new Message<Null, byte[]> { Value = value, Headers = headers }).WaitAsync(Wait.Limit);
    }

    private Message<Ignore, byte[]>[] Consume(string topic, int count)
    {
        var config = new ConsumerConfig { BootstrapServers = _broker.Bootstrap, GroupId = "unused", EnableAutoCommit = false, FetchWaitMaxMs = 10 };
        using IConsumer<Ignore, byte[]> consumer = new ConsumerBuilder<Ignore, byte[]>(config).Build();
        consumer.Assign(new TopicPartitionOffset(topic, 0, Offset.Beginning));
        return [.. Enumerable.Range(0, count).Select(index => consumer.Consume(Wait.Limit)?.Message ?? throw new TimeoutException($"{topic} has no record {index}"))];
    }
}
