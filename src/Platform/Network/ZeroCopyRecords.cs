using Compat.Wire;

namespace Compat.Platform.Network;

/// <summary>Marks records that may be sent through an <see cref="IFileSender"/>, because their receiver detects changed bytes.</summary>
public sealed class ZeroCopyRecords(IFileRecords records) : IRecordsSource
{
    // Smaller records are copied, so that they and their response take one system call instead of three.
    private const int MinBytes = 64 * 1024;

    /// <summary>The records.</summary>
    public IFileRecords File => records;

    /// <inheritdoc/>
    public int Size => records.Size;

    /// <summary>Marks the records if they are in a file and large enough.</summary>
    public static RecordsPayload Mark(RecordsPayload payload) =>
        payload.Size >= MinBytes && payload.Source is IFileRecords file ? new RecordsPayload(new ZeroCopyRecords(file)) : payload;

    /// <inheritdoc/>
    public void Read(int offset, Span<byte> destination) => records.Read(offset, destination);
}
