using Compat.Platform.Background;

namespace Compat.Replication.Quorum;

/// <content>
/// A disk of this node hangs. A write of the quorum that hangs holds its lock, so the node is silent and the others replace it. A flush, or a write to another
/// directory, leaves the node responsive. It would then keep leading, although its controller waits for images that the broker cannot apply.
/// </content>
public sealed partial class KRaftQuorum
{
    private volatile bool _hasHungDisk;

    /// <summary>Resigns, and stands for no election while a disk hangs, unless this node is the only voter. It never blocks.</summary>
    internal void SetDiskHung(bool isHung)
    {
        _hasHungDisk = isHung;
        _context.Time.StartWork("hung disk", Platform.Background.OnFailure.StopNode, () => Task.Run(() => Step(core =>
        {
            if (_hasHungDisk && !core.IsOnlyVoter)
            {
                core.Resign(core.Epoch, Now);
            }
            core.Tick(Now);
        })));
    }
}
