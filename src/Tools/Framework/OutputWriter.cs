using System.Buffers;
using System.Globalization;
using System.Text;

namespace Compat.Tools.Framework;

/// <summary>
/// Standard output or standard error. <see cref="WriteLine"/> and <see cref="Print"/> flush, and any thread may call them. The other methods only fill a
/// buffer, for one thread at a time. Text is escaped on a terminal. A failed write sets <see cref="IsClosed"/> instead of throwing.
/// </summary>
public sealed class OutputWriter(Stream stream, bool isTerminal) : IBufferWriter<byte>
{
    private const int BufferBytes = 64 * 1024;

    private readonly Lock _gate = new();
    private byte[] _buffer = [];
    private int _length;

    /// <summary>Whether a person reads it.</summary>
    public bool IsTerminal => isTerminal;

    /// <summary>Why a write has failed, usually because the reader of a pipe is gone. Later output is dropped.</summary>
    public IOException? Failure { get; private set; }

    /// <summary>Whether a write has failed.</summary>
    public bool IsClosed => Failure is not null;

    /// <summary>Replaces control characters and overrides of the writing direction by escapes such as <c>\x1B</c>. <paramref name="keepLayout"/> keeps tabs and line feeds.</summary>
    public static string Escape(string text, bool keepLayout = false)
    {
        StringBuilder? escaped = null;
        for (int i = 0; i < text.Length; i++)
        {
            char each = text[i];
            if ((char.IsControl(each) && !(keepLayout && each is ('\n' or '\t'))) || each is (>= '\u2028' and <= '\u202E') or (>= '\u2066' and <= '\u2069'))
            {
                (escaped ??= new StringBuilder().Append(text, 0, i)).Append(each switch
                {
                    '\n' => @"\n",
                    '\r' => @"\r",
                    '\t' => @"\t",
                    < '\x80' => $"\\x{(int)each:X2}",
                    _ => $"\\u{(int)each:X4}",
                });
            }
            else
            {
                escaped?.Append(each);
            }
        }

        return escaped?.ToString() ?? text;
    }

    /// <summary>Writes a line and flushes.</summary>
    public void WriteLine(string text = "") => Print(text + "\n");

    /// <summary>Writes text and flushes.</summary>
    public void Print(string text)
    {
        lock (_gate)
        {
            Write(text);
            Flush();
        }
    }

    /// <summary>Writes a line of progress, and returns the cursor to its start.</summary>
    public void Overwrite(string text)
    {
        lock (_gate)
        {
            Write(text);
            WriteRaw("\r"u8);
            Flush();
        }
    }

    /// <summary>Buffers text.</summary>
    public void Write(string text)
    {
        text = isTerminal ? Escape(text, keepLayout: true) : text;
        Advance(Encoding.UTF8.GetBytes(text, GetSpan(Encoding.UTF8.GetByteCount(text))));
    }

    /// <summary>Buffers a number.</summary>
    public void Write(long number)
    {
        number.TryFormat(GetSpan(20), out int written, default, CultureInfo.InvariantCulture);
        Advance(written);
    }

    /// <summary>Buffers bytes of a record: unchanged for a pipe, and as escaped text for a terminal.</summary>
    public void WriteData(ReadOnlySpan<byte> bytes)
    {
        if (isTerminal)
        {
            Write(Encoding.UTF8.GetString(bytes));
        }
        else
        {
            WriteRaw(bytes);
        }
    }

    /// <summary>Buffers bytes that are never escaped, such as separators and colours.</summary>
    public void WriteRaw(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length >= BufferBytes)
        {
            Flush();
            Send(bytes);
            return;
        }

        bytes.CopyTo(GetSpan(bytes.Length));
        Advance(bytes.Length);
    }

    /// <summary>Writes the buffer; false if the output is closed.</summary>
    public bool Flush()
    {
        lock (_gate)
        {
            Send(_buffer.AsSpan(0, _length));
            _length = 0;
            return !IsClosed;
        }
    }

    /// <inheritdoc/>
    public void Advance(int count) => _length += count;

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _buffer.AsMemory(_length);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _buffer.AsSpan(_length);
    }

    private void Reserve(int bytes)
    {
        if (_buffer.Length - _length < Math.Max(bytes, 1))
        {
            Flush();
            _buffer = _buffer.Length < Math.Max(bytes, 1) ? GC.AllocateUninitializedArray<byte>(Math.Max(bytes, BufferBytes)) : _buffer;
        }
    }

    private void Send(ReadOnlySpan<byte> bytes)
    {
        try
        {
            if (!IsClosed && !bytes.IsEmpty)
            {
                stream.Write(bytes);
            }
        }
        catch (IOException e)
        {
            Failure = e;
        }
    }
}
