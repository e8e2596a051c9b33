using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Quorum.Core;

/// <content>The steps after a node has reported its levels of kraft.version.</content>
internal sealed partial class VoterChanges
{
    /// <summary>Handles a node's supported levels, or the failure of the probe.</summary>
    public void OnProbed(int from, ProbeVoterReply answer)
    {
        switch (_change)
        {
            case { Offset: null, Request: AddVoterRequest add } when add.Voter.Id == from:
                FinishAdding(add, answer);
                break;
            case { Offset: null, Request: UpdateVoterRequest update } when update.Voter.Id == from:
                FinishUpdating(update, answer);
                break;
        }
    }

    private void FinishAdding(AddVoterRequest add, ProbeVoterReply answer)
    {
        short level = core.Voters.KRaftVersion;
        VersionRange levels = answer.KRaftVersions;
        string aborted = $"Aborted add voter operation for {add.Voter} since";
        if (answer.Error != ErrorCode.None)
        {
            End(ErrorCode.RequestTimedOut, $"{aborted} API_VERSIONS returned an error {answer.Error.KafkaName()}");
        }
        else if (!levels.Contains(level))
        {
            End(ErrorCode.InvalidRequest, $"{aborted} the {FeatureCatalog.KRaftVersion} range (min: {levels.Min}, max: {levels.Max}) doesn't support the finalized version {level}");
        }
        else if (!leader.IsCaughtUp(add.Voter))
        {
            End(ErrorCode.RequestTimedOut, $"{aborted} it is lagging behind");
        }
        else
        {
            _change!.Offset = core.Log.EndOffset;
            Append(core.Voters.Add(new Voter(add.Voter.Id, add.Voter.DirectoryId, add.Endpoints) { KRaftVersions = levels }));
            if (!add.AnswersWhenCommitted)
            {
                Respond(ErrorCode.None);
            }
        }
    }

    private void FinishUpdating(UpdateVoterRequest update, ProbeVoterReply answer)
    {
        VoterSet voters = core.Voters;
        var voter = new Voter(update.Voter.Id, update.Voter.DirectoryId, update.Endpoints) { KRaftVersions = update.KRaftVersions };
        bool isKeptInLog = voters.KRaftVersion > 0;
        ErrorCode error = answer.Error != ErrorCode.None ? ErrorCode.RequestTimedOut
            : answer.KRaftVersions != voter.KRaftVersions || !voter.KRaftVersions.Contains(voters.KRaftVersion) ? ErrorCode.InvalidRequest
            : isKeptInLog && !core.Rules.IsChangeCommitted(core.VoterHistory.LastOffset, leader.HighWatermark) ? ErrorCode.RequestTimedOut
            : ErrorCode.None;
        if (error == ErrorCode.None && isKeptInLog && !voter.Equals(voters.Find(voter.NodeId)))
        {
            // Respond at once, because the voter does not fetch meanwhile and may be needed for the majority.
            _change!.Offset = core.Log.EndOffset;
            Append(voters.With(voter));
            Respond(ErrorCode.None);
            return;
        }
        Introduced = error == ErrorCode.None ? Introduced.With(voter) : Introduced;
        End(error);
    }
}
