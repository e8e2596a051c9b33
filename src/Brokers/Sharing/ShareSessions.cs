using Compat.Brokers.Requests;
using Compat.Platform.Background;
using Compat.Wire;

namespace Compat.Brokers.Sharing;

/// <summary>The share sessions of this broker, up to group.share.max.share.sessions of them.</summary>
internal sealed class ShareSessions(int maxSessions, SharePartitions partitions)
{
    /// <summary>The epoch that opens a session.</summary>
    public const int InitialEpoch = 0;

    /// <summary>The epoch that closes a session.</summary>
    public const int FinalEpoch = -1;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string GroupId, string MemberId), ShareSession> _sessions = [];
    private readonly Dictionary<string, int> _countByGroup = [];

    /// <summary>The number of sessions.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _sessions.Count;
            }
        }
    }

    /// <summary>The session of a member; null if it has none.</summary>
    public ShareSession? Find(string groupId, string memberId)
    {
        lock (_gate)
        {
            return _sessions.GetValueOrDefault((groupId, memberId));
        }
    }

    /// <summary>Opens a session, which replaces the member's previous one.</summary>
    public ErrorCode TryBegin(string groupId, string memberId, RequestContext context, out ShareSession session)
    {
        session = new ShareSession(groupId, memberId, context.Grant);
        bool isFirst;
        lock (_gate)
        {
            isFirst = !_countByGroup.ContainsKey(groupId);
            if (_sessions.Remove((groupId, memberId), out ShareSession? former))
            {
                // The member keeps its records and may still acknowledge them. The old session must acquire no more, because they would never reach the member.
                former.Closing.Unregister();
                former.Close();
            }
            else if (_sessions.Count >= maxSessions)
            {
                return ErrorCode.ShareSessionLimitReached;
            }
            else
            {
                AddToCount(groupId, 1);
            }

            _sessions.Add((groupId, memberId), session);
        }

        if (isFirst)
        {
            // A group coordinator of Apache Kafka or an earlier release does not announce a reset.
            partitions.Confirm(groupId);
        }

        ShareSession begun = session;
        session.Closing = context.ConnectionClosed.UnsafeRegister(_ => End(begun), null);
        return ErrorCode.None;
    }

    /// <summary>Finds the session that a request continues or closes.</summary>
    /// <param name="groupId">The group.</param>
    /// <param name="memberId">The member.</param>
    /// <param name="epoch">The epoch of the request.</param>
    /// <param name="reader">The request if it fetches records; null if it only acknowledges.</param>
    /// <param name="session">The session.</param>
    public ErrorCode TryContinue(string groupId, string memberId, int epoch, RequestContext? reader, out ShareSession? session)
    {
        lock (_gate)
        {
            if (!_sessions.TryGetValue((groupId, memberId), out session) || (reader is not null && epoch > 0 && !Equals(session.Grant, reader.Grant)))
            {
                return ErrorCode.ShareSessionNotFound;
            }
        }

        lock (session)
        {
            if (epoch == FinalEpoch)
            {
                return ErrorCode.None;
            }

            if (epoch != session.Epoch)
            {
                return ErrorCode.InvalidShareSessionEpoch;
            }

            session.Advance();
            return ErrorCode.None;
        }
    }

    /// <summary>Ends a session and releases the member's records, unless the member has opened another session meanwhile.</summary>
    public void End(ShareSession session)
    {
        bool isLast;
        lock (_gate)
        {
            if (_sessions.TryGetValue((session.GroupId, session.MemberId), out ShareSession? present) && present != session)
            {
                return;
            }

            if (_sessions.Remove((session.GroupId, session.MemberId)))
            {
                AddToCount(session.GroupId, -1);
            }

            isLast = !_countByGroup.ContainsKey(session.GroupId);
        }

        session.Close();
        session.Closing.Unregister();
        partitions.Time.StartWork("share session release", OnFailure.Continue, () => partitions.ReleaseAsync(session.GroupId, session.MemberId, isLast));
    }

    /// <summary>Ends a group's current fetches without further records. The sessions stay open.</summary>
    public void CancelReads(string groupId)
    {
        List<ShareSession> sessions;
        lock (_gate)
        {
            sessions = [.. _sessions.Values.Where(session => session.GroupId == groupId)];
        }

        sessions.ForEach(static session => session.CancelRead());
    }

    private void AddToCount(string groupId, int change)
    {
        _countByGroup.Remove(groupId, out int count);
        if (count + change > 0)
        {
            _countByGroup[groupId] = count + change;
        }
    }
}
