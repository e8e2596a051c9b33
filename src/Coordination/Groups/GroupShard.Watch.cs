using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>The members' connections, which let a restarted consumer replace its killed predecessor.</summary>
internal sealed partial class GroupShard
{
    private const int SuccessorIntervalMs = 1000;

    public static readonly Decision<GroupShard, MemberContact, MemberContact> ContactDecision = new(
        "member-contact", static (shard, contact, turn) => shard.NoteContact(contact, turn), static (contact, _) => contact);

    public static readonly WaitingDecision<GroupShard, GroupCall<ConsumerGroupHeartbeatRequest>, ConsumerGroupHeartbeatResponse> HeldJoinDecision = new(
        "consumer-group-join",
        static (shard, call, reply, turn) => shard.Hold(new HeldJoin(call, reply), turn),
        static (call, error) => call.Request.Refuse(Retriable(error)));

    private readonly Dictionary<string, MemberWatch> _watches = [];

    private MemberContact NoteContact(MemberContact contact, Turn turn)
    {
        if (_groups.ContainsKey(contact.GroupId))
        {
            WatchOf(contact.GroupId).Note(contact, turn);
        }

        return contact;
    }

    /// <summary>Notes a heartbeat of a group with broker-side assignment. A refused one has no interval.</summary>
    private void NoteHeartbeat(string groupId, string memberId, int epoch, int intervalMs, in GroupRequestContext context, Turn turn)
    {
        if (environment.Succession is null || context.Connection is null || intervalMs <= 0)
        {
            return;
        }

        ContactKind kind = epoch == 0 ? ContactKind.Arrival : ContactKind.Heartbeat;
        NoteContact(new MemberContact(groupId, memberId, kind, context.Connection) { IntervalMs = intervalMs }, turn);
    }

    /// <summary>
    /// Whether a client without short intervals waits for the partitions of a killed member. It may take the interval as its timeout,
    /// but has no partition to lose by that.
    /// </summary>
    private bool IsIdleSuccessor(string groupId, in GroupRequestContext context) =>
        context is { AllowsHeldJoin: true, Connection.Assigned.Count: 0 } && _watches.GetValueOrDefault(groupId) is { AwaitsRemoval: true };

    private void WatchLoadedMembers(Turn turn)
    {
        if (environment.Succession is null)
        {
            return;
        }

        foreach (Group group in _groups.Values)
        {
            foreach (string memberId in group.MemberIds)
            {
                WatchOf(group.GroupId).AddLoaded(memberId, turn);
            }
        }
    }

    private void Hold(HeldJoin join, Turn turn)
    {
        // In Kafka, the initial delay applies only to classic groups. A value of seconds must not start to apply here.
        int gatherMs = Math.Min(config.InitialRebalanceDelayMs, GroupCoordinatorConfig.DevelopmentRebalanceDelayMs);
        WatchOf(join.Call.Request.GroupId).Hold(join, gatherMs, turn);
    }

    /// <summary>The first member gets all partitions, and frees those of the others when its join is repeated.</summary>
    private void Admit(List<HeldJoin> joins, Turn turn)
    {
        List<HeldJoin> connected = joins.FindAll(join => join.Call.Context.Connection!.ClosedAt == 0);
        if (connected.Count > 1)
        {
            connected.ForEach(join => Heartbeat(join.Call, turn));
        }

        connected.ForEach(join => turn.Answer(join.Reply, Heartbeat(join.Call, turn)));
        foreach (HeldJoin abandoned in joins.Except(connected))
        {
            turn.Refuse(abandoned.Reply, ErrorCode.CoordinatorNotAvailable);
        }
    }

    private MemberWatch WatchOf(string groupId)
    {
        if (!_watches.TryGetValue(groupId, out MemberWatch? watch))
        {
            watch = new MemberWatch(() => Find(groupId), () => _watches.Remove(groupId), Admit, environment.Succession!);
            _watches[groupId] = watch;
        }

        return watch;
    }
}
