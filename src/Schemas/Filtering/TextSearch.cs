using System.Text;
using System.Text.Unicode;

namespace Compat.Schemas.Filtering;

/// <summary>Finds a word in UTF-8 or binary data without regard to case, also where JSON escapes its characters. One thread at a time may use it.</summary>
internal sealed class TextSearch(string word)
{
    private const int PieceBytes = 16 << 10;

    private readonly byte[] _bytes = Encoding.UTF8.GetBytes(word);
    private readonly bool _hasCase = word.ToUpperInvariant() != word.ToLowerInvariant();
    private char[] _characters = [];
    private byte[] _unescaped = [];

    public bool IsIn(ReadOnlySpan<byte> text)
    {
        // Pieces bound the buffers. They overlap by the longest form of the word, in which each character is an escape.
        for (int length = PieceBytes + (6 * word.Length); text.Length > length; text = text[PieceBytes..])
        {
            if (IsInPiece(text[..length]))
            {
                return true;
            }
        }

        return text.Length >= word.Length && IsInPiece(text);
    }

    private bool IsInPiece(ReadOnlySpan<byte> text)
    {
        if (_characters.Length < text.Length)
        {
            (_characters, _unescaped) = (new char[2 * text.Length], new byte[2 * text.Length]);
        }

        return IsInPlain(text) || (text.Contains((byte)'\\') && IsInPlain(JsonText.Unescape(text, _unescaped)));
    }

    private bool IsInPlain(ReadOnlySpan<byte> text)
    {
        if (!_hasCase)
        {
            return text.IndexOf(_bytes) >= 0;
        }

        Utf8.ToUtf16(text, _characters, out _, out int length);
        return new ReadOnlySpan<char>(_characters, 0, length).Contains(word, StringComparison.OrdinalIgnoreCase);
    }
}
