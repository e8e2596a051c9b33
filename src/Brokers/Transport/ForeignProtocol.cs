using System.Text;
using Compat.Platform.Network;

namespace Compat.Brokers.Transport;

/// <summary>Recognizes other protocols on a Kafka port by their first four bytes.</summary>
internal static class ForeignProtocol
{
    /// <summary>Four capital letters, read as a length, are more than this.</summary>
    public const int BelowHttp = 1 << 30;

    // The type of a handshake record, 22, and the major version, which is 3 from SSL 3.0 to TLS 1.3.
    private const int TlsHandshake = 0x1603;

    private static readonly string[] HttpMethods = ["GET ", "POST", "PUT ", "HEAD", "DELE", "OPTI", "PATC", "CONN", "PRI "];

    /// <summary>Describes the protocol of four bytes that are not a request length; null if it is unknown.</summary>
    public static CloseReason? Describe(int firstBytes, SecurityProtocol expected)
    {
        if (firstBytes >> 16 == TlsHandshake)
        {
            string name = SecurityProtocols.NameOf(expected);
            return new CloseReason(CloseKind.TlsMismatch, $"a TLS handshake arrived at a {name} listener (clients need security.protocol={name})");
        }

        return IsHttp(firstBytes)
            ? CloseReason.Other("an HTTP request arrived at a listener for the Kafka protocol; metrics and health are on metrics.port")
            : null;
    }

    /// <summary>Whether the bytes begin an HTTP request.</summary>
    public static bool IsHttp(int firstBytes) =>
        HttpMethods.Contains(Encoding.Latin1.GetString([(byte)(firstBytes >> 24), (byte)(firstBytes >> 16), (byte)(firstBytes >> 8), (byte)firstBytes]));
}
