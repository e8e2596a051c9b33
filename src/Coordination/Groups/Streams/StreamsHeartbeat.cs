using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Streams;

/// <summary>The result of a streams group heartbeat.</summary>
/// <param name="Response">The response.</param>
/// <param name="MissingTopics">Internal topics that the group needs and that do not exist yet.</param>
public sealed record StreamsHeartbeat(StreamsGroupHeartbeatResponse Response, IReadOnlyList<CreateTopicsRequest.CreatableTopic> MissingTopics)
{
    /// <summary>A heartbeat that is refused.</summary>
    internal static StreamsHeartbeat Refuse(StreamsGroupHeartbeatRequest request, ApiError error) => new(request.Refuse(error), []);
}
