using System.Buffers.Text;
using System.Text;
using System.Text.Json;

namespace Compat.Security.OAuth;

/// <summary>
/// A JSON web token in its compact form (RFC 7515): a header, claims and a signature in Base64, with points between them. It is what somebody sent: nothing in
/// it is true before it is checked.
/// </summary>
internal sealed class WebToken(JsonElement header, JsonElement claims, byte[] signedText, byte[] signature)
{
    private const int Parts = 3;

    // What comes after it has no place in a date.
    private const double LastSecond = 253_402_300_799;

    /// <summary>How it is signed.</summary>
    public string? Algorithm => header.Text("alg");

    /// <summary>With which key it is signed; null if it does not say.</summary>
    public string? KeyId => header.Text("kid");

    /// <summary>Whether it may only be taken by those who understand more than this.</summary>
    public bool HasCriticalHeaders => header.TryGetProperty("crit", out _);

    /// <summary>What the signature is of.</summary>
    public byte[] SignedText => signedText;

    /// <summary>The signature; empty if there is none.</summary>
    public byte[] Signature => signature;

    /// <summary>Takes a token apart; null if it is none.</summary>
    public static WebToken? TryRead(string text)
    {
        string[] parts = text.Split('.');
        return parts.Length == Parts && TryDecode(parts[0]) is { } header && TryDecode(parts[1]) is { } claims && TryDecode(parts[2]) is { } signature
            && JsonText.TryReadObject(header) is { } headerObject && JsonText.TryReadObject(claims) is { } claimsObject
            ? new WebToken(headerObject, claimsObject, Encoding.ASCII.GetBytes($"{parts[0]}.{parts[1]}"), signature)
            : null;
    }

    /// <summary>Writes a token without its signature.</summary>
    public static string Write(ReadOnlySpan<byte> header, ReadOnlySpan<byte> claims) => $"{Base64Url.EncodeToString(header)}.{Base64Url.EncodeToString(claims)}";

    /// <summary>A claim that is a text; null if it is none.</summary>
    public string? Text(string claim) => claims.Text(claim);

    /// <summary>A claim that is a text or a list of them; null if there is none, or if it is anything else.</summary>
    public IReadOnlyList<string>? Texts(string claim) =>
        !claims.TryGetProperty(claim, out JsonElement value) ? null
        : value.ValueKind == JsonValueKind.String ? [value.GetString()!]
        : value.ValueKind == JsonValueKind.Array && value.EnumerateArray().All(element => element.ValueKind == JsonValueKind.String)
            ? [.. value.EnumerateArray().Select(element => element.GetString()!)]
            : null;

    /// <summary>Whether there is a claim.</summary>
    public bool Has(string claim) => claims.TryGetProperty(claim, out JsonElement value) && value.ValueKind != JsonValueKind.Null;

    /// <summary>A claim that is a time, in seconds since 1970; null if it is none.</summary>
    public DateTimeOffset? Time(string claim) =>
        claims.TryGetProperty(claim, out JsonElement value) && value.ValueKind == JsonValueKind.Number && value.TryGetDouble(out double seconds) && seconds >= 0
            ? DateTimeOffset.UnixEpoch.AddSeconds(Math.Min(seconds, LastSecond))
            : null;

    private static byte[]? TryDecode(string part) => Base64Url.IsValid(part) ? Base64Url.DecodeFromChars(part) : null;
}
