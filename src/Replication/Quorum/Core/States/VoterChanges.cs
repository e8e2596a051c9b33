using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Quorum.Core;

/// <summary>
/// The leader's changes of the voter set (KIP-853), one at a time and each with a log record. A future voter is first probed for its levels of kraft.version, which also
/// proves that its endpoint is reachable.
/// </summary>
internal sealed partial class VoterChanges(QuorumCore core, LeaderState leader)
{
    private VoterChange? _change;

    /// <summary>The voters as they have described themselves in this epoch. With kraft.version 0, this is the only source of their directories and levels.</summary>
    public VoterSet Introduced { get; private set; } = core.Voters.With(core.Options.AsVoter);

    /// <summary>When the pending change times out.</summary>
    public long DeadlineMs => _change?.DeadlineMs ?? long.MaxValue;

    /// <summary>Begins to add a voter, or refuses to.</summary>
    public ChangeVotersReply? Add(long token, AddVoterRequest request)
    {
        if (!request.Voter.IsWhole)
        {
            return new(ErrorCode.InvalidRequest, "Add voter request didn't include a valid voter");
        }
        if (NodeAt(request.Voter, request.Endpoints) is not { } node)
        {
            string endpoints = string.Join(", ", request.Endpoints.Select(each => $"{each.ListenerName}://{each.Host}:{each.Port}"));
            return new(
                ErrorCode.InvalidRequest, $"Add voter request didn't include the endpoint ({endpoints}) for the default listener {core.Options.ControllerListener}");
        }
        if (ReasonToWait("adding") is { } refusal)
        {
            return refusal;
        }
        if (core.Voters.Find(request.Voter.Id) is not null)
        {
            return new(ErrorCode.DuplicateVoter, $"The voter id for {request.Voter} is already part of the set of voters {core.Voters.DescribeKeys()}.");
        }
        return TryProbe(token, request, node)
            ? null
            : new(ErrorCode.RequestTimedOut, $"New voter {request.Voter} is not ready to receive requests");
    }

    /// <summary>Removes a voter, or refuses to.</summary>
    public ChangeVotersReply? Remove(long token, RemoveVoterRequest request)
    {
        if (!request.Voter.IsWhole)
        {
            return new(ErrorCode.InvalidRequest, "Remove voter request didn't include a valid voter");
        }
        if (ReasonToWait("removing") is { } refusal)
        {
            return refusal;
        }
        VoterSet voters = core.Voters;
        if (voters.Find(request.Voter.Id)?.Key != request.Voter || voters.Voters.Length == 1)
        {
            return new(ErrorCode.VoterNotFound, $"Cannot remove voter {request.Voter} from the set of voters {voters.DescribeKeys()}");
        }
        _change = new VoterChange(token, request, DeadlineFromNowMs) { Offset = core.Log.EndOffset };
        Append(voters.Remove(request.Voter.Id));
        return null;
    }

    /// <summary>Applies a voter's update of its own data, or rejects it. If the log does not store the voters, it is kept in memory for the epoch.</summary>
    public UpdateVoterReply? Update(long token, UpdateVoterRequest request)
    {
        VersionRange levels = request.KRaftVersions;
        ErrorCode error = !request.Voter.IsWhole || levels.Min < 0 || levels.Max < levels.Min ? ErrorCode.InvalidRequest
            : !core.Voters.IsVoter(request.Voter) ? ErrorCode.VoterNotFound
            : IsBusy || !core.Rules.HasCommittedInEpoch(leader.HighWatermark) ? ErrorCode.RequestTimedOut
            : NodeAt(request.Voter, request.Endpoints) is not { } node ? ErrorCode.InvalidRequest
            : TryProbe(token, request, node) ? ErrorCode.None
            : ErrorCode.RequestTimedOut;
        return error == ErrorCode.None ? null : Answer(error);
    }

    /// <summary>Raises kraft.version. The log stores the voters from then on.</summary>
    /// <param name="level">The new level.</param>
    /// <param name="validateOnly">True to only validate.</param>
    /// <returns>The reason for a failure, or null.</returns>
    public string? Upgrade(short level, bool validateOnly)
    {
        if (level <= core.Voters.KRaftVersion)
        {
            return level == core.Voters.KRaftVersion ? null : "Can't downgrade the version of this feature.";
        }
        int[] lacking = [.. Introduced.Voters.Where(voter => !voter.Key.IsWhole || !voter.KRaftVersions.Contains(level)).Select(voter => voter.NodeId)];
        if (lacking.Length > 0)
        {
            return $"Invalid upgrade of {FeatureCatalog.KRaftVersion} to {level} because not all of the voters support it, or have not told the active controller yet that they do: "
                + $"{string.Join(", ", lacking)}.";
        }
        if (!validateOnly)
        {
            Append(Introduced with { KRaftVersion = level });
        }
        return null;
    }

    /// <summary>Completes the pending change if it is now committed.</summary>
    public void OnCommitted(long highWatermark)
    {
        if (_change?.Offset < highWatermark)
        {
            End(ErrorCode.None);
        }
    }

    /// <summary>Fails a change that has timed out. Its record may still commit, and the next change waits for that.</summary>
    public void Expire()
    {
        if (core.NowMs >= DeadlineMs)
        {
            End(ErrorCode.RequestTimedOut);
        }
    }

    /// <summary>Ends the pending change, if there is one, and responds to it.</summary>
    public void End(ErrorCode error, string? message = null)
    {
        Respond(error, message);
        _change = null;
    }

    private bool IsBusy
    {
        get
        {
            Expire();
            return _change is not null;
        }
    }

    private long DeadlineFromNowMs => core.NowMs + core.Options.RequestTimeoutMs;

    private ChangeVotersReply? ReasonToWait(string what)
    {
        long highWatermark = leader.HighWatermark;
        long lastChange = core.VoterHistory.LastOffset;
        return IsBusy ? new(ErrorCode.RequestTimedOut, "Request timed out waiting for leader to handle previous voter change request")
            : !core.Rules.HasCommittedInEpoch(highWatermark)
                ? new(ErrorCode.RequestTimedOut, "Request timed out waiting for leader to establish HWM and fence previous voter changes")
            : core.Voters.KRaftVersion == 0
                ? new(ErrorCode.UnsupportedVersion, $"Cluster doesn't support {what} voter because the {FeatureCatalog.KRaftVersion} feature is 0")
            : !core.Rules.IsChangeCommitted(lastChange, highWatermark)
                ? new(ErrorCode.RequestTimedOut, $"Request timed out waiting for voters to commit the latest voter change at {lastChange} with HWM {highWatermark}")
            : null;
    }

    private QuorumNode? NodeAt(ReplicaKey voter, ImmutableArray<BrokerEndpoint> endpoints) =>
        QuorumNode.At(voter.Id, endpoints, core.Options.ControllerListener);

    private bool TryProbe(long token, QuorumRequest request, QuorumNode node)
    {
        if (!core.TrySendAside(node, new ProbeVoterRequest(node.Id)))
        {
            return false;
        }
        _change = new VoterChange(token, request, DeadlineFromNowMs);
        return true;
    }

    private void Append(VoterSet voters)
    {
        bool includeVersion = voters.KRaftVersion != core.Voters.KRaftVersion;
        core.AppendOwn(leader, ControlRecords.ChangeOfVoters(core.Log.EndOffset, core.Epoch, core.Now.UnixMs, voters, includeVersion));
    }

    private UpdateVoterReply Answer(ErrorCode error) => new(error, core.NamedLeader, core.NamedLeaderEndpoint);

    private void Respond(ErrorCode error, string? message = null)
    {
        if (_change is { IsAnswered: false } change)
        {
            change.IsAnswered = true;
            core.Emit(new SendReply(change.Token, change.Request is UpdateVoterRequest ? Answer(error) : new ChangeVotersReply(error, message)));
        }
    }

    /// <summary>A pending change.</summary>
    private sealed class VoterChange(long token, QuorumRequest request, long deadlineMs)
    {
        public long Token => token;

        public QuorumRequest Request => request;

        public long DeadlineMs => deadlineMs;

        /// <summary>The offset of its record; null until that is appended.</summary>
        public long? Offset { get; set; }

        public bool IsAnswered { get; set; }
    }
}
