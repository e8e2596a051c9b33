using System.Buffers.Text;
using System.Text;

namespace Compat.Log.States;

/// <summary>
/// The part of the tar format that state files need: regular files in ustar headers, with long names as pax or GNU tar writes them. System.Formats.Tar would
/// add its types to every start of the native binary.
/// </summary>
internal static class Tar
{
    private const int BlockBytes = 512;
    private const int NameBytes = 100;
    private const int MaxExtensionBytes = 64 << 10;

    /// <summary>Writes the header of a file that only its owner may read. The name is ASCII.</summary>
    public static void WriteHeader(Stream output, string name, long length, long modifiedSeconds)
    {
        if (name.Length > NameBytes)
        {
            // The record's length includes its own three digits.
            byte[] record = Encoding.ASCII.GetBytes($"{name.Length + 10} path={name}\n");
            WriteBlock(output, "PaxHeader", record.Length, modifiedSeconds, 'x');
            output.Write(record);
            WritePadding(output, record.Length);
        }

        WriteBlock(output, name, length, modifiedSeconds, '0');
    }

    /// <summary>Fills the last block of a file.</summary>
    public static void WritePadding(Stream output, long length) => output.Write(stackalloc byte[PaddingOf(length)]);

    /// <summary>Ends the archive.</summary>
    public static void WriteEnd(Stream output) => output.Write(stackalloc byte[2 * BlockBytes]);

    /// <summary>Reads up to the content of the next file, and returns its name; null at the end of the archive.</summary>
    public static string? ReadHeader(Stream input, out long length)
    {
        Span<byte> block = stackalloc byte[BlockBytes];
        string? longName = null;
        while (true)
        {
            Read(input, block);
            length = Octal(block.Slice(124, 12));
            if (!block.ContainsAnyExcept((byte)0))
            {
                return null;
            }

            if (length < 0 || Octal(block.Slice(148, 8)) != Checksum(block))
            {
                throw new StateFileException("The file is not a tar archive, or it is damaged. A state is a file that compat save or compat pull wrote.");
            }

            string prefix = block[257..].StartsWith("ustar\0"u8) ? Text(block.Slice(345, 155)) : "";
            string name = longName ?? (prefix.Length > 0 ? $"{prefix}/" : "") + Text(block[..NameBytes]);
            switch ((char)block[156])
            {
                case '0' or '\0':
                    return name.StartsWith("./", StringComparison.Ordinal) ? name[2..] : name;
                case '5' when length == 0:
                    longName = null;
                    break;
                case 'x' or 'g' or 'L' when length <= MaxExtensionBytes:
                    byte[] content = new byte[length];
                    Read(input, content);
                    ReadPadding(input, length);
                    longName = block[156] == 'L' ? Text(content) : PaxPath(content) ?? longName;
                    break;
                default:
                    throw new StateFileException($"The entry {StateFileException.Quote(name)} is a link or another special file. A state has only regular files.");
            }
        }
    }

    /// <summary>Reads the rest of a file's last block.</summary>
    public static void ReadPadding(Stream input, long length) => Read(input, stackalloc byte[PaddingOf(length)]);

    /// <summary>Fills the destination.</summary>
    public static void Read(Stream input, Span<byte> destination)
    {
        if (input.ReadAtLeast(destination, destination.Length, throwOnEndOfStream: false) < destination.Length)
        {
            throw Unpacked.CutOff();
        }
    }

    private static int PaddingOf(long length) => (int)(-length & (BlockBytes - 1));

    private static void WriteBlock(Stream output, string name, long length, long modifiedSeconds, char type)
    {
        Span<byte> block = stackalloc byte[BlockBytes];
        Encoding.ASCII.GetBytes(name.AsSpan(0, Math.Min(name.Length, NameBytes)), block);
        WriteOctal(block.Slice(100, 7), 0b110_000_000);
        WriteOctal(block.Slice(108, 7), 0);
        WriteOctal(block.Slice(116, 7), 0);
        WriteOctal(block.Slice(124, 11), length);
        WriteOctal(block.Slice(136, 11), modifiedSeconds);
        block[156] = (byte)type;
        "ustar\u000000"u8.CopyTo(block[257..]);
        WriteOctal(block.Slice(148, 7), Checksum(block));
        output.Write(block);
    }

    private static void WriteOctal(Span<byte> field, long value)
    {
        for (int index = field.Length - 1; index >= 0; index--, value >>= 3)
        {
            field[index] = (byte)('0' + (value & 7));
        }
    }

    private static long Octal(ReadOnlySpan<byte> field)
    {
        long value = 0;
        foreach (byte digit in field.Trim(" \0"u8))
        {
            if (digit is < (byte)'0' or > (byte)'7')
            {
                return -1;
            }

            value = (value * 8) + digit - '0';
        }

        return value;
    }

    private static int Checksum(ReadOnlySpan<byte> block)
    {
        int sum = 0;
        for (int index = 0; index < BlockBytes; index++)
        {
            sum += index is >= 148 and < 156 ? ' ' : block[index];
        }

        return sum;
    }

    private static string Text(ReadOnlySpan<byte> field) => Encoding.UTF8.GetString(field.IndexOf((byte)0) is >= 0 and var end ? field[..end] : field);

    // Each record is "LENGTH KEY=VALUE" and a line break, and its length includes all of that.
    private static string? PaxPath(ReadOnlySpan<byte> records)
    {
        while (Utf8Parser.TryParse(records, out int length, out int digits) && length > digits + 1 && length <= records.Length)
        {
            if (records[digits..(length - 1)] is var record && record.StartsWith(" path="u8))
            {
                return Text(record[6..]);
            }

            records = records[length..];
        }

        return null;
    }
}
