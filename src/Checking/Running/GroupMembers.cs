using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Platform.Processes;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Checking.Running;

/// <summary>Adds and removes members of groups of every type.</summary>
internal sealed class GroupMembers(KafkaClient client, CancellationToken cancellation)
{
    private const int LeaveEpoch = -1;

    // Later versions need a second request with the member id.
    private const short LastJoinInOneStep = 3;

    /// <summary>Removes the members of one group, or of all. Returns how many have left.</summary>
    public async Task<int> RemoveAllAsync(string? groupId = null)
    {
        int removed = 0;
        List<GroupView> groups = await client.ListGroupViewsAsync();
        foreach (GroupView group in await client.DescribeGroupsAsync(groups.FindAll(each => each.Id == (groupId ?? each.Id))))
        {
            foreach (MemberView member in group.Members)
            {
                removed += await LeaveAsync(group.Id, group.Type, member.MemberId) ? 1 : 0;
            }
        }

        return removed;
    }

    /// <summary>Joins with the protocols and the subscription of a real member. Returns the action that leaves again.</summary>
    public async Task<Func<Task>> JoinLikeAsync(string group, IRequest model)
    {
        if (model is JoinGroupRequest classic)
        {
            string given = await JoinClassicAsync(classic);
            return () => LeaveAsync(group, GroupView.Classic, given);
        }

        string id = Uuid.Create(HostMachine.CreateRandom()).ToString();
        switch (model)
        {
            case ConsumerGroupHeartbeatRequest consumer:
                consumer.MemberId = id;
                consumer.InstanceId = null;
                return Joined(await client.SendAsync(Destination.Group(group), consumer, cancellation), GroupView.Consumer);
            case StreamsGroupHeartbeatRequest streams:
                streams.MemberId = id;
                streams.InstanceId = null;
                return Joined(await client.SendAsync(Destination.Group(group), streams, cancellation), GroupView.Streams);
            default:
                var share = (ShareGroupHeartbeatRequest)model;
                share.MemberId = id;
                return Joined(await client.SendAsync(Destination.Group(group), share, cancellation), GroupView.Share);
        }

        Func<Task> Joined(IResponse response, string type)
        {
            RequireJoined(response, group);
            return () => LeaveAsync(group, type, id);
        }
    }

    private static void RequireJoined(IResponse response, string group) =>
        KafkaException.ThrowIfError(response.FindErrors()?[0].Code ?? ErrorCode.None, $"A second member could not join group {group}");

    // The member needs no SyncGroup, because it reads nothing and leaves before that is due.
    private async Task<string> JoinClassicAsync(JoinGroupRequest join)
    {
        join.MemberId = "";
        join.GroupInstanceId = null;
        JoinGroupResponse response = await client.SendAsync(
            Destination.Group(join.GroupId), client.Request(join, maxVersion: LastJoinInOneStep), cancellation: cancellation);

        // If the rebalance ends the application, this member is removed with the application's.
        if (response.ErrorCode != ErrorCode.UnknownMemberId)
        {
            RequireJoined(response, join.GroupId);
        }

        return response.MemberId;
    }

    private async Task<bool> LeaveAsync(string group, string type, string member)
    {
        Destination to = Destination.Group(group);
        IResponse response = type switch
        {
            GroupView.Consumer => await client.SendAsync(
                to, new ConsumerGroupHeartbeatRequest { GroupId = group, MemberId = member, MemberEpoch = LeaveEpoch }, cancellation),
            GroupView.Share => await client.SendAsync(
                to, new ShareGroupHeartbeatRequest { GroupId = group, MemberId = member, MemberEpoch = LeaveEpoch }, cancellation),
            GroupView.Streams => await client.SendAsync(
                to, new StreamsGroupHeartbeatRequest { GroupId = group, MemberId = member, MemberEpoch = LeaveEpoch }, cancellation),
            _ => await client.SendAsync(
                to, new LeaveGroupRequest { GroupId = group, Members = [new() { MemberId = member }] }, cancellation),
        };
        return response.FindErrors() is null;
    }
}
