using System.Globalization;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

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
                context.Storage.ReplaceAllText(folder.File(LogFiles.AddedInEpoch.Name), partitionEpoch.ToString(CultureInfo.InvariantCulture), flush: false);
            }
        });
    }

    private bool HasFile(int partitionEpoch) =>
        int.TryParse(context.Storage.ReadAllText(folder.File(LogFiles.AddedInEpoch.Name)), CultureInfo.InvariantCulture, out int marked) && marked >= partitionEpoch;
}
