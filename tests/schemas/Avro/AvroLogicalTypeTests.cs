using System.Globalization;
using System.Numerics;
using Avro;
using Avro.Generic;
using Avro.IO;
using Compat.Schemas.Formats;
using static Compat.Schemas.Tests.Avro.AvroText;

namespace Compat.Schemas.Tests.Avro;

public class AvroLogicalTypeTests
{
    private const string Price = "{'type':'bytes','logicalType':'decimal','precision':10,'scale':2}";
    private const string WidePrice = "{'type':'bytes','logicalType':'decimal','precision':38,'scale':2}";
    private const string Date = "{'type':'int','logicalType':'date'}";
    private const string Instant = "{'type':'long','logicalType':'timestamp-millis'}";
    private const string Nanos = "{'type':'long','logicalType':'timestamp-nanos'}";
    private const string Variable = "{'type':'record','name':'io.debezium.data.VariableScaleDecimal',"
        + "'fields':[{'name':'scale','type':'int'},{'name':'value','type':'bytes'}]}";

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Logical_values_agree_with_Apache_Avro_in_both_directions(int seed)
    {
        var random = new Random(seed);
        for (int round = 0; round < 1000; round++)
        {
            (string type, object value, string json) = NextSample(random);
            string text = Record($"{{'name':'v','type':{(random.Next(2) == 0 ? type : $"['null',{type}]")}}}");
            var theirs = (RecordSchema)Schema.Parse(Quoted(text));
            var record = new GenericRecord(theirs);
            record.Add("v", value);
            using var written = new MemoryStream();
            new GenericWriter<GenericRecord>(theirs).Write(record, new BinaryEncoder(written));

            Assert.Equal(Quoted($"{{'v':{json}}}"), Decode(Parse(text), written.ToArray(), ValueForm.Logical));

            using var encoded = new MemoryStream(Encode(Parse(text), $"{{'v':{json}}}", ValueForm.Either));
            Assert.Equal(written.ToArray(), encoded.ToArray());
            object read = new GenericReader<GenericRecord>(theirs, theirs).Read(null!, new BinaryDecoder(encoded))["v"];
            Assert.Equal(value, read is DateTime time ? time.ToUniversalTime() : read);
        }
    }

    [Theory]
    [InlineData(Price, "07CF", "19.99")]
    [InlineData(Nanos, "01", "'1969-12-31T23:59:59.999999999Z'")]
    [InlineData(Instant, "FEFFFFFFFFFFFFFFFF01", "9223372036854775807")]
    [InlineData(Variable, "060205", "0.005")]
    [InlineData(Variable, "0302FF", "-1E+2")]
    [InlineData($"['string',{Date}]", "0202", "{'int':'1970-01-02'}")]
    [InlineData("{'type':'bytes','logicalType':'big-decimal'}", "0407D004", "20.00")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':1,'scale':2}", "35", "'5'")]
    [InlineData("{'type':'bytes','connect.name':'org.apache.kafka.connect.data.Decimal','connect.parameters':{'scale':'1'}}", "0F", "1.5")]
    [InlineData("{'type':'long','connect.name':'io.debezium.time.MicroTimestamp'}", "02", "'1970-01-01T00:00:00.000001'")]
    [InlineData("{'type':'long','connect.name':'io.debezium.time.MicroTime'}", "01", "-1")]
    [InlineData("{'type':'string','connect.name':'io.debezium.time.Date'}", "0261", "'a'")]
    [InlineData(
        "{'type':'fixed','name':'U','size':16,'logicalType':'uuid'}",
        "000102030405060708090A0B0C0D0E0F",
        "'00010203-0405-0607-0809-0a0b0c0d0e0f'")]
    [InlineData(
        "{'type':'fixed','name':'D','size':12,'logicalType':'duration'}",
        "010000000200000003000000",
        "{'months':1,'days':2,'milliseconds':3}")]
    public void A_decoded_value_is_encoded_to_the_same_bytes(string type, string hex, string json)
    {
        Assert.Equal(Quoted(json), Decode(Parse(type), Convert.FromHexString(hex), ValueForm.Logical));
        Assert.Equal(hex, Convert.ToHexString(Encode(Parse(type), json, ValueForm.Either)));
    }

    [Theory]
    [InlineData(Price, "'19.99'", ValueForm.Either, "19.99")]
    [InlineData(Price, @"'\u0007\u00CF'", ValueForm.Either, "19.99")]
    [InlineData(Price, "'5'", ValueForm.Logical, "5.00")]
    [InlineData(Price, "'5'", ValueForm.Underlying, "0.53")]
    [InlineData($"['null',{Instant}]", "{'long':1}", ValueForm.Either, "'1970-01-01T00:00:00.001Z'")]
    [InlineData(Instant, "253402300799999", ValueForm.Either, "'9999-12-31T23:59:59.999Z'")]
    [InlineData(Date, "-719162", ValueForm.Either, "'0001-01-01'")]
    [InlineData(Instant, "'2026-01-31 12:30-02:30'", ValueForm.Either, "'2026-01-31T15:00:00.000Z'")]
    public void Another_spelling_is_encoded_as_its_form_says(string type, string json, ValueForm form, string meaning) =>
        Assert.Equal(Quoted(meaning), Decode(Parse(type), Encode(Parse(type), json, form), ValueForm.Logical));

    [Theory]
    [InlineData(Price, "'5'", "ambiguous")]
    [InlineData(WidePrice, "'19.99'", "means 2114127281.21")]
    [InlineData(WidePrice, "'19,99 EUR'", "ambiguous")]
    [InlineData(Price, "''", "not a decimal")]
    [InlineData($"['null',{Price}]", "19.999", "decimal places")]
    [InlineData(Price, "1e999999999", "too large")]
    [InlineData(Variable, "1e-999999999", "scale beyond")]
    [InlineData(Date, "'2026-02-30'", "not a valid date")]
    [InlineData(Instant, "'2026-01-31T12:30:00'", "no time zone")]
    [InlineData(Instant, "'2026-01-31T12:30:00.0001Z'", "decimal places")]
    [InlineData(Nanos, "'2300-01-01T00:00Z'", "range")]
    [InlineData($"['string',{Date}]", "'2026-01-31'", "fits both")]
    [InlineData("{'type':'long','logicalType':'local-timestamp-millis'}", "'2026-01-31T12:30Z'", "has a time zone")]
    [InlineData("{'type':'string','logicalType':'uuid'}", "'a'", "not a UUID")]
    public void An_ambiguous_or_inexact_value_is_refused_with_the_reason(string type, string json, string reason) =>
        Refused(reason, () => Encode(Parse(type), json, ValueForm.Either));

    private static (string Type, object Value, string Json) NextSample(Random random)
    {
        // Many centuries from 1970, Apache.Avro's conversion can lose a millisecond.
        const long TwoCenturies = 200 * 365 * TimeSpan.TicksPerDay;
        long ticks = DateTime.UnixEpoch.Ticks + random.NextInt64(-TwoCenturies, TwoCenturies);
        bool isMillis = random.Next(2) == 0;
        var time = new DateTime(ticks - (ticks % (isMillis ? 10_000 : 10)), DateTimeKind.Utc);
        string unit = isMillis ? "millis" : "micros";
        string date = time.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        string clock = time.ToString(isMillis ? "HH:mm:ss.fff" : "HH:mm:ss.ffffff", CultureInfo.InvariantCulture);
        byte[] bytes = new byte[16];
        random.NextBytes(bytes);
        return random.Next(7) switch
        {
            0 => (Date, time.Date, $"'{date}'"),
            1 => ($"{{'type':'{(isMillis ? "int" : "long")}','logicalType':'time-{unit}'}}", time.TimeOfDay, $"'{clock}'"),
            2 => ($"{{'type':'long','logicalType':'timestamp-{unit}'}}", time, $"'{date}T{clock}Z'"),
            3 => ($"{{'type':'long','logicalType':'local-timestamp-{unit}'}}", time, $"'{date}T{clock}'"),
            4 => ("{'type':'string','logicalType':'uuid'}", new Guid(bytes), $"'{new Guid(bytes)}'"),
            _ => NextDecimal(random, new BigInteger(bytes.AsSpan(0, random.Next(1, 16)))),
        };
    }

    private static (string Type, object Value, string Json) NextDecimal(Random random, BigInteger unscaled)
    {
        int scale = random.Next(39);
        string storage = random.Next(2) == 0 ? "'bytes'" : "'fixed','name':'F','size':16";
        (BigInteger whole, BigInteger fraction) = BigInteger.DivRem(BigInteger.Abs(unscaled), BigInteger.Pow(10, scale));
        string places = scale == 0 ? "" : "." + fraction.ToString($"D{scale}", CultureInfo.InvariantCulture);
        string type = $"{{'type':{storage},'logicalType':'decimal','precision':38,'scale':{scale}}}";
        return (type, new AvroDecimal(unscaled, scale), $"{(unscaled < 0 ? "-" : "")}{whole}{places}");
    }
}
