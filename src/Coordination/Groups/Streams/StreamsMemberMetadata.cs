using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Streams;

/// <summary>The metadata of members. A heartbeat contains only the fields that have changed.</summary>
internal static class StreamsMemberMetadata
{
    /// <summary>A member's metadata after a heartbeat; null if it is unchanged.</summary>
    /// <param name="known">Its metadata before; null for a new member.</param>
    /// <param name="call">The heartbeat.</param>
    public static StreamsGroupMemberMetadataValue? After(StreamsGroupMemberMetadataValue? known, in GroupCall<StreamsGroupHeartbeatRequest> call)
    {
        StreamsGroupHeartbeatRequest request = call.Request;
        bool isJoining = request.MemberEpoch == 0;
        if (known is not null && !isJoining && request is { RackId: null, RebalanceTimeoutMs: < 0, ProcessId: null, UserEndpoint: null, ClientTags: null })
        {
            return null;
        }

        return MessageBytes.IfChanged(known, new()
        {
            InstanceId = request.InstanceId ?? known?.InstanceId,
            RackId = request.RackId ?? known?.RackId,
            ClientId = call.Context.ClientId,
            ClientHost = call.Context.ClientHost,
            RebalanceTimeoutMs = request.RebalanceTimeoutMs < 0 ? known?.RebalanceTimeoutMs ?? -1 : request.RebalanceTimeoutMs,
            TopologyEpoch = request.Topology?.Epoch ?? known?.TopologyEpoch ?? 0,
            ProcessId = request.ProcessId ?? known?.ProcessId ?? "",
            UserEndpoint = request.UserEndpoint is { } endpoint ? new() { Host = endpoint.Host, Port = endpoint.Port } : isJoining ? null : known?.UserEndpoint,
            ClientTags = request.ClientTags?.ConvertAll(tag => new StreamsGroupMemberMetadataValue.KeyValue { Key = tag.Key, Value = tag.Value })
                ?? known?.ClientTags ?? [],
        });
    }

    /// <summary>Whether two versions of a member's metadata lead to the same assignment.</summary>
    public static bool IsAssignedAlike(StreamsGroupMemberMetadataValue one, StreamsGroupMemberMetadataValue other) =>
        one.RackId == other.RackId
        && one.TopologyEpoch == other.TopologyEpoch
        && one.ProcessId == other.ProcessId
        && one.ClientTags.Select(tag => (tag.Key, tag.Value)).SequenceEqual(other.ClientTags.Select(tag => (tag.Key, tag.Value)));
}
