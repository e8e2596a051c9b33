using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>The records that all such groups have. A subclass converts the values whose layout depends on the group type.</summary>
internal abstract partial class AssignedGroup<TKey, TMember>
{
    /// <summary>Applies a record. A subclass first handles the epoch record and its own record kinds.</summary>
    public virtual void Apply(GroupRecord record)
    {
        switch (record.Value)
        {
            case var value when record.Kind == type.TargetEpoch:
                var target = (ConsumerGroupTargetAssignmentMetadataValue?)value;
                TargetEpoch = target?.AssignmentEpoch ?? 0;
                _targetTimestampMs = target?.AssignmentTimestamp ?? 0;
                break;
            case { } value when record.Kind == type.Target:
                _targets[record.Name] = ReadTarget(value);
                break;
            case null when record.Kind == type.Target:
                _targets.Remove(record.Name);
                break;
            case null when Find(record.Name) is null:
                // Compaction has removed the records of this member.
                break;
            case var value when record.Kind == type.Member:
                ApplyMember(FindOrAdd(record.Name), value);
                break;
            case { } value:
                ApplyHolding(FindOrAdd(record.Name), value);
                break;
            default:
                SetHolding(_members[record.Name], Holding<TKey>.None with { Epoch = Holding<TKey>.LeaveEpoch });
                break;
        }
    }

    /// <summary>Deletes the records in the order that Apache Kafka requires to load them: current assignments, targets, members, and then the group.</summary>
    public override void Delete(Turn turn)
    {
        List<TMember> members = [.. Members];
        members.ForEach(member => member.CancelTimers(turn));
        members.ForEach(member => turn.Append(Record(type.Current, member.MemberId, null)));
        members.ForEach(member => turn.Append(Record(type.Target, member.MemberId, null)));
        turn.Append(Record(type.TargetEpoch, null, null));
        members.ForEach(member => turn.Append(Record(type.Member, member.MemberId, null)));
        DeleteOwnRecords(turn);
        turn.Append(Record(type.Epoch, null, null));
    }

    /// <summary>Deletes the records that only this group type has.</summary>
    protected abstract void DeleteOwnRecords(Turn turn);

    protected abstract IWireMessage EpochValue(int epoch);

    protected abstract IWireMessage TargetValue(PartitionSet<TKey> target);

    protected abstract PartitionSet<TKey> ReadTarget(IWireMessage value);

    protected abstract IWireMessage HoldingValue(string memberId, Holding<TKey> holding);

    /// <summary>Reads a member's current assignment and passes it to <see cref="SetHolding"/>.</summary>
    protected abstract void ApplyHolding(TMember member, IWireMessage value);

    /// <summary>The partitions that only one member may have at a time.</summary>
    protected virtual PartitionSet<TKey> Exclusive(PartitionSet<TKey> partitions) => partitions;

    /// <summary>Applies a member's metadata; null removes the member.</summary>
    protected virtual void ApplyMember(TMember member, IWireMessage? value)
    {
        if (FindStatic(member.InstanceId) == member)
        {
            _staticMembers.Remove(member.InstanceId!);
        }

        if (value is null)
        {
            _members.Remove(member.MemberId);
            return;
        }

        member.Logged = value;
        if (member.InstanceId is { } instanceId)
        {
            _staticMembers[instanceId] = member;
        }
    }

    protected void SetHolding(TMember member, Holding<TKey> holding)
    {
        Owners.Set(member.MemberId, Exclusive(member.Holding.All), Exclusive(holding.All), holding.Epoch);
        member.Holding = holding;
    }

    protected GroupRecord Record(GroupRecordKind kind, string? name, IWireMessage? value) => new(kind, GroupId, name, value);

    protected GroupRecord MemberRecord(string memberId, IWireMessage metadata) => Record(type.Member, memberId, metadata);

    protected GroupRecord TargetRecord(string memberId, PartitionSet<TKey> target) => Record(type.Target, memberId, TargetValue(target));

    protected GroupRecord HoldingRecord(string memberId, Holding<TKey> holding) => Record(type.Current, memberId, HoldingValue(memberId, holding));

    /// <summary>The record that completes the assignment for the current epoch.</summary>
    protected GroupRecord TargetEpochRecord(long timestampMs) =>
        Record(type.TargetEpoch, null, new ConsumerGroupTargetAssignmentMetadataValue { AssignmentEpoch = Epoch, AssignmentTimestamp = timestampMs });

    private TMember FindOrAdd(string memberId) => Find(memberId) ?? (_members[memberId] = NewMember(memberId));

    private TMember NewMember(string memberId)
    {
        var member = new TMember { MemberId = memberId };
        member.Session = new CallbackTimer(turn => Expire(member, isSession: true, turn));
        member.Rebalance = new CallbackTimer(turn => Expire(member, isSession: false, turn));
        return member;
    }
}
