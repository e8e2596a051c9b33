using System.Globalization;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Tells a copy that a reassignment has started from a log that an earlier assignment has left.</summary>
public sealed partial class PartitionLog
{
    private const string AssignmentFile = "added-in-epoch";

    /// <summary>Whether the log has records from before the reassignment that adds it. An empty log is marked as that reassignment's copy.</summary>
    /// <param name="partitionEpoch">The partition epoch in which the replica was added.</param>
    internal bool PredatesAssignment(int partitionEpoch)
    {
        string path = _folder.File(AssignmentFile);
        bool predates = false;
        _context.Try(this, () =>
        {
            if (LogEndOffset == 0)
            {
                // If a power failure takes the file, the copy only starts again.
                _context.Storage.ReplaceAllText(path, partitionEpoch.ToString(CultureInfo.InvariantCulture), flush: false);
                return;
            }

            predates = !int.TryParse(_context.Storage.ReadAllText(path), CultureInfo.InvariantCulture, out int marked) || marked < partitionEpoch;
        });
        return predates;
    }
}
