using System.Text;
using System.Text.RegularExpressions;

namespace Compat.Tools.Producing;

/// <summary>A regular expression that splits bytes. It reads them as Latin-1, so that a match is a range of the bytes and invalid UTF-8 survives.</summary>
internal sealed class BytePattern
{
    private readonly Regex _regex;

    /// <exception cref="FormatException">The pattern is invalid.</exception>
    public BytePattern(string name, string pattern)
    {
        try
        {
            // In this mode, \s and \w match only ASCII, as in Java.
            _regex = new Regex(Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(pattern)), RegexOptions.ECMAScript);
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
        foreach (Range range in _regex.EnumerateSplits(Encoding.Latin1.GetString(bytes.Span)))
        {
            parts.Add(bytes[range]);
        }

        while (!bytes.IsEmpty && parts is [.., { IsEmpty: true }])
        {
            parts.RemoveAt(parts.Count - 1);
        }

        return parts;
    }
}
