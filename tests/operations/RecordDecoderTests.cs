using System.Text;
using Compat.Operations.Filtering;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;
using Record = Compat.Wire.Records.Record;

namespace Compat.Operations.Tests;

public class RecordDecoderTests
{
    [Fact]
    public void PayloadText_decodes_only_the_start_of_a_huge_array_for_a_preview()
    {
        const int Items = 1 << 17;
        var text = new PayloadText(new OneSchema("""{"type":"array","items":"null"}"""), "t", isKey: false);
        using var builder = new RecordBatchBuilder();
        builder.Append(0, null, WireFormat.WithPrefix(1, [0x80, 0x80, 0x10, 0]));

        foreach (Record record in new RecordBatch(builder.Build()).Records())
        {
            Assert.InRange(text.StartOf(record, 1024).Length, 1025, 16_384);
            Assert.Equal((Items * "null,".Length) + 1, text.Of(record).Length);
            text.Reset();
            Assert.InRange(text.StartOf(record, 1024).Length, 1025, 16_384);
        }

        Assert.Equal(SchemaType.Avro, text.Type);
    }

    [Theory]
    [InlineData(true, """{"n":{"int":1}}""")]
    [InlineData(false, """{"A":{"n":{"int":1}}}""")]
    public void RecordDecoder_can_omit_the_branch_of_only_the_outermost_union(bool omits, string expected)
    {
        var schemas = new OneSchema("""["int",{"type":"record","name":"A","fields":[{"name":"n","type":["null","int"]}]}]""");
        var decoder = new RecordDecoder(schemas, isKey: false) { OmitsOuterBranch = omits };
        using var builder = new RecordBatchBuilder();
        builder.Append(0, null, WireFormat.WithPrefix(1, [2, 2, 2]));

        foreach (Record record in new RecordBatch(builder.Build()).Records())
        {
            Assert.True(decoder.TryDecode(record, "t"));
        }

        Assert.Equal(expected, Encoding.UTF8.GetString(decoder.Json));
    }

    private sealed class OneSchema(string text) : ISchemaLookup
    {
        public ParsedSchema Find(SchemaId id, string subject) => AvroSchema.Parse(new SchemaSource(text, []));
    }
}
