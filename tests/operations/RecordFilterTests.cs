using System.Globalization;
using System.Text;
using Compat.Operations.Filtering;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;
using CsCheck;
using Record = Compat.Wire.Records.Record;

namespace Compat.Operations.Tests;

public class RecordFilterTests
{
    private const string Order = """
        { "id": 9007199254740993, "x": 1.10, "x": 2, "status": "Failed", "zip": "007", "city": "M\u00fcnchen \ud83d\ude00", "a.b": true, "none": null, "note": "say \"}\" now",
          "at": "2026-05-01T12:00:00Z", "url": "http://host/x", "items": [ { "sku": "a", "n": [1, 20] }, { "sku": "b" } ], "offset": -5e-1 }
        """;

    [Theory]
    [InlineData("failed MÜNCHEN 😀 customer 4bf9 trace -absent", "absent", "-failed")]
    [InlineData("key:42 key=customer-42 key!=x value:items key:*", "key=42", "key=null", "value=null")]
    [InlineData("header.trace:4BF header.trace=4bf9 header.gone=null header:trace -header.x:*", "header.x:4bf9", "header.gone:*", "header.gone=\"null\"")]
    [InlineData("id=9007199254740993 id>9007199254740992 x=1.1 x=2 x>=2 x<1.2 value.offset=-0.5", "id=9007199254740992", "x>2", "status>1")]
    [InlineData("status=Failed status==Failed status:fail status!=paid zip=007 zip<8 none=null a.b=true", "status=failed", "zip=7", "missing!=1", "status!=Failed")]
    [InlineData("items.sku=b items.0.sku=a items[1].sku=b items.n>19 items.n=1 items:*", "items.0.sku=b", "sku=a", "items.n>20")]
    [InlineData("at>2026-04 at<=2026-05-02 12:00 http://host \"status\":Failed", "at>2026-06", "http://other")]
    [InlineData("note=\"say \\\"}\\\" now\" -\"now say\"", "note=say")]
    [InlineData("partition:3 partition>2 -partition:0 offset:0 offset<1", "partition:30", "offset>0")]
    public void Terms_select_by_words_parts_and_fields(string matching, params string[] others)
    {
        Assert.True(Matches(matching, Order));
        Assert.All(others, filter => Assert.False(Matches(filter, Order)));
    }

    [Theory]
    [InlineData("2026-05-01T09:00:00Z", "at=2026-05-01 at<=2026-05-01 at>=2026-05-01 -at>2026-05-01 -at<2026-05-01 -at!=2026-05-01")]
    [InlineData("2026-05-02T00:00:00Z", "at>2026-05-01 -at=2026-05-01")]
    [InlineData("2026-05-31 23:59:59.999", "at=2026-05 at<=2026-05 at<2026-06 -at>2026-05")]
    [InlineData("2026-05-02T01:00:00+02:00", "at=2026-05-01 at=2026-05-01T23:00Z at<2026-05-01T19:00-05:00")]
    [InlineData("2026-05-01T12:00+02:00[Europe/Paris]", "at=2026-05-01T10:00:00.000Z")]
    [InlineData("2026-05-01-draft", "at!=2026-05-01 at:2026-05-01")]
    public void Times_in_plain_JSON_compare_as_times(string time, string terms) =>
        Assert.All(terms.Split(' '), term => Assert.True(Matches(term, $$"""{"at":"{{time}}"}""")));

    [Theory]
    [InlineData("\"country\":\"DE\"", true)]
    [InlineData("\"country\": \"DE\" key:42", true)]
    [InlineData("\"country\": \"DE\" key:43", false)]
    [InlineData("\"country\": \"Ann\"", false)]
    [InlineData("-\"country\":\"DE\"", false)]
    [InlineData("-\"country\":\"FR\"", true)]
    [InlineData("-\"country\": \"DE\"", false)]
    [InlineData("-\"country\": \"FR\"", true)]
    [InlineData("country\":\"D", true)]
    [InlineData("\"id\":-7,\"name\":\"Ann Lee\"", true)]
    [InlineData("\"customer\": {\n  \"id\": -7,\n  \"name\": \"Ann L", true)]
    [InlineData("\"offset\":\"+02\"", true)]
    [InlineData("\"name\":\"AnnLee\"", false)]
    public void A_piece_of_JSON_is_found_whatever_its_spacing(string filter, bool isFound)
    {
        const string Compact = """{"id":1,"customer":{"id":-7,"name":"Ann Lee","country":"DE"},"offset":"+02"}""";

        Assert.Equal(isFound, Matches(filter, Compact));
        Assert.Equal(isFound, Matches(filter, Compact.Replace(":", ": ").Replace(",", ", ")));
    }

    [Theory]
    [InlineData("msg=\"timed out\"", "level=error msg=\"timed out\"", "level=error msg=\"timed in\"")]
    [InlineData("<order id=\"7\"/>", "<a><order id=\"7\"/></a>", "<order id=\"8\"/>")]
    [InlineData("topic \"orders\".", "Unknown topic \"orders\".", "Unknown topic \"others\".")]
    [InlineData("[\"a\", \"b\"]", """{"tags": ["a", "b"]}""", """{"tags": ["a", "c"]}""")]
    [InlineData("\"id\": 7,", "{\n  \"id\" : 7,\n  \"n\" : 1\n}", "{\n  \"id\" : 77,\n  \"n\" : 1\n}")]
    [InlineData("-msg=\"late\"", "msg=\"early\"", "msg=\"late\"")]
    [InlineData("msg=\"late\"", """{"log":"msg=\"late\""}""", """{"msg":"early","log":"msg=\"late\""}""")]
    public void Pasted_text_is_found_with_its_quotes(string filter, string matching, string other)
    {
        Assert.True(Matches(filter, matching));
        Assert.False(Matches(filter, other));
    }

    [Fact]
    public void A_term_without_its_field_is_text_and_a_word_is_found_anywhere_in_a_large_value()
    {
        Assert.False(Matches("\"id\": 7", "Invalid: line 17"));
        Assert.True(Matches("level=error", "time=1 level=ERROR"));
        Assert.False(Matches("level=error", """{"level":"info","text":"level=error"}"""));
        Assert.All(Enumerable.Range(16_370, 60), at => Assert.True(Matches("überall", new string('x', at) + "\\u00dcberall" + new string('x', 20_000))));
    }

    [Fact]
    public void Numbers_compare_as_decimals()
    {
        Gen<string> numbers = Gen.Select(Gen.Int[-120, 120], Gen.OneOf("", ".0", ".05", ".50", ".5"), Gen.OneOf("", "e1", "E-2", "e+0"), (whole, part, power) => $"{whole}{part}{power}");
        Gen.Select(numbers, numbers).ForAll(
            (left, right) =>
            {
                int order = decimal.Parse(left, NumberStyles.Float, CultureInfo.InvariantCulture).CompareTo(decimal.Parse(right, NumberStyles.Float, CultureInfo.InvariantCulture));
                return Matches($"n{(order < 0 ? "<" : order > 0 ? ">" : "=")}{right} -n{(order < 0 ? ">=" : order > 0 ? "<=" : "!=")}{right}", $$"""{"n":{{left}}}""");
            },
            iter: 3000);
    }

    [Fact]
    public void No_filter_or_value_breaks_it()
    {
        Gen<string> texts = Gen.OneOf("a", ".", "0", "{", "}", "[", "]", "\"", "\\", "\\u", "d83d", ":", "=", "!", "<", "-", ",", " ", "\t", "e", "key", "\"a\":").Array[0, 12].Select(string.Concat);
        Gen.Select(texts, texts).ForAll(
            (filter, value) => Xunit.Record.Exception(() => Matches("a.0>1", value) | Matches("a:e", value) | Matches(filter, value)) is null or FormatException,
            iter: 10_000);
        Assert.False(Matches("a=1", new string('[', 100_000)));
        Assert.Throws<FormatException>(() => new RecordFilter(string.Join(' ', Enumerable.Repeat("a", RecordFilter.MaxTerms + 1))));
    }

    private static bool Matches(string text, string value)
    {
        var filter = new RecordFilter(text);
        using var builder = new RecordBatchBuilder();
        builder.Append(0, "customer-42"u8.ToArray(), Encoding.UTF8.GetBytes(value), new RecordHeader("trace", "4bf9"u8.ToArray()), new RecordHeader("gone", null));
        foreach (Record record in new RecordBatch(builder.Build()).Records())
        {
            return filter.Matches(3) && filter.Matches(record, new RecordText(new NoSchemas(), "t"));
        }

        throw new InvalidOperationException("The batch is empty.");
    }

    private sealed class NoSchemas : ISchemaLookup
    {
        public ParsedSchema Find(SchemaId id, string subject) => throw new SchemaException("There are no schemas.");
    }
}
