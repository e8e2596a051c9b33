using System.Buffers.Binary;
using System.Text;

namespace Compat.Brokers.Tests.Telemetry;

/// <summary>Writes messages of OpenTelemetry as clients do.</summary>
internal static class OtlpMessage
{
    public static byte[] Of(params byte[][] metrics) => Field(1, [.. Field(1, Field(1, Attribute("client_rack", "r\"1\n"))), .. Field(2, [.. metrics.SelectMany(metric => Field(2, metric))])]);

    public static byte[] Gauge(string name, double value, params (string Name, string Value)[] attributes) =>
        [.. Field(1, Encoding.UTF8.GetBytes(name)), .. Field(5, Field(1, Point(value, attributes)))];

    public static byte[] Sum(string name, double value, bool isDelta = false) =>
        [.. Field(1, Encoding.UTF8.GetBytes(name)), .. Field(7, [.. Field(1, Point(value, [])), 2 << 3, (byte)(isDelta ? 1 : 2), 3 << 3, 1])];

    public static byte[] Field(int number, byte[] content)
    {
        List<byte> field = [(byte)((number << 3) | 2)];
        int length = content.Length;
        for (; length >= 0x80; length >>= 7)
        {
            field.Add((byte)(length | 0x80));
        }

        return [.. field, (byte)length, .. content];
    }

    private static byte[] Point(double value, (string Name, string Value)[] attributes)
    {
        byte[] number = new byte[sizeof(double)];
        BinaryPrimitives.WriteDoubleLittleEndian(number, value);
        return [(4 << 3) | 1, .. number, .. attributes.SelectMany(attribute => Field(7, Attribute(attribute.Name, attribute.Value)))];
    }

    private static byte[] Attribute(string name, string value) =>
        [.. Field(1, Encoding.UTF8.GetBytes(name)), .. Field(2, Field(1, Encoding.UTF8.GetBytes(value)))];
}
