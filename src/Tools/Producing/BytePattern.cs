using System.Text;
using System.Text.RegularExpressions;

namespace Compat.Tools.Producing;

/// <summary>A regular expression that splits bytes. It reads them as Latin-1, so that a match is a range of the bytes and invalid UTF-8 survives.</summary>
internal sealed class BytePattern
{
    /// <summary>The limit for finding one separator. A pattern that backtracks can take years for a short line.</summary>
    private const int TimeoutSeconds = 5;

    private readonly Regex _regex;
    private readonly string _name;

    /// <exception cref="FormatException">The pattern is invalid.</exception>
    public BytePattern(string name, string pattern)
    {
        _name = name;
        try
        {
            // In this mode, \s and \w match only ASCII, as in Java.
            string latin1 = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(pattern));
            _regex = new Regex(latin1, RegexOptions.ECMAScript, TimeSpan.FromSeconds(TimeoutSeconds));
        }
        catch (ArgumentException e)
        {
            throw new FormatException($"{name} is not a regular expression: {e.Message}", e);
        }
    }

    /// <summary>The parts between matches. As in Java, separators at the end add no part.</summary>
    public List<ReadOnlyMemory<byte>> Split(ReadOnlyMemory<byte> bytes)
    {
        List<ReadOnlyMemory<byte>> parts = [];
        try
        {
            foreach (Range range in _regex.EnumerateSplits(Encoding.Latin1.GetString(bytes.Span)))
            {
                parts.Add(bytes[range]);
            }
        }
        catch (RegexMatchTimeoutException e)
        {
            throw new FormatException($"{_name} took more than {TimeoutSeconds} s to match. Use a simpler regular expression.", e);
        }

        while (!bytes.IsEmpty && parts is [.., { IsEmpty: true }])
        {
            parts.RemoveAt(parts.Count - 1);
        }

        return parts;
    }
}
