using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Classic;

/// <summary>A member of a classic group, with its session and its waiting requests.</summary>
internal sealed class ClassicMember(string memberId, string? groupInstanceId, string clientId, string clientHost, ShardTimer session)
{
    public string MemberId => memberId;

    /// <summary>The instance id of a static member (KIP-345); null for a dynamic one.</summary>
    public string? GroupInstanceId => groupInstanceId;

    public string ClientId => clientId;

    public string ClientHost => clientHost;

    /// <summary>Fires when the session expires.</summary>
    public ShardTimer Session => session;

    /// <summary>How long the member may take to rejoin in a rebalance.</summary>
    public int RebalanceTimeoutMs { get; set; }

    /// <summary>When it joined, milliseconds since 1970; -1 for a member that was loaded from the log.</summary>
    public long JoinedMs { get; set; } = -1;

    /// <summary>The member's session timeout.</summary>
    public int SessionTimeoutMs { get; set; }

    /// <summary>Set by <see cref="ClassicMembers"/>, which counts the supporters of each protocol.</summary>
    public MemberProtocols Protocols { get; set; } = new([]);

    /// <summary>The member's assignment in this generation.</summary>
    public byte[] Assignment { get; set; } = [];

    /// <summary>The JoinGroup that waits for the generation to begin.</summary>
    public Reply<JoinGroupResponse>? AwaitingJoin { get; private set; }

    /// <summary>The SyncGroup that waits for the leader's assignment.</summary>
    public Reply<SyncGroupResponse>? AwaitingSync { get; private set; }

    /// <summary>True until the member has its first generation. It cannot send heartbeats before, so its join must time out.</summary>
    public bool IsNew { get; set; }

    /// <summary>True while a request of the member is waiting, which keeps its session alive.</summary>
    public bool HasWaitingRequest => !IsNew && (AwaitingJoin is not null || AwaitingSync is not null);

    /// <summary>Restarts the session timeout.</summary>
    public void Touch(Turn turn) => turn.Set(session, SessionTimeoutMs);

    /// <summary>Holds a JoinGroup. The client has abandoned an earlier one, but its connection still needs a response.</summary>
    public void Await(Reply<JoinGroupResponse> reply, Turn turn)
    {
        AnswerJoin(ClassicErrors.Join(memberId, ErrorCode.RebalanceInProgress), turn);
        AwaitingJoin = reply;
    }

    /// <summary>Holds a SyncGroup, in place of an earlier one.</summary>
    public void Await(Reply<SyncGroupResponse> reply, Turn turn)
    {
        AnswerSync(new() { ErrorCode = ErrorCode.RebalanceInProgress }, turn);
        AwaitingSync = reply;
    }

    /// <summary>Answers the waiting JoinGroup, if there is one.</summary>
    public void AnswerJoin(JoinGroupResponse response, Turn turn)
    {
        if (AwaitingJoin is { } reply)
        {
            AwaitingJoin = null;
            turn.Answer(reply, response);
        }
    }

    /// <summary>Answers the waiting SyncGroup, if there is one. The session restarts, because the member could not send heartbeats while it waited.</summary>
    public void AnswerSync(SyncGroupResponse response, Turn turn)
    {
        if (AwaitingSync is { } reply)
        {
            AwaitingSync = null;
            turn.Answer(reply, response);
            Touch(turn);
        }
    }

    /// <summary>Fails the waiting requests and ends the session. After UNKNOWN_MEMBER_ID the client joins under a new id.</summary>
    public void Dismiss(ErrorCode error, Turn turn)
    {
        AnswerJoin(ClassicErrors.Join(error == ErrorCode.UnknownMemberId ? "" : memberId, error), turn);
        AnswerSync(new() { ErrorCode = error }, turn);
        turn.Cancel(session);
    }
}
