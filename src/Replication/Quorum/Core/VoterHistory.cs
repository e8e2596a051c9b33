namespace Compat.Replication.Quorum.Core;

/// <summary>The voter set at each log offset that changed it (KIP-853). The last set applies whether or not it is committed, and truncation reverts it.</summary>
internal sealed class VoterHistory
{
    private readonly List<(long Offset, VoterSet Voters)> _changes = [];
    private VoterSet _before;
    private bool _isBeforeRecorded;

    /// <param name="before">The voters before the log's start, from the configuration, the bootstrap snapshot or a later snapshot.</param>
    /// <param name="isRecorded">True for those of a snapshot, which every replica has.</param>
    public VoterHistory(VoterSet before, bool isRecorded) => (Configured, _before, _isBeforeRecorded) = (before, before, isRecorded);

    /// <summary>This node's initial voters. With kraft.version 0 they are the configured ones, which a snapshot does not change.</summary>
    public VoterSet Configured { get; }

    /// <summary>True if the log or a snapshot stores the voters. Otherwise a leader with kraft.version 1 appends them first.</summary>
    public bool IsRecorded => _isBeforeRecorded || _changes.Count > 0;

    /// <summary>The voters now.</summary>
    public VoterSet Last => _changes.Count > 0 ? _changes[^1].Voters : _before;

    /// <summary>The offset of the last change, -1 if it was before the log.</summary>
    public long LastOffset => _changes.Count > 0 ? _changes[^1].Offset : -1;

    public void Add(long offset, VoterSet voters)
    {
        if (!ReferenceEquals(voters, Last))
        {
            _changes.Add((offset, voters));
        }
    }

    public void TruncateTo(long offset) => _changes.RemoveAll(change => change.Offset >= offset);

    /// <summary>The voters up to an offset, for a snapshot that ends there.</summary>
    public VoterSet Before(long offset)
    {
        int at = _changes.FindLastIndex(change => change.Offset < offset);
        return at < 0 ? _before : _changes[at].Voters;
    }

    /// <summary>True if a replica is in a voter set that other nodes may still use, because its successor is not known to be committed.</summary>
    public bool MayVoteElsewhere(ReplicaKey replica, long highWatermark) =>
        Before(highWatermark).IsVoter(replica) || _changes.Exists(change => change.Offset >= highWatermark && change.Voters.IsVoter(replica));

    /// <summary>Restarts the history when a snapshot replaces the log.</summary>
    public void StartAt(VoterSet voters)
    {
        (_before, _isBeforeRecorded) = (voters, true);
        _changes.Clear();
    }
}
