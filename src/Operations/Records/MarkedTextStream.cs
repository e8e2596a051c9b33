using System.Text;

namespace Compat.Operations.Records;

/// <summary>What an input may hold.</summary>
public enum InputKind
{
    /// <summary>Binary data can begin like a byte order mark, so a mark counts only if the first line is text in its encoding.</summary>
    TextOrBinary,

    /// <summary>Text that begins with an ASCII character, so UTF-16 shows even without a mark.</summary>
    Text,
}

/// <summary>
/// Converts text that begins with a byte order mark, as Windows saves it, to UTF-8 without the mark. Any other input passes unchanged. The
/// input stays open.
/// </summary>
public sealed class MarkedTextStream(Stream input, InputKind kind = InputKind.TextOrBinary) : Stream
{
    private const int ChunkBytes = 64 * 1024;
    private const int MaxPeekBytes = 1 << 20;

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

    /// <inheritdoc/>
    public override bool CanRead => true;

    /// <inheritdoc/>
    public override bool CanSeek => false;

    /// <inheritdoc/>
    public override bool CanWrite => false;

    /// <inheritdoc/>
    public override long Length => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <inheritdoc/>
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

    /// <inheritdoc/>
    public override void Flush()
    {
    }

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <summary>The first line that is not blank, or about a megabyte of it. Later reads return it again.</summary>
    internal ReadOnlySpan<byte> PeekLine()
    {
        byte[] start = new byte[ChunkBytes];
        int length = 0;
        while (true)
        {
            int count = Read(start, length, start.Length - length);
            length += count;
            ReadOnlySpan<byte> text = start.AsSpan(0, length).TrimStart(" \t\r\n"u8);
            int end = text.IndexOfAny((byte)'\n', (byte)'\r');
            if (end >= 0 || count == 0 || length >= MaxPeekBytes)
            {
                _ready = (byte[])[.. start.AsSpan(0, length), .. _ready.Span];
                _hasEnded |= count == 0;
                return end >= 0 ? text[..end] : text;
            }

            if (length == start.Length)
            {
                Array.Resize(ref start, 2 * length);
            }
        }
    }

    private void ReadStart()
    {
        Encoding? encoding = Array.Find(Encodings, each => HasMark(each) && (kind == InputKind.Text || HasText(each)));
        int markBytes = encoding?.Preamble.Length ?? 0;
        if (encoding is null && kind == InputKind.Text && Fill(2) && _chunk is [0, not 0, ..] or [not 0, 0, ..])
        {
            encoding = new UnicodeEncoding(bigEndian: _chunk[0] == 0, byteOrderMark: false, throwOnInvalidBytes: true);
        }

        _ready = _chunk.AsMemory(markBytes.._length);
        if (encoding is not (null or UTF8Encoding))
        {
            _decoder = encoding.GetDecoder();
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
