using System.Buffers.Binary;

namespace Compat.Platform.Network;

/// <summary>Recognizes another protocol by the four bytes that a Kafka client reads as the length of a response.</summary>
public static class ForeignResponse
{
    /// <summary>The description of a web server.</summary>
    public const string SpeaksHttp = "that port speaks HTTP, not the Kafka protocol";

    /// <summary>Whether the bytes begin a status line, or the bare error page that some web servers send instead.</summary>
    public static bool IsHttp(int length) => length == LengthOf("HTTP"u8) || length == LengthOf("<!DO"u8) || length == LengthOf("<htm"u8);

    /// <summary>Explains a length that is out of range.</summary>
    public static string Describe(int length) =>
        IsHttp(length) ? SpeaksHttp : $"it announced a response of {length} bytes, so the port may not speak the Kafka protocol";

    private static int LengthOf(ReadOnlySpan<byte> start) => BinaryPrimitives.ReadInt32BigEndian(start);
}
