using Compat.Wire;

namespace Compat.Replication.Quorum.Core;

/// <summary>
/// What a follower has to tell its leader beside its fetches (KIP-853): where it listens and which levels of kraft.version it has, if the
/// leader cannot know; and that it wants to vote, if it is to join by itself.
/// </summary>
internal sealed class Introduction(QuorumCore core)
{
    /// <summary>A leader listens to one at a time, so the voters begin one after the other.</summary>
    private const int BetweenVotersMs = 100;

    private long _dueMs = core.NowMs + (BetweenVotersMs * (1 + core.Voters.Voters.Count(voter => voter.NodeId < core.Self.Id)));
    private bool _isKnown;

    /// <summary>The request that is due, or null. The next one is due only after a while: while the leader looks into one, it takes no other.</summary>
    public QuorumRequest? Next()
    {
        if (core.NowMs < _dueMs || !core.Options.CanBeVoter || core.IsShuttingDown)
        {
            return null;
        }
        _dueMs = core.NowMs + (2 * core.Options.FetchTimeoutMs) + core.RandomMs(core.Options.FetchTimeoutMs);
        return core.IsVoter ? Update() : Join();
    }

    /// <summary>The leader has answered.</summary>
    public void OnAnswer(QuorumAnswer answer)
    {
        _isKnown |= answer is UpdateVoterAnswer;
        if (answer is ChangeVotersAnswer { Error: ErrorCode.None })
        {
            // The voter that this node was with another disk is gone: now it can join itself.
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

    private QuorumRequest? Join() =>
        !core.Options.JoinsByItself || core.Voters.KRaftVersion == 0 ? null
        : core.Voters.Find(core.Self.Id) is { } former ? new RemoveVoterRequest(former.Key)
        : new AddVoterRequest(core.Self, core.Options.Endpoints, AnswersWhenCommitted: false);
}
