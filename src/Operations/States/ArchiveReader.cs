using System.Formats.Tar;
using Compat.Wire;

namespace Compat.Operations.States;

/// <summary>Reads the regular files of an untrusted tar archive. Damage is a <see cref="StateFileException"/>.</summary>
internal sealed class ArchiveReader : IDisposable
{
    private const int BlockBytes = 512;

    // TarReader allocates the size that an extended header claims, up to 2 GB, before it reads the attributes.
    private const int MaxAttributeBytes = 64 << 10;

    // All headers of one entry.
    private const int MaxHeaderBytes = MaxAttributeBytes + (8 * BlockBytes);

    // tar fills its last record with zeros.
    private const int MaxTrailingBytes = 1 << 20;

    private readonly Stream _unpacked;
    private readonly GuardedInput _input;
    private readonly TarReader _tar;
    private Stream _content = Stream.Null;

    /// <summary>Takes ownership of a file, which may be compressed.</summary>
    public ArchiveReader(Stream file)
    {
        _unpacked = Unpacked.Open(file);
        _input = new GuardedInput(_unpacked);
        _tar = new TarReader(_input, leaveOpen: true);
    }

    /// <summary>The name of the current file.</summary>
    public string Name { get; private set; } = "";

    /// <summary>The length of the current file.</summary>
    public long Length { get; private set; }

    /// <summary>Skips to the next file; false at the end of the archive.</summary>
    public bool MoveNext()
    {
        _content.CopyTo(Stream.Null);
        _content = Stream.Null;
        while (ReadHeader() is { } entry)
        {
            if (entry.EntryType is TarEntryType.Directory or TarEntryType.GlobalExtendedAttributes)
            {
                continue;
            }

            if (entry.EntryType is not (TarEntryType.RegularFile or TarEntryType.V7RegularFile))
            {
                throw new StateFileException(
                    $"The entry {StateFileException.Quote(entry.Name)} is a link or another special file. A state has only regular files.");
            }

            if (entry.Length < 0)
            {
                throw Damaged();
            }

            Name = entry.Name.StartsWith("./", StringComparison.Ordinal) ? entry.Name[2..] : entry.Name;
            Length = entry.Length;
            _content = entry.DataStream ?? Stream.Null;
            _input.Allowance = Length;
            _input.ExpectsHeaders = false;
            return true;
        }

        return false;
    }

    /// <summary>Fills the destination from the current file.</summary>
    public void Read(Span<byte> destination)
    {
        if (_content.ReadAtLeast(destination, destination.Length, throwOnEndOfStream: false) < destination.Length)
        {
            throw Unpacked.CutOff();
        }
    }

    /// <summary>Reads what follows the archive, which includes the checksum of the compression.</summary>
    public void CheckEnd()
    {
        Span<byte> ignored = stackalloc byte[4096];
        int total = 0;
        while (total < MaxTrailingBytes)
        {
            int count = _unpacked.Read(ignored);
            if (count == 0)
            {
                return;
            }

            total += count;
        }

        throw new StateFileException("The file has more data after the end of its archive.");
    }

    public void Dispose()
    {
        _tar.Dispose();
        _input.Dispose();
        _unpacked.Dispose();
    }

    private static StateFileException Damaged() =>
        new("The file is not a tar archive, or it is damaged. A state is a file that compat save or compat pull wrote.");

    /// <summary>The size of the attributes that follow a header; 0 unless it is an extended header.</summary>
    private static int CheckAttributeSize(ReadOnlySpan<byte> header)
    {
        const int SizeOffset = 124;
        const int SizeLength = 12;
        const int TypeOffset = 156;
        var type = (TarEntryType)header[TypeOffset];
        if (type is not (TarEntryType.ExtendedAttributes or TarEntryType.GlobalExtendedAttributes
            or TarEntryType.LongPath or TarEntryType.LongLink))
        {
            return 0;
        }

        int size = 0;
        foreach (byte character in header.Slice(SizeOffset, SizeLength).Trim(" \0"u8))
        {
            int octalDigit = character - '0';
            size = (size * 8) + octalDigit;
            if (octalDigit is < 0 or > 7 || size > MaxAttributeBytes)
            {
                throw Damaged();
            }
        }

        return size;
    }

    private TarEntry? ReadHeader()
    {
        _input.Allowance = MaxHeaderBytes;
        _input.ExpectsHeaders = true;
        try
        {
            return _tar.GetNextEntry();
        }
        catch (Exception e) when (e is InvalidDataException or FormatException or OverflowException or ArgumentException
            or InvalidOperationException or NotSupportedException)
        {
            throw Damaged();
        }
    }

    /// <summary>Limits reads, and makes the end of the input an error. TarReader would return a truncated file as a shorter one.</summary>
    private sealed class GuardedInput(Stream input) : ForwardStream(isForWriting: false)
    {
        private int _unreadAttributeBytes;

        public long Allowance { get; set; }

        public bool ExpectsHeaders { get; set; }

        public override int Read(Span<byte> buffer)
        {
            if (buffer.IsEmpty)
            {
                return 0;
            }

            if (buffer.Length > Allowance)
            {
                throw Damaged();
            }

            int count = input.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
            if (count < buffer.Length)
            {
                throw Unpacked.CutOff();
            }

            if (_unreadAttributeBytes > 0)
            {
                _unreadAttributeBytes -= count;
            }
            else if (ExpectsHeaders && count == BlockBytes)
            {
                // TarReader reads a header in one call, and padding is shorter than a block.
                _unreadAttributeBytes = CheckAttributeSize(buffer);
            }

            Allowance -= count;
            return count;
        }
    }
}
