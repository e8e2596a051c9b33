using Compat.Checking.Inputs;
using Compat.Schemas.Serdes;
using Compat.Testing;

namespace Compat.Checking.Tests.Inputs;

public sealed class RecordCodecTests
{
    [Fact]
    public async Task A_member_that_the_schema_drops_is_reported_once()
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        using var folder = new TemporaryDirectory();
        string schema = Path.Combine(folder.Path, "orders.avsc");
        await File.WriteAllTextAsync(schema, """{"type":"record","name":"Order","fields":[{"name":"n","type":"int"}]}""", cancellation);
        await using TestKafka kafka = await TestKafka.StartAsync(new() { From = [schema] }, cancellation);
        var samples = new Samples("orders.jsonl", """{"n":7,"coupon":"{id}"}""");
        List<string> warnings = [];
        using var codec = new RecordCodec(RecordCodec.RegistryAt(kafka.SchemaRegistryUrl), samples, PayloadFormat.Auto, warnings.Add, cancellation);

        codec.Encode(samples.Copy(0, codec.Ids.Add(0)));
        ReadOnlyMemory<byte>? value = codec.Encode(samples.Copy(0, codec.Ids.Add(1))).Value.Bytes;

        Assert.Equal("00000000010E", Convert.ToHexString(value!.Value.Span));
        Assert.Matches("line 1: .*\"coupon\" is dropped", Assert.Single(warnings));
    }
}
