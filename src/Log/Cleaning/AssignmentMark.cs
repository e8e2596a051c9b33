using System.Globalization;
using Compat.Log.Files;
using Compat.Log.Segments;

namespace Compat.Log.Cleaning;

/// <summary>Tells a copy that a reassignment has started from a log that an earlier assignment has left.</summary>
internal sealed class AssignmentMark(PartitionLog log, LogContext context, LogFolder folder)
{
    // The copy must stay although a full disk has refused the file.
    private int? _assignedInEpoch;

    /// <summary>Whether the log has records from before the reassignment that adds it.</summary>
    /// <param name="partitionEpoch">The partition epoch in which the replica was added.</param>
    public bool Predates(int partitionEpoch)
    {
        if (log.LogEndOffset == 0 || _assignedInEpoch >= partitionEpoch)
        {
            return false;
        }

        bool predates = false;
        context.Try(log, () => predates = !HasFile(partitionEpoch));
        return predates;
    }

    /// <summary>Marks the log as the copy of a reassignment.</summary>
    /// <param name="partitionEpoch">The partition epoch in which the replica was added.</param>
    public void Set(int partitionEpoch)
    {
        if (_assignedInEpoch >= partitionEpoch)
        {
            return;
        }

        _assignedInEpoch = partitionEpoch;
        context.Try(log, () =>
        {
            if (!HasFile(partitionEpoch))
            {
                // If a power failure takes the file, the copy only starts again.
                LogFiles.AddedInEpoch.WriteNumber(context.Storage, folder.Path, partitionEpoch);
            }
        });
    }

    // Releases up to 0.11.0 wrote no line feed after the number.
    private bool HasFile(int partitionEpoch) =>
        int.TryParse(LogFiles.AddedInEpoch.ReadText(context.Storage, folder.Path), CultureInfo.InvariantCulture, out int marked) && marked >= partitionEpoch;
}
