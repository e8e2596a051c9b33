using Compat.Wire.Messages;

namespace Compat.Brokers.Peers;

/// <summary>For rolling upgrades: converts group reports between ReportGroups and the former tag of ListGroups.</summary>
internal static class FormerReports
{
    public static ListGroupsResponse.GroupReport ToFormer(ReportGroupsResponse.GroupReport group) => new()
    {
        Id = group.Id,
        Type = group.Type,
        State = group.State,
        Protocol = group.Protocol,
        Assignor = group.Assignor,
        Epoch = group.Epoch,
        Topics = group.Topics,
        JoinEndsMs = group.JoinEndsMs,
        IsInitialDelay = group.IsInitialDelay,
        PendingMembers = group.PendingMembers,
        Members = group.Members.ConvertAll(ToFormer),
        Offsets = group.Offsets.ConvertAll(ToFormer),
    };

    private static ListGroupsResponse.MemberReport ToFormer(ReportGroupsResponse.MemberReport member) => new()
    {
        Id = member.Id,
        InstanceId = member.InstanceId,
        ClientId = member.ClientId,
        Host = member.Host,
        Step = member.Step,
        StepEndsMs = member.StepEndsMs,
        HeardMs = member.HeardMs,
        SessionEndsMs = member.SessionEndsMs,
        Holds = member.Holds.ConvertAll(ToFormer),
        Target = member.Target.ConvertAll(ToFormer),
    };

    private static ListGroupsResponse.OffsetReport ToFormer(ReportGroupsResponse.OffsetReport offset) => new()
    {
        Topic = offset.Topic,
        Partition = offset.Partition,
        Offset = offset.Offset,
        CommitMs = offset.CommitMs,
        Finished = offset.Finished,
    };

    private static ListGroupsResponse.ReportedPartitions ToFormer(ReportGroupsResponse.ReportedPartitions partitions) => new()
    {
        Topic = partitions.Topic,
        Indexes = partitions.Indexes,
    };

    public static ReportGroupsResponse.GroupReport ToCurrent(ListGroupsResponse.GroupReport group) => new()
    {
        Id = group.Id,
        Type = group.Type,
        State = group.State,
        Protocol = group.Protocol,
        Assignor = group.Assignor,
        Epoch = group.Epoch,
        Topics = group.Topics,
        JoinEndsMs = group.JoinEndsMs,
        IsInitialDelay = group.IsInitialDelay,
        PendingMembers = group.PendingMembers,
        Members = group.Members.ConvertAll(ToCurrent),
        Offsets = group.Offsets.ConvertAll(ToCurrent),
    };

    private static ReportGroupsResponse.MemberReport ToCurrent(ListGroupsResponse.MemberReport member) => new()
    {
        Id = member.Id,
        InstanceId = member.InstanceId,
        ClientId = member.ClientId,
        Host = member.Host,
        Step = member.Step,
        StepEndsMs = member.StepEndsMs,
        HeardMs = member.HeardMs,
        SessionEndsMs = member.SessionEndsMs,
        Holds = member.Holds.ConvertAll(ToCurrent),
        Target = member.Target.ConvertAll(ToCurrent),
    };

    private static ReportGroupsResponse.OffsetReport ToCurrent(ListGroupsResponse.OffsetReport offset) => new()
    {
        Topic = offset.Topic,
        Partition = offset.Partition,
        Offset = offset.Offset,
        CommitMs = offset.CommitMs,
        Finished = offset.Finished,
    };

    private static ReportGroupsResponse.ReportedPartitions ToCurrent(ListGroupsResponse.ReportedPartitions partitions) => new()
    {
        Topic = partitions.Topic,
        Indexes = partitions.Indexes,
    };
}
