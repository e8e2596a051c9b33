using Compat.Wire;

namespace Compat.Replication.Quorum.Core;

/// <summary>
/// A follower's requests to its leader besides fetches (KIP-853). It reports its endpoints and levels of kraft.version if the leader lacks them, and asks to become a
/// voter if auto-join is enabled, or if it was one with its former disk.
/// </summary>
internal sealed class Introduction(QuorumCore core)
{
    /// <summary>A leader handles one such request at a time, so the voters start one after another.</summary>
    private const int BetweenVotersMs = 100;

    private long _dueMs = core.NowMs + (BetweenVotersMs * (1 + core.Voters.Voters.Count(voter => voter.NodeId < core.Self.Id)));
    private bool _isKnown;

    /// <summary>The request that is due, or null. Retries are spaced out, because the leader rejects other requests while it handles one.</summary>
    public QuorumRequest? Next()
    {
        if (core.NowMs < _dueMs || !core.Options.CanBeVoter || core.IsShuttingDown)
        {
            return null;
        }
        _dueMs = core.NowMs + (2 * core.Options.FetchTimeoutMs) + core.RandomMs(core.Options.FetchTimeoutMs);
        core.ReplacesOwnEntry &= !core.IsVoter;
        return core.IsVoter ? Update() : Join();
    }

    /// <summary>Handles the leader's response.</summary>
    public void OnAnswer(QuorumReply answer)
    {
        _isKnown |= answer is UpdateVoterReply;
        if (answer is ChangeVotersReply { Error: ErrorCode.None })
        {
            // This node's voter entry with its old disk is removed, so it can join now.
            _dueMs = core.NowMs + BetweenVotersMs;
        }
    }

    /// <summary>A leader from before KIP-853 needs no introduction.</summary>
    public void OnUnsupported() => _isKnown = true;

    private UpdateVoterRequest? Update()
    {
        Voter self = core.Options.AsVoter;
        bool isKnown = core.Voters.KRaftVersion > 0 ? self.Equals(core.Voters.Find(self.NodeId)) : _isKnown;
        return isKnown ? null : new UpdateVoterRequest(core.Epoch, self.Key, self.Endpoints, self.KRaftVersions);
    }

    private QuorumRequest? Join()
    {
        Voter? former = core.Voters.Find(core.Self.Id);

        // Only a new disk does this. Two processes with one id would otherwise replace each other for ever.
        core.ReplacesOwnEntry |= former is not null && core.HasStartedWithLoss && core.Options.ReplacesLostVoter;
        if (core.Voters.KRaftVersion == 0 || !(core.Options.AutoJoinEnable || core.ReplacesOwnEntry))
        {
            return null;
        }
        return former is null ? new AddVoterRequest(core.Self, core.Options.Endpoints, AnswersWhenCommitted: false) : new RemoveVoterRequest(former.Key);
    }
}
