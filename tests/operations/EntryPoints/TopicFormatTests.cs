using System.Text;
using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Tools.Tests;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Operations.Tests.EntryPoints;

public sealed class TopicFormatTests(SharedKafka shared) : IDisposable
{
    private const string Avro = """
        {"type":"record","name":"Item","fields":[{"name":"n","type":"int"},{"name":"name","type":"string"}]}
        """;

    private const string Proto = """
        syntax = "proto3"; message Part { int32 n = 1; } message Item { int32 n = 1; string name = 2; Part part = 3; }
        """;

    private const string Item = """{"n":7,"name":"a"}""";

    private readonly RegistryClient _registry = new(
        new RegistrySettings(new Dictionary<string, string> { [RegistrySettings.UrlSetting] = shared.Kafka.SchemaRegistryUrl }, Time),
        Time,
        TestContext.Current.CancellationToken);

    private static TimeProvider Time => TimeProvider.System;

    public void Dispose() => _registry.Dispose();

    // # stands for the prefix with the schema's id.
    [Theory]
    [InlineData(Avro, "-value", "", "auto", "#0E0261", FormatSource.Registry, false)]
    [InlineData(Avro, "-value", "", "unprefixed", "0E0261", FormatSource.Option, false)]
    [InlineData(Avro, "-value", "020262", "auto", "0E0261", FormatSource.Records, false)]
    [InlineData(Avro, "-value", "00086C616D70", "auto", "0E0261", FormatSource.Records, false)]
    [InlineData(Avro, "-value", "#020262 020262", "auto", "#0E0261", FormatSource.Registry, false)]
    [InlineData(Avro, "-value", "7B7D", "auto", "#0E0261", FormatSource.Registry, false)]
    [InlineData(Avro, "-value", "020262FF", "auto", "#0E0261", FormatSource.Registry, false)]
    [InlineData(Avro, "-value", "00000F4240020262 020262", "auto", "#0E0261", FormatSource.Registry, false)]
    [InlineData(Avro, "-value", "FF 7B7D 020262", "auto", "0E0261", FormatSource.Records, true)]
    [InlineData(Avro, ".Item", "#020262", "auto", "#0E0261", FormatSource.Records, false)]
    [InlineData(Proto, "-value", "0801", "auto", "0807120161", FormatSource.Records, false)]
    [InlineData(Proto, "-value", "#02020801", "schema", "#02020807120161", FormatSource.Option, false)]
    public async Task The_option_the_registry_and_the_stored_records_decide(
        string schema, string subjectEnd, string stored, string option, string expected, FormatSource source, bool warns)
    {
        string topic = await shared.CreateTopicAsync();
        var registered = new RemoteSchema(schema == Avro ? SchemaType.Avro : SchemaType.Protobuf, schema);
        string prefix = $"00{_registry.Register(topic + subjectEnd, registered, normalize: false).Id:X8}";
        StoredSample sample = await StoreAsync(topic, stored.Replace("#", prefix, StringComparison.Ordinal));
        var choice = new FormatChoice(PayloadFormats.Parse(option)!.Value);

        var format = TopicFormat.Decide(new RemoteSchemas(_registry, Time), topic, isKey: false, choice, sample);

        byte[] encoded = format.Encode(Encoding.UTF8.GetBytes(Item))!;
        Assert.Equal(expected.Replace("#", prefix, StringComparison.Ordinal), Convert.ToHexString(encoded));
        Assert.Equal((source, warns), (format.Source, format.Doubt is not null));
    }

    [Theory]
    [InlineData("0000000001020262", "schema ids")]
    [InlineData("0801", "binary")]
    [InlineData("7B7D", "^$")]
    public async Task Without_a_registry_text_stays_and_other_stored_records_give_a_warning(string stored, string warning)
    {
        string topic = await shared.CreateTopicAsync();

        var format = TopicFormat.Decide(registry: null, topic, isKey: false, stored: await StoreAsync(topic, stored));

        Assert.Equal("{}"u8.ToArray(), format.Encode("{}"u8));
        Assert.Matches(warning, format.Doubt ?? "");
    }

    [Fact]
    public void A_format_that_needs_a_missing_subject_names_it()
    {
        var choice = new FormatChoice(PayloadFormat.Unprefixed);

        var error = Assert.Throws<SchemaException>(() => TopicFormat.Decide(new(_registry, Time), "absent", isKey: true, choice));

        Assert.Contains("absent-key", error.Message);
    }

    private async Task<StoredSample> StoreAsync(string topic, string values)
    {
        foreach (string hex in values.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            await shared.Kafka.Topic(topic).ProduceBytesAsync(null, Convert.FromHexString(hex));
        }

        await using var setup = new GroupSetup(shared.Kafka);
        return await StoredSample.ReadAsync(setup.Client, topic, new FakeTimeProvider(), TestContext.Current.CancellationToken);
    }
}
