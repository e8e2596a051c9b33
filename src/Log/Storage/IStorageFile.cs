namespace Compat.Log.Storage;

/// <summary>
/// An open file, read and written at positions that the caller names; it has no cursor and may be used from several
/// threads at once as long as they do not write the same bytes.
/// </summary>
public interface IStorageFile : IDisposable
{
    /// <summary>The length in bytes.</summary>
    long Length { get; }

    /// <summary>Reads at a position until the destination is full or the file ends; returns the bytes read.</summary>
    int Read(Span<byte> destination, long position);

    /// <summary>Writes all the bytes at a position; on an error an unknown part of them may have been written.</summary>
    void Write(ReadOnlySpan<byte> source, long position);

    /// <summary>Sets the length; what lies beyond is gone.</summary>
    void Truncate(long length);

    /// <summary>Returns when everything written is on the device.</summary>
    void Flush();

    /// <summary>Whether the file has been deleted, so that no start will find what is written to it; false where that cannot be told.</summary>
    bool IsDeleted => false;

    /// <summary>Has the device begin with a part of what was written. It does not wait and promises nothing; where there is no such call it does nothing.</summary>
    void StartFlush(long position, long length)
    {
    }
}
