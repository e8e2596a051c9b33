using Compat.Brokers.Telemetry;
using Compat.Wire;

namespace Compat.Brokers.Tests.Telemetry;

public class OtlpReaderTests
{
    [Fact]
    public void Numbers_are_read_with_all_that_names_them()
    {
        List<OtlpPoint> points = OtlpReader.Read(OtlpMessage.Of(OtlpMessage.Gauge("a.b", 1.5, ("topic", "t")), OtlpMessage.Sum("c", 7, isDelta: true)));

        Assert.Equal([("a.b", 1.5, false, false), ("c", 7, true, true)], points.Select(point => (point.Name, point.Value, point.IsCounter, point.IsDelta)));
        Assert.Equal([("topic", "t")], points[0].Attributes);
        Assert.Equal([("client_rack", "r\"1\n")], points[1].Resource);
    }

    [Fact]
    public void Of_too_many_numbers_and_too_long_names_a_part_is_read()
    {
        byte[] metric = OtlpMessage.Gauge(new string('x', 1000), 1);
        List<OtlpPoint> points = OtlpReader.Read(OtlpMessage.Of([.. Enumerable.Repeat(metric, OtlpReader.MaxPoints + 1)]));
        Assert.Equal((OtlpReader.MaxPoints, OtlpPoint.MaxTextBytes), (points.Count, points[0].Name.Length));
    }

    [Theory]
    [InlineData("ffffffff")]
    [InlineData("0a05")]
    [InlineData("08")]
    [InlineData("0affffffffffffffffff01")]
    [InlineData("00")]
    [InlineData("0b")]
    public void A_malformed_OTLP_message_is_refused(string bytes) => Assert.Throws<WireFormatException>(() => OtlpReader.Read(Convert.FromHexString(bytes)));

    [Fact]
    public void Mutated_messages_are_read_or_refused()
    {
        byte[] message = OtlpMessage.Of(OtlpMessage.Gauge("a.b", 1.5, ("topic", "t"), ("partition", "1")), OtlpMessage.Sum("c", 7));
        var random = new Random(TestSeeds.One(714));
        int refused = 0;
        for (int i = 0; i < 50_000; i++)
        {
            byte[] mutated = [.. message];
            for (int j = random.Next(1, 3); j > 0; j--)
            {
                mutated[random.Next(mutated.Length)] = (byte)random.Next(256);
            }

            try
            {
                OtlpReader.Read(mutated.AsSpan(0, random.Next(4) > 0 ? mutated.Length : random.Next(mutated.Length))).ForEach(point => TelemetrySeries.Of(point, []));
            }
            catch (WireFormatException)
            {
                refused++;
            }
        }

        Assert.InRange(refused, 10_000, 45_000);
    }
}
