using System.Text;

namespace Compat.Simulation.Compaction;

/// <summary>A record of a compacted log. Its key and value have one character for each byte, and a tombstone has no value.</summary>
internal sealed record StoredRecord(long Offset, long Timestamp, string Key, string? Value)
{
    public static string TextOf(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    /// <summary>A key or value for a message. Those of the coordinators are binary.</summary>
    public static string Show(string? text) => text is null ? "nothing" : $"\"{Uri.EscapeDataString(text)}\"";
}
