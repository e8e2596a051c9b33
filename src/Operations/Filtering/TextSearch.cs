using System.Runtime.Intrinsics;
using System.Text;
using System.Text.Unicode;

namespace Compat.Operations.Filtering;

/// <summary>
/// Finds a word in UTF-8 or binary data without regard to case, also where JSON escapes its characters. One thread at a time may use it.
/// </summary>
internal sealed class TextSearch
{
    private const int PieceBytes = 16 << 10;
    private const int VectorBytes = 16;

    private readonly string _word;
    private readonly byte[] _lowerWord;
    private readonly bool _isAscii;
    private byte[] _lower = [];
    private byte[] _unescaped = [];
    private char[] _characters = [];

    public TextSearch(string word)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(word);
        Reserve(bytes.Length);
        _word = word;
        _isAscii = bytes.Length == word.Length;
        _lowerWord = ToLowerAscii(bytes).ToArray();
    }

    public bool IsIn(ReadOnlySpan<byte> text)
    {
        // Pieces bound the buffers. They overlap by the longest form of the word, in which each character is an escape.
        for (int length = PieceBytes + (6 * _word.Length); text.Length > length; text = text[PieceBytes..])
        {
            if (IsInPiece(text[..length]))
            {
                return true;
            }
        }

        return text.Length >= _word.Length && IsInPiece(text);
    }

    private void Reserve(int length)
    {
        if (_lower.Length < length + VectorBytes)
        {
            length = (2 * length) + VectorBytes;
            _lower = new byte[length];
            _unescaped = new byte[length];
            _characters = new char[length];
        }
    }

    private bool IsInPiece(ReadOnlySpan<byte> text)
    {
        Reserve(text.Length);
        return IsInPlain(text) || (text.Contains((byte)'\\') && IsInPlain(JsonText.Unescape(text, _unescaped)));
    }

    private bool IsInPlain(ReadOnlySpan<byte> text)
    {
        bool isFound = ToLowerAscii(text).IndexOf(_lowerWord) >= 0;
        if (isFound || _isAscii)
        {
            return isFound;
        }

        // The case of other letters needs decoding, which is slow for binary data and so ends where the text does. A piece may begin
        // inside a character.
        int start = Math.Max(0, text.IndexOfAnyExceptInRange((byte)0x80, (byte)0xBF));
        Utf8.ToUtf16(text[start..], _characters, out _, out int length, replaceInvalidSequences: false);
        return new ReadOnlySpan<char>(_characters, 0, length).Contains(_word, StringComparison.OrdinalIgnoreCase);
    }

    private ReadOnlySpan<byte> ToLowerAscii(ReadOnlySpan<byte> text)
    {
        Span<byte> lower = _lower;
        text.CopyTo(lower);
        for (int at = 0; at < text.Length; at += VectorBytes)
        {
            Vector128<byte> bytes = Vector128.Create((ReadOnlySpan<byte>)lower[at..]);
            Vector128<byte> isUpper = Vector128.LessThan(bytes - Vector128.Create((byte)'A'), Vector128.Create((byte)26));
            (bytes | (isUpper & Vector128.Create((byte)0x20))).CopyTo(lower[at..]);
        }

        return lower[..text.Length];
    }
}
