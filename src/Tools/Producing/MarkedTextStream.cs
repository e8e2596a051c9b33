using System.Text;

namespace Compat.Tools.Producing;

/// <summary>
/// Converts text that begins with a byte order mark, as Windows saves it, to UTF-8 without the mark. Any other input passes unchanged.
/// Binary data can begin with the same bytes, so a mark counts only if the first line is text in its encoding.
/// </summary>
internal sealed class MarkedTextStream(Stream input) : Stream
{
    private const int ChunkBytes = 64 * 1024;

    // UTF-32 comes before UTF-16, whose mark is a prefix of its own.
    private static readonly Encoding[] Encodings =
    [
        new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true),
        new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
    ];

    private readonly byte[] _chunk = new byte[ChunkBytes];
    private int _length;
    private bool _hasStarted;
    private bool _hasEnded;
    private Decoder? _decoder;
    private ReadOnlyMemory<byte> _ready;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <exception cref="InvalidDataException">The input began as UTF-16 or UTF-32 and continues as something else.</exception>
    public override int Read(byte[] buffer, int offset, int count)
    {
        if (!_hasStarted)
        {
            _hasStarted = true;
            ReadStart();
        }

        while (_ready.IsEmpty && !_hasEnded)
        {
            if (_decoder is null)
            {
                return input.Read(buffer, offset, count);
            }

            _length = 0;
            Fill(1);
            _ready = ToUtf8(_chunk.AsSpan(0, _length));
        }

        int taken = Math.Min(count, _ready.Length);
        _ready.Span[..taken].CopyTo(buffer.AsSpan(offset));
        _ready = _ready[taken..];
        return taken;
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    private void ReadStart()
    {
        Encoding? marked = Array.Find(Encodings, encoding => HasMark(encoding) && HasText(encoding));
        _ready = _chunk.AsMemory((marked?.Preamble.Length ?? 0).._length);
        if (marked is not (null or UTF8Encoding))
        {
            _decoder = marked.GetDecoder();
            _ready = ToUtf8(_ready.Span);
        }
    }

    /// <summary>It waits only for bytes that can still complete the mark, so a short typed line is not delayed.</summary>
    private bool HasMark(Encoding encoding)
    {
        for (int i = 0; i < encoding.Preamble.Length; i++)
        {
            if (!Fill(i + 1) || _chunk[i] != encoding.Preamble[i])
            {
                return false;
            }
        }

        return true;
    }

    private bool HasText(Encoding encoding)
    {
        Decoder decoder = encoding.GetDecoder();
        Span<char> characters = stackalloc char[2];

        // Almost any pair of bytes is valid UTF-16, but real text has some ASCII, at least at the end of a line.
        bool isPlausible = encoding is UTF8Encoding;
        try
        {
            for (int i = encoding.Preamble.Length; i < ChunkBytes && Fill(i + 1); i++)
            {
                if (decoder.GetChars(_chunk.AsSpan(i, 1), characters, flush: false) == 0)
                {
                    continue;
                }

                if (characters[0] is '\0' or '\r' or '\n')
                {
                    return characters[0] != '\0';
                }

                isPlausible |= characters[0] is >= ' ' and <= '~';
            }

            decoder.GetChars([], characters, flush: _hasEnded);
            return isPlausible || _length == encoding.Preamble.Length;
        }
        catch (DecoderFallbackException)
        {
            return false;
        }
    }

    /// <summary>Reads until the chunk has a length. False if the input ends before that.</summary>
    private bool Fill(int length)
    {
        while (_length < length && !_hasEnded)
        {
            int count = input.Read(_chunk, _length, ChunkBytes - _length);
            _length += count;
            _hasEnded = count == 0;
        }

        return _length >= length;
    }

    private byte[] ToUtf8(ReadOnlySpan<byte> bytes)
    {
        try
        {
            char[] characters = new char[_decoder!.GetCharCount(bytes, flush: _hasEnded)];
            _decoder.GetChars(bytes, characters, flush: _hasEnded);
            return Encoding.UTF8.GetBytes(characters);
        }
        catch (DecoderFallbackException e)
        {
            throw new InvalidDataException("the input begins as UTF-16 or UTF-32 text, but has invalid bytes later; save it as UTF-8", e);
        }
    }
}
