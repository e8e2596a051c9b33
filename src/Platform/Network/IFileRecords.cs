using Compat.Wire;

namespace Compat.Platform.Network;

/// <summary>Record batches in a file, which can also be sent without a copy.</summary>
public interface IFileRecords : IRecordsSource
{
    /// <summary>
    /// Sends the bytes from <paramref name="offset"/> on, as many as possible without waiting. Returns their number, or
    /// <see cref="IByteChannel.Failed"/> if the caller has to read them instead.
    /// </summary>
    int TrySend(IFileSender sender, int offset);

    /// <summary>Like <see cref="TrySend"/>, but the sent bytes never change, even after a restart.</summary>
    int TrySendPinned(IFileSender sender, int offset) => IByteChannel.Failed;
}
