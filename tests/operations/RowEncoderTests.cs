using System.Text;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;

namespace Compat.Operations.Tests;

public sealed class RowEncoderTests
{
    [Theory]
    [InlineData("'int'", "2147483647")]
    [InlineData("['long','null']", "-999999999999999999")]
    [InlineData("'float'", "-0.0")]
    [InlineData("'double'", "1234567.890123456")]
    [InlineData("['null','boolean']", "True")]
    [InlineData("['null','string']", "a")]
    [InlineData("{'type':'enum','name':'E','symbols':['T','Z']}", "Z")]
    [InlineData("{'type':'string','logicalType':'uuid'}", "123e4567-e89b-12d3-a456-426614174000")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}", "-1.28")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':30,'scale':4}", "99999999999999.9")]
    [InlineData("{'type':'int','logicalType':'date'}", "1968-02-29")]
    [InlineData("{'type':'long','logicalType':'timestamp-millis'}", "1969-12-31T23:59:59.999Z")]
    [InlineData("{'type':'long','logicalType':'timestamp-micros'}", "0001-01-31 12:30:00.123456+02:00")]
    [InlineData("{'type':'long','logicalType':'local-timestamp-millis'}", "2026-03-29 02:30:00")]
    public void The_direct_encoding_of_a_cell_equals_that_through_JSON(string type, string usual)
    {
        const string Signs = "0123456789-+.: TZe";
        var random = new Random(TestSeeds.One(1));
        string record = $"{{'type':'record','name':'R','fields':[{{'name':'a','type':{type}}}]}}";
        RowEncoder direct = EncoderOf(record);

        // A record inside a union takes the general path, and gets one more byte for its branch.
        RowEncoder general = EncoderOf($"['null',{record}]");
        Assert.Matches("^[0-9A-F]+$", Encode(direct, usual, skipped: 0));
        for (int i = 0; i < 200; i++)
        {
            int at = random.Next(usual.Length);
            string cell = usual.Remove(at, random.Next(2)).Insert(at, Signs.Substring(random.Next(Signs.Length), random.Next(2)));
            Assert.Equal((cell, Encode(general, cell, skipped: 1)), (cell, Encode(direct, cell, skipped: 0)));
        }
    }

    [Theory]
    [InlineData("'double'", ".097", "0.097")]
    [InlineData("['null','float']", "-.5E2", "-50")]
    [InlineData("'int'", "+007", "7")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}", "5.", "5")]
    [InlineData("'double'", ".", null)]
    [InlineData("'double'", "-", null)]
    [InlineData("'double'", "e5", null)]
    [InlineData("{'type':'int','logicalType':'time-millis'}", "0930", null)]
    public void A_number_needs_no_JSON_syntax(string type, string cell, string? number)
    {
        RowEncoder encoder = EncoderOf($"{{'type':'record','name':'R','fields':[{{'name':'a','type':{type}}}]}}");

        Assert.Matches(number is null ? "[a-z]" : $"^{Encode(encoder, number, skipped: 0)}$", Encode(encoder, cell, skipped: 0));
    }

    private static RowEncoder EncoderOf(string schema) =>
        new(AvroSchema.Parse(new SchemaSource(schema.Replace('\'', '"'), [])), message: null, ["a"], keyColumn: null);

    private static string Encode(RowEncoder encoder, string cell, int skipped)
    {
        try
        {
            var row = new CsvRow(["a"], [cell == "" ? null : Encoding.UTF8.GetBytes(cell)]);
            return Convert.ToHexString(encoder.Encode(row, new PayloadEncoder(), ValueForm.Logical)!.Value.Span[skipped..]);
        }
        catch (SchemaException e)
        {
            return e.Message;
        }
    }
}
