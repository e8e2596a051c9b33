using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Offsets;

/// <summary>Empties a group, so that its offsets can be reset. Running consumers join again and read the new offsets.</summary>
public static class MemberRemoval
{
    private const int LeaveEpoch = -1;
    private const short FirstWithMemberList = 3;

    /// <summary>Removes members of a group of any type. A member that has already left is no error.</summary>
    /// <exception cref="KafkaException">The coordinator refuses.</exception>
    public static async Task RemoveAsync(KafkaClient client, GroupView group, List<string> memberIds, CancellationToken cancellation)
    {
        Destination coordinator = Destination.Group(group.Id);
        if (group.Type == GroupView.Streams)
        {
            foreach (string id in memberIds)
            {
                var heartbeat = new StreamsGroupHeartbeatRequest { GroupId = group.Id, MemberId = id, MemberEpoch = LeaveEpoch };
                Check((await client.SendAsync(coordinator, heartbeat, cancellation)).ErrorCode);
            }
        }
        else if (group.Type == GroupView.Share)
        {
            foreach (string id in memberIds)
            {
                var heartbeat = new ShareGroupHeartbeatRequest { GroupId = group.Id, MemberId = id, MemberEpoch = LeaveEpoch };
                Check((await client.SendAsync(coordinator, heartbeat, cancellation)).ErrorCode);
            }
        }
        else if (memberIds.Count > 0)
        {
            var leave = new LeaveGroupRequest { GroupId = group.Id };
            memberIds.ForEach(id => leave.Members.Add(new() { MemberId = id, Reason = "its group's offsets are reset" }));
            var response = await client.SendAsync(coordinator, client.Request(leave, FirstWithMemberList), errorOf: null, cancellation);
            Check(response.ErrorCode);
            response.Members.ForEach(member => Check(member.ErrorCode));
        }

        void Check(ErrorCode error)
        {
            if (error != ErrorCode.UnknownMemberId)
            {
                KafkaException.ThrowIfError(error, $"group {group.Id}");
            }
        }
    }
}
