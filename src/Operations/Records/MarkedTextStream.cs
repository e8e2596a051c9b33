using System.Text;
using Compat.Text;
using Compat.Wire;

namespace Compat.Operations.Records;

/// <summary>What an input may hold.</summary>
public enum InputKind
{
    /// <summary>Any bytes.</summary>
    TextOrBinary,

    /// <summary>Only text, so UTF-16 without a mark is refused.</summary>
    Text,
}

/// <summary>
/// Converts text that begins with a byte order mark, as Windows saves it, to UTF-8 without the mark. Any other input passes unchanged. The
/// input stays open.
/// </summary>
public sealed class MarkedTextStream(Stream input, InputKind kind = InputKind.TextOrBinary) : ForwardStream(isForWriting: false)
{
    private const int ChunkBytes = 64 * 1024;
    private const int MaxPeekBytes = 1 << 20;

    private Stream? _text;

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The input cannot be decoded; the message is for the user.</exception>
    public override int Read(Span<byte> buffer)
    {
        try
        {
            _text ??= Open();
            return _text.Read(buffer);
        }
        catch (DecoderFallbackException e)
        {
            throw new InvalidDataException(SavedText.InvalidAfterMark, e);
        }
    }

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
                _text = new Rewound(start.AsMemory(0, length), count == 0 ? Null : _text!);
                return end >= 0 ? text[..end] : text;
            }

            if (length == start.Length)
            {
                Array.Resize(ref start, 2 * length);
            }
        }
    }

    private Stream Open()
    {
        byte[] start = new byte[ChunkBytes];
        int length = 0;
        int count;
        do
        {
            count = input.Read(start, length, start.Length - length);
            length += count;
        }
        while (count > 0 && IsUndecided(start.AsSpan(0, length)));

        if (kind == InputKind.Text && SavedText.IsUnmarkedUtf16(start.AsSpan(0, length)))
        {
            throw new InvalidDataException(SavedText.UnmarkedUtf16);
        }

        // A terminal reports its end only once, so it must not be read again.
        Encoding? marked = SavedText.EncodingOfMark(start.AsSpan(0, length));
        var text = new Rewound(start.AsMemory((marked?.Preamble.Length ?? 0)..length), count == 0 ? Null : input);
        return marked is null or UTF8Encoding ? text : Encoding.CreateTranscodingStream(text, marked, Encoding.UTF8);
    }

    // Waiting for more bytes than these would delay a short typed line.
    private bool IsUndecided(ReadOnlySpan<byte> start) => SavedText.IsPartOfMark(start) || (kind == InputKind.Text && start.Length < 2);

    /// <summary>Bytes that were already read, and then the rest of their stream.</summary>
    private sealed class Rewound(ReadOnlyMemory<byte> start, Stream rest) : ForwardStream(isForWriting: false)
    {
        private int _taken;

        public override int Read(Span<byte> buffer)
        {
            if (_taken == start.Length)
            {
                return rest.Read(buffer);
            }

            int count = Math.Min(buffer.Length, start.Length - _taken);
            start.Span.Slice(_taken, count).CopyTo(buffer);
            _taken += count;
            return count;
        }
    }
}
