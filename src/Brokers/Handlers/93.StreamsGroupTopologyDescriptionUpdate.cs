using Compat.Brokers.Requests;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// StreamsGroupTopologyDescriptionUpdate, v0: a Streams application sends the description of its topology (KIP-1331). Apache Kafka stores it through a Java
/// plugin and answers UNSUPPORTED_VERSION without one. This broker loads no plugins, so it gives that answer, and its heartbeats never ask for a description.
/// </summary>
public sealed class StreamsGroupTopologyDescriptionUpdateHandler
    : ApiHandler<StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateResponse>
{
    private readonly GroupProtocolSwitch _protocol;

    internal StreamsGroupTopologyDescriptionUpdateHandler(GroupProtocolSwitch protocol) => _protocol = protocol;

    /// <inheritdoc/>
    public override ValueTask<StreamsGroupTopologyDescriptionUpdateResponse?> HandleAsync(
        StreamsGroupTopologyDescriptionUpdateRequest request, RequestContext context) => new(new StreamsGroupTopologyDescriptionUpdateResponse
        {
            ErrorCode = ErrorCode.UnsupportedVersion,
            ErrorMessage = _protocol.Obstacle is null ? "The broker has no streams group topology description plugin configured." : null,
        });
}
