using System.Globalization;
using System.Text;

namespace Compat.Brokers.Http;

/// <summary>What a request asks for.</summary>
/// <param name="Method">For example GET.</param>
/// <param name="Path">The path without its query.</param>
/// <param name="Headers">The header lines.</param>
/// <param name="Body">What it brings.</param>
internal readonly record struct HttpRequestLine(string Method, string Path, string[] Headers, ReadOnlyMemory<byte> Body)
{
    /// <summary>The largest head of a request that is read.</summary>
    public const int MaxHeadBytes = 8 * 1024;

    /// <summary>The largest body that is read.</summary>
    public const int MaxBodyBytes = 64 * 1024;

    /// <summary>The value of a header; null if the request has none.</summary>
    public string? Header(string name) =>
        Array.Find(Headers, line => line.StartsWith(name + ":", StringComparison.OrdinalIgnoreCase))?[(name.Length + 1)..].Trim();

    /// <summary>Reads a request; null when it is none, is too long, or the client has gone.</summary>
    public static async Task<HttpRequestLine?> ReadAsync(Stream input, CancellationToken cancellation)
    {
        byte[] head = new byte[MaxHeadBytes];
        int length = 0;
        while (length < head.Length)
        {
            int read = await input.ReadAsync(head.AsMemory(length), cancellation);
            if (read == 0)
            {
                return null;
            }

            length += read;
            int end = head.AsSpan(0, length).IndexOf("\r\n\r\n"u8);
            if (end >= 0)
            {
                string[] lines = Encoding.ASCII.GetString(head, 0, end).Split("\r\n");
                return Parse(lines) is { } request && await ReadBodyAsync(request, input, head.AsMemory((end + 4)..length), cancellation) is { } body
                    ? request with { Body = body }
                    : null;
            }
        }

        return null;
    }

    /// <summary>Reads the body; null if it is too long or malformed.</summary>
    private static async Task<ReadOnlyMemory<byte>?> ReadBodyAsync(HttpRequestLine request, Stream input, ReadOnlyMemory<byte> begun, CancellationToken cancellation)
    {
        if (request.Header("Transfer-Encoding") is not null)
        {
            return await ChunkedBody.ReadAsync(input, begun, MaxBodyBytes, cancellation);
        }

        if (!int.TryParse(request.Header("Content-Length") ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out int bytes) || bytes > MaxBodyBytes)
        {
            return null;
        }

        byte[] body = new byte[bytes];
        int there = Math.Min(bytes, begun.Length);
        begun[..there].CopyTo(body);
        await input.ReadExactlyAsync(body.AsMemory(there), cancellation);
        return body;
    }

    private static HttpRequestLine? Parse(string[] lines)
    {
        string[] parts = lines[0].Split(' ');
        return parts.Length == 3 && parts[2].StartsWith("HTTP/1.", StringComparison.Ordinal)
            ? new HttpRequestLine(parts[0], parts[1].Split('?')[0], lines[1..], default)
            : null;
    }
}
