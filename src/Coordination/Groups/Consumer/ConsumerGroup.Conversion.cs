using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>A group with members changes its protocol: member by member, and with its offsets.</summary>
internal sealed partial class ConsumerGroup
{
    /// <summary>Takes over the members of a classic group, whose records are deleted. They keep their partitions until they hear of the change.</summary>
    public void Adopt(IReadOnlyList<AdoptedMember> members, int generation, Turn turn)
    {
        var taken = new HashSet<(Uuid, int)>();
        foreach (AdoptedMember adopted in members)
        {
            // An assignor of a client may have given a partition to two members. The broker does not.
            PartitionSet<Uuid> has = SetOf(adopted.Assigned, Image.Topics).Where((topicId, partition) => taken.Add((topicId, partition)));
            turn.Append(MemberRecord(adopted.MemberId, adopted.Said));
            TryGet(adopted.MemberId, out ConsumerMember? member);
            turn.Append(TargetRecord(adopted.MemberId, has));
            turn.Append(HoldingRecord(member!, new Holding<Uuid>(generation, generation, MemberState.Stable, has, PartitionSet<Uuid>.Empty)));
            Touch(member!, turn);
        }

        turn.Append(TargetEpochRecord(generation, 0));
        ConsumerGroupLog.BecameConsumerGroup(Environment.Logger, GroupId, members.Count);
    }

    /// <summary>Turns the group into a classic one if only classic members will be left in it. It rebalances unless it keeps the assignment.</summary>
    private bool TryBecomeClassic(IReadOnlyCollection<ConsumerMember> leaving, bool keepsAssignment, Turn turn)
    {
        ConsumerMember[] staying = [.. Members.Where(member => !leaving.Contains(member))];
        if (staying.Length == 0 || !Array.TrueForAll(staying, member => member.IsClassic)
            || !Config.MigrationPolicy.HasFlag(GroupMigrationPolicy.Downgrade) || staying.Length > Environment.Config.MaxSize)
        {
            return false;
        }

        GroupMetadataRecord record = ToClassicRecord(staying, keepsAssignment, turn);
        foreach (ConsumerMember member in leaving)
        {
            turn.Cancel(member.Session);
            turn.Cancel(member.Rebalance);
        }

        Delete(turn);
        if (!turn.TryAppend(record))
        {
            // Without the record the members are unknown, and join again.
            return true;
        }

        ConsumerGroupLog.BecameClassicGroup(Environment.Logger, GroupId, staying.Length);
        _becomeClassic(GroupId, turn);
        return true;
    }

    private GroupMetadataRecord ToClassicRecord(ConsumerMember[] members, bool keepsAssignment, Turn turn)
    {
        string protocol = members[0].Metadata.ClassicMemberMetadata!.SupportedProtocols.Select(offered => offered.Name).First(name =>
            Array.TrueForAll(members, member => member.Metadata.ClassicMemberMetadata!.SupportedProtocols.Exists(known => known.Name == name)));
        var value = new GroupMetadataValue
        {
            ProtocolType = ConsumerSubscription.ProtocolType,
            Generation = Epoch,
            Protocol = protocol,

            // A generation without a leader starts a rebalance, also when another coordinator loads the group.
            Leader = keepsAssignment ? members[0].MemberId : null,
            CurrentStateTimestamp = turn.NowMs,
        };
        foreach (ConsumerMember member in members)
        {
            ConsumerGroupMemberMetadataValue.ClassicMemberMetadataData classic = member.Metadata.ClassicMemberMetadata!;
            value.Members.Add(new GroupMetadataValue.MemberMetadata
            {
                MemberId = member.MemberId,
                GroupInstanceId = member.InstanceId,
                ClientId = member.Metadata.ClientId,
                ClientHost = member.Metadata.ClientHost,
                RebalanceTimeout = member.Metadata.RebalanceTimeoutMs,
                SessionTimeout = classic.SessionTimeoutMs,
                Subscription = classic.SupportedProtocols.Find(known => known.Name == protocol)!.Metadata,
                Assignment = ConsumerProtocol.WriteAssignment(VersionOf(member), Named(member.Holding.Assigned)),
            });
        }

        return new GroupMetadataRecord(new GroupMetadataKey { Group = GroupId }, value);
    }
}

/// <summary>A classic member as a consumer group takes it over.</summary>
/// <param name="MemberId">Its id.</param>
/// <param name="Said">What it says of itself.</param>
/// <param name="Assigned">What its leader gave it.</param>
internal sealed record AdoptedMember(string MemberId, ConsumerGroupMemberMetadataValue Said, List<(string Topic, List<int> Partitions)> Assigned);
