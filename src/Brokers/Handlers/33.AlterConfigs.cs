using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Resources;
using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// AlterConfigs: replaces all settings of each resource, and removes those that the request omits. IncrementalAlterConfigs
/// supersedes it (KIP-339). Each resource changes atomically and has its own result. A broker's settings must be sent to that
/// broker, because only it can validate them.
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

    /// <summary>Rejects another broker's settings, unknown log directories and unusable listener settings; otherwise null.</summary>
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
