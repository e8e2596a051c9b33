using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Resources;
using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// AlterConfigs: replaces all settings of each resource; what a request does not name is removed. Superseded by
/// IncrementalAlterConfigs (KIP-339). One result for each resource; a resource changes as a whole or not at all. The settings
/// of a broker are changed by that broker alone, which knows what is valid for it.
/// </summary>
internal sealed class AlterConfigsHandler(ApiHandler<AlterConfigsRequest, AlterConfigsResponse> controller, int nodeId)
    : ApiHandler<AlterConfigsRequest, AlterConfigsResponse>(AlterConfigsRequest.UpToV2)
{
    /// <summary>The log directories of this broker, which cordoned.log.dirs may name.</summary>
    internal IReadOnlyList<string> LogDirs { get; init; } = [];

    /// <summary>Checks changes of this node's listeners; null if all are PLAINTEXT.</summary>
    internal ListenerChangeCheck? Listeners { get; init; }

    public override async ValueTask<AlterConfigsResponse?> HandleAsync(AlterConfigsRequest request, RequestContext context)
    {
        List<AlterConfigsResponse.AlterConfigsResourceResponse>? responses = await SplitRequest.AnswerAsync(
            request.Resources,
            Refuse,
            async others => (await controller.HandleAsync(new() { ValidateOnly = request.ValidateOnly, Resources = others }, context))?.Responses);
        return responses is null ? null : new AlterConfigsResponse { Responses = responses };
    }

    /// <summary>Refuses the settings of another broker, log directories that this one lacks, and what a listener cannot use; null for everything else.</summary>
    private AlterConfigsResponse.AlterConfigsResourceResponse? Refuse(AlterConfigsRequest.AlterConfigsResource resource) =>
        resource.ResourceType == (sbyte)ConfigResourceType.Broker
        && (ConfigValidator.CheckBrokerName(resource.ResourceName, nodeId)
            ?? Listeners?.Check(resource)
            ?? CordonedDirectories.CheckChange(LogDirs, resource.Configs.Select(config => (config.Name, config.Value)))) is { } problem
            ? new()
            {
                ErrorCode = problem.Code,
                ErrorMessage = problem.Message,
                ResourceType = resource.ResourceType,
                ResourceName = resource.ResourceName,
            }
            : null;
}
