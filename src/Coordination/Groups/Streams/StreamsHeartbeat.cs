using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Streams;

/// <summary>What follows a heartbeat of a member of a streams group.</summary>
/// <param name="Response">The answer.</param>
/// <param name="MissingTopics">Internal topics that the group needs and that do not exist yet.</param>
public sealed record StreamsHeartbeat(StreamsGroupHeartbeatResponse Response, IReadOnlyList<CreateTopicsRequest.CreatableTopic> MissingTopics)
{
    /// <summary>A heartbeat that is refused.</summary>
    internal static StreamsHeartbeat Refuse(StreamsGroupHeartbeatRequest request, ApiError error) => new(request.Refuse(error), []);
}
