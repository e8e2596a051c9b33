using System.Globalization;
using Compat.Wire;

namespace Compat.Brokers.Telemetry;

/// <summary>
/// Reads OpenTelemetry's MetricsData from Protocol Buffers. It reads gauges and sums with their names and attributes, and skips
/// histograms and all other fields.
/// </summary>
internal static class OtlpReader
{
    /// <summary>The maximum number of points per message; the rest are skipped. A point can be only a few bytes long.</summary>
    public const int MaxPoints = 10_000;

    private const int Delta = 1;
    private const int GaugeField = 5;
    private const int SumField = 7;

    /// <summary>Reads the data points of a message.</summary>
    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static List<OtlpPoint> Read(ReadOnlySpan<byte> message)
    {
        List<OtlpPoint> points = [];
        for (var resources = new OtlpFields(message); resources.Next(1, out ReadOnlySpan<byte> resource);)
        {
            ReadResource(resource, points);
        }

        return points;
    }

    // ResourceMetrics. The client's attributes may follow its metrics.
    private static void ReadResource(ReadOnlySpan<byte> message, List<OtlpPoint> points)
    {
        (string, string)[] client = ReadAttributes(OtlpFields.Last(message, 1).Bytes(), 1);
        for (var scopes = new OtlpFields(message); scopes.Next(2, out ReadOnlySpan<byte> scope);)
        {
            for (var metrics = new OtlpFields(scope); metrics.Next(2, out ReadOnlySpan<byte> metric);)
            {
                string name = OtlpFields.Last(metric, 1).Text();
                ReadPoints(OtlpFields.Last(metric, GaugeField).Bytes(), name, client, points);
                ReadPoints(OtlpFields.Last(metric, SumField).Bytes(), name, client, points);
            }
        }
    }

    // Gauge and Sum.
    private static void ReadPoints(ReadOnlySpan<byte> message, string name, (string Name, string Value)[] client, List<OtlpPoint> points)
    {
        bool isDelta = OtlpFields.Last(message, 2).Varint() == Delta;
        bool isCounter = OtlpFields.Last(message, 3).Varint() != 0;
        for (var reader = new OtlpFields(message); points.Count < MaxPoints && reader.Next(1, out ReadOnlySpan<byte> point);)
        {
            if (ReadNumber(point) is { } value)
            {
                points.Add(new OtlpPoint(name, value, client, ReadAttributes(point, 7), isDelta, isCounter));
            }
        }
    }

    // The value of a NumberDataPoint.
    private static double? ReadNumber(ReadOnlySpan<byte> message)
    {
        double? value = null;
        for (var reader = new OtlpFields(message); reader.Next(out int field);)
        {
            value = field switch
            {
                4 => reader.Double(),
                6 => (long)reader.Fixed64(),
                _ => value,
            };
        }

        return value;
    }

    // A repeated KeyValue. The count is limited, because many labels make a metric unusable.
    private static (string Name, string Value)[] ReadAttributes(ReadOnlySpan<byte> message, int field)
    {
        List<(string Name, string Value)> attributes = [];
        for (var reader = new OtlpFields(message); attributes.Count < OtlpPoint.MaxAttributes && reader.Next(field, out ReadOnlySpan<byte> pair);)
        {
            attributes.Add((OtlpFields.Last(pair, 1).Text(), ReadValue(OtlpFields.Last(pair, 2).Bytes())));
        }

        return [.. attributes];
    }

    // AnyValue, without lists and maps.
    private static string ReadValue(ReadOnlySpan<byte> message)
    {
        string value = "";
        for (var reader = new OtlpFields(message); reader.Next(out int field);)
        {
            value = field switch
            {
                1 => reader.Text(),
                2 => reader.Varint() != 0 ? "true" : "false",
                3 => ((long)reader.Varint()).ToString(CultureInfo.InvariantCulture),
                4 => reader.Double().ToString(CultureInfo.InvariantCulture),
                _ => value,
            };
        }

        return value;
    }
}

/// <summary>A data point that a client pushed.</summary>
/// <param name="Name">The name of its metric.</param>
/// <param name="Value">Its value.</param>
/// <param name="Resource">The client's attributes.</param>
/// <param name="Attributes">The attributes that distinguish it within the metric.</param>
/// <param name="IsDelta">Whether the value is the change since the last push.</param>
/// <param name="IsCounter">Whether the metric is monotonic.</param>
internal sealed record OtlpPoint(
    string Name, double Value, (string Name, string Value)[] Resource, (string Name, string Value)[] Attributes, bool IsDelta = false, bool IsCounter = false)
{
    /// <summary>The maximum number of attributes of a point, and separately of its client.</summary>
    public const int MaxAttributes = 8;

    /// <summary>The longest name or value in bytes; the rest is cut off.</summary>
    public const int MaxTextBytes = 250;
}
