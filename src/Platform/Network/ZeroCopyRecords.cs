using Compat.Wire;

namespace Compat.Platform.Network;

/// <summary>Marks records that may be sent through an <see cref="IFileSender"/>.</summary>
public sealed class ZeroCopyRecords(IFileRecords records) : IRecordsSource
{
    // Smaller records are copied, so that they and their response take one system call instead of three.
    private const int MinBytes = 64 * 1024;

    /// <summary>The records.</summary>
    public IFileRecords File => records;

    /// <inheritdoc/>
    public int Size => records.Size;

    private bool IsPinned { get; init; }

    /// <summary>Marks the records if they are in a file and large enough. Their receiver must detect changed bytes.</summary>
    public static RecordsPayload Mark(RecordsPayload payload) => Wrap(payload, isPinned: false);

    /// <summary>Like <see cref="Mark"/>, for a receiver that does not detect changed bytes.</summary>
    public static RecordsPayload MarkPinned(RecordsPayload payload) => Wrap(payload, isPinned: true);

    /// <inheritdoc cref="IFileRecords.TrySend"/>
    public int TrySend(IFileSender sender, int offset) => IsPinned ? records.TrySendPinned(sender, offset) : records.TrySend(sender, offset);

    /// <inheritdoc/>
    public void Read(int offset, Span<byte> destination) => records.Read(offset, destination);

    private static RecordsPayload Wrap(RecordsPayload payload, bool isPinned) =>
        payload.Size >= MinBytes && payload.Source is IFileRecords file ? new RecordsPayload(new ZeroCopyRecords(file) { IsPinned = isPinned }) : payload;
}
