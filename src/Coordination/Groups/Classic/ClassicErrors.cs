using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Classic;

/// <summary>Responses of the classic protocol that only carry errors.</summary>
internal static class ClassicErrors
{
    /// <summary>A failed JoinGroup. An empty member id makes the client join as a new member.</summary>
    public static JoinGroupResponse Join(string memberId, ErrorCode error) => new() { MemberId = memberId, ErrorCode = error, ProtocolName = null, Leader = "" };

    /// <summary>A LeaveGroup response with the result of <paramref name="leave"/> for each member.</summary>
    public static LeaveGroupResponse Leave(LeaveGroupRequest request, Func<LeaveGroupRequest.MemberIdentity, ErrorCode> leave) => new()
    {
        Members = request.Members.ConvertAll(member =>
            new LeaveGroupResponse.MemberResponse { MemberId = member.MemberId, GroupInstanceId = member.GroupInstanceId, ErrorCode = leave(member) }),
    };
}
