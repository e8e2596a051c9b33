using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Resources;
using Compat.Brokers.Logging;
using Compat.Brokers.Requests;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// IncrementalAlterConfigs: sets, deletes, appends to and subtracts from single settings (KIP-339). Logger levels (KIP-412)
/// change locally and are not stored. The controller handles everything else, but a broker does not forward another broker's
/// settings. Each resource changes atomically, and the results are in the order of the request.
/// </summary>
/// <param name="controller">Passes changes to the controller.</param>
/// <param name="loggers">The loggers of this process.</param>
/// <param name="nodeId">The id of this node.</param>
/// <param name="isBroker">False on a controller's listener, which accepts the settings of any broker.</param>
internal sealed class IncrementalAlterConfigsHandler(
    ApiHandler<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse> controller, LoggerLevels loggers, int nodeId, bool isBroker = true)
    : ApiHandler<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(IncrementalAlterConfigsRequest.UpToV1)
{
    private const sbyte Set = 0;
    private const sbyte Append = 2;

    private readonly LoggerLevelChange _loggers = new(loggers, nodeId);
    private readonly int? _onlyBroker = isBroker ? nodeId : null;

    /// <summary>The log directories of this broker, which cordoned.log.dirs may name.</summary>
    internal IReadOnlyList<string> LogDirs { get; init; } = [];

    /// <summary>Checks changes of this node's listeners; null if all are PLAINTEXT.</summary>
    internal ListenerChangeCheck? Listeners { get; init; }

    public override async ValueTask<IncrementalAlterConfigsResponse?> HandleAsync(IncrementalAlterConfigsRequest request, RequestContext context)
    {
        HashSet<ConfigResource> duplicates = Duplicates.Of(request.Resources.Select(ResourceOf));
        List<IncrementalAlterConfigsResponse.AlterConfigsResourceResponse>? responses = await SplitRequest.AnswerAsync(
            request.Resources,
            resource => AnswerHere(resource, duplicates, request.ValidateOnly),
            async others => (await controller.HandleAsync(new() { ValidateOnly = request.ValidateOnly, Resources = others }, context))?.Responses);
        return responses is null ? null : new IncrementalAlterConfigsResponse { Responses = responses };
    }

    private IncrementalAlterConfigsResponse.AlterConfigsResourceResponse? AnswerHere(
        IncrementalAlterConfigsRequest.AlterConfigsResource resource, HashSet<ConfigResource> duplicates, bool validateOnly)
    {
        ConfigProblem? problem = ProblemWithBroker(resource) ?? Listeners?.Check(resource);
        if (problem is null && !IsLogger(resource))
        {
            return null;
        }

        problem = duplicates.Contains(ResourceOf(resource))
            ? ConfigProblem.Request("Each resource must appear at most once.")
            : problem ?? _loggers.Apply(resource, validateOnly);
        return new()
        {
            ErrorCode = problem?.Code ?? ErrorCode.None,
            ErrorMessage = problem?.Message,
            ResourceType = resource.ResourceType,
            ResourceName = resource.ResourceName,
        };
    }

    private ConfigProblem? ProblemWithBroker(IncrementalAlterConfigsRequest.AlterConfigsResource resource) =>
        _onlyBroker is { } id && resource.ResourceType == (sbyte)ConfigResourceType.Broker
            ? ConfigValidator.CheckBrokerName(resource.ResourceName, id) ?? CordonedDirectories.CheckChange(
                LogDirs, resource.Configs.Where(config => config.ConfigOperation is Set or Append).Select(config => (config.Name, config.Value)))
            : null;

    private static ConfigResource ResourceOf(IncrementalAlterConfigsRequest.AlterConfigsResource resource) =>
        new((ConfigResourceType)resource.ResourceType, resource.ResourceName);

    private static bool IsLogger(IncrementalAlterConfigsRequest.AlterConfigsResource resource) =>
        resource.ResourceType == (sbyte)ConfigResourceType.BrokerLogger;
}
