using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Compat.Security.OAuth;

/// <summary>An answer over HTTP/1.1.</summary>
/// <param name="Status">The status code; 0 if there is no answer.</param>
/// <param name="Body">The content.</param>
/// <param name="Problem">Why it is of no use, in a line without secrets; null if it is.</param>
internal sealed record HttpReply(int Status, ReadOnlyMemory<byte> Body, string? Problem)
{
    private const int MostErrorCharacters = 100;
    private const int MostInterimAnswers = 10;

    /// <summary>Whether the same request may do better a moment later.</summary>
    public bool MayBeRepeated => Problem is not null && Status is < 400 or 408 or 425 or 429 or >= 500 and not (501 or 505);

    /// <summary>No answer.</summary>
    public static HttpReply Failed(string problem) => new(0, default, problem);

    /// <summary>Reads an answer; null as long as it is not whole.</summary>
    /// <param name="bytes">What has been received.</param>
    /// <param name="hasEnded">Whether nothing more comes.</param>
    /// <exception cref="FormatException">It is none.</exception>
    public static HttpReply? TryRead(ReadOnlySpan<byte> bytes, bool hasEnded) => TryRead(bytes, hasEnded, MostInterimAnswers);

    private static HttpReply? TryRead(ReadOnlySpan<byte> bytes, bool hasEnded, int interimAnswers)
    {
        int headEnd = bytes.IndexOf("\r\n\r\n"u8);
        if (headEnd < 0)
        {
            return null;
        }

        string[] head = Encoding.Latin1.GetString(bytes[..headEnd]).Split("\r\n");
        string[] first = head[0].Split(' ');
        if (first.Length < 2 || !first[0].StartsWith("HTTP/1.", StringComparison.Ordinal)
            || !int.TryParse(first[1], NumberStyles.None, CultureInfo.InvariantCulture, out int status) || status is < 100 or > 599)
        {
            throw new FormatException("its answer is not HTTP");
        }

        ReadOnlySpan<byte> rest = bytes[(headEnd + 4)..];
        if (status < 200)
        {
            // It says only that the answer comes.
            return interimAnswers > 0 ? TryRead(rest, hasEnded, interimAnswers - 1) : throw new FormatException("it announces an answer again and again");
        }

        string? length = HeaderIn(head, "Content-Length");
        byte[]? body = HeaderIn(head, "Transfer-Encoding") is { } encoding
                ? encoding.Equals("chunked", StringComparison.OrdinalIgnoreCase) ? TryJoin(rest) : throw new FormatException($"its answer has an encoding that was not asked for")
            : length is null ? hasEnded ? rest.ToArray() : null
            : !int.TryParse(length, NumberStyles.None, CultureInfo.InvariantCulture, out int count) ? throw new FormatException("its answer has no length")
            : rest.Length >= count ? rest[..count].ToArray() : null;
        return body is null ? null : new HttpReply(status, body, ProblemOf(status, body));
    }

    private static string? HeaderIn(string[] head, string name) => head.Skip(1)
        .Select(line => line.Split(':', 2))
        .FirstOrDefault(parts => parts.Length == 2 && parts[0].Equals(name, StringComparison.OrdinalIgnoreCase))?[1].Trim();

    /// <summary>Joins the pieces of a body, each with its length in front; null if the last one is not there.</summary>
    private static byte[]? TryJoin(ReadOnlySpan<byte> rest)
    {
        List<byte> body = [];
        while (true)
        {
            int lineEnd = rest.IndexOf("\r\n"u8);
            if (lineEnd < 0)
            {
                return null;
            }

            string size = Encoding.Latin1.GetString(rest[..lineEnd]).Split(';')[0].Trim();
            if (!int.TryParse(size, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out int count) || count < 0)
            {
                throw new FormatException("a piece of its answer has no length");
            }

            rest = rest[(lineEnd + 2)..];
            if (count == 0)
            {
                return [.. body];
            }

            if (rest.Length - 2 < count)
            {
                return null;
            }

            body.AddRange(rest[..count]);
            rest = rest[(count + 2)..];
        }
    }

    /// <summary>Identity providers say in a word what they do not like (RFC 6749). The rest of such an answer may be anything.</summary>
    private static string? ProblemOf(int status, byte[] body)
    {
        if (status is 200 or 201)
        {
            return null;
        }

        string word = JsonText.TryReadObject(body) is JsonElement error ? error.Text("error") ?? "" : "";
        word = string.Concat(word.Take(MostErrorCharacters).Where(character => char.IsAsciiLetterOrDigit(character) || character is '_' or '-' or '.'));
        return status is >= 300 and < 400 ? $"it answers with {status}, and redirections are not followed" : $"it answers with {status}{(word.Length > 0 ? $" ({word})" : "")}";
    }
}
