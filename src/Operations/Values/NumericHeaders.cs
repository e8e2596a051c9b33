using System.Globalization;
using System.Numerics;
using System.Text;
using Compat.Operations.Records;
using Compat.Wire.Records;

namespace Compat.Operations.Values;

/// <summary>The headers of dead letters and retries in which Spring stores big-endian integers.</summary>
public static class NumericHeaders
{
    private static readonly byte[][] Names = Array.ConvertAll(
        [
            "kafka_dlt-original-partition", "kafka_dlt-original-offset", "kafka_dlt-original-timestamp",
            "kafka_original-partition", "kafka_original-offset", "kafka_original-timestamp", "kafka_deliveryAttempt",
            "retry_topic-attempts", "retry_topic-original-timestamp", "retry_topic-backoff-timestamp",
            "x-original-partition", "x-original-offset", "x-original-timestamp",
        ],
        (string name) => Encoding.UTF8.GetBytes(name));

    /// <summary>The digits of such a header; null for any other. Other frameworks write text under the same names.</summary>
    public static string? NumberOf(RecordHeaderView header)
    {
        if (header.Value.Length > sizeof(long) || RecordLineWriter.IsText(header.Value))
        {
            return null;
        }

        foreach (byte[] name in Names)
        {
            if (header.Key.SequenceEqual(name))
            {
                return ((long)new BigInteger(header.Value, isBigEndian: true)).ToString(CultureInfo.InvariantCulture);
            }
        }

        return null;
    }

    /// <summary>The digits of such a header, or else the header's bytes.</summary>
    public static ReadOnlySpan<byte> TextOf(RecordHeaderView header) =>
        NumberOf(header) is { } number ? Encoding.UTF8.GetBytes(number) : header.Value;
}
