using System.Globalization;
using Compat.Log.Files;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Tells a copy that a reassignment has started from a log that an earlier assignment has left.</summary>
public sealed partial class PartitionLog
{
    // The copy must stay although a full disk has refused the file.
    private int? _assignedInEpoch;

    /// <summary>Whether the log has records from before the reassignment that adds it.</summary>
    /// <param name="partitionEpoch">The partition epoch in which the replica was added.</param>
    internal bool PredatesAssignment(int partitionEpoch)
    {
        if (LogEndOffset == 0 || _assignedInEpoch >= partitionEpoch)
        {
            return false;
        }

        bool predates = false;
        _context.Try(this, () => predates = !HasAssignmentFile(partitionEpoch));
        return predates;
    }

    /// <summary>Marks the log as the copy of a reassignment.</summary>
    /// <param name="partitionEpoch">The partition epoch in which the replica was added.</param>
    internal void MarkAssignment(int partitionEpoch)
    {
        if (_assignedInEpoch >= partitionEpoch)
        {
            return;
        }

        _assignedInEpoch = partitionEpoch;
        _context.Try(this, () =>
        {
            if (!HasAssignmentFile(partitionEpoch))
            {
                // If a power failure takes the file, the copy only starts again.
                _context.Storage.ReplaceAllText(_folder.File(LogFiles.AddedInEpoch.Name), partitionEpoch.ToString(CultureInfo.InvariantCulture), flush: false);
            }
        });
    }

    private bool HasAssignmentFile(int partitionEpoch) =>
        int.TryParse(_context.Storage.ReadAllText(_folder.File(LogFiles.AddedInEpoch.Name)), CultureInfo.InvariantCulture, out int marked) && marked >= partitionEpoch;
}
