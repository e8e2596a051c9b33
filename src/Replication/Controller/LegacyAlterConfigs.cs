using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>
/// Decides AlterConfigs, which replaces all values of a resource. It runs as an IncrementalAlterConfigs that sets the request's values and deletes all others.
/// </summary>
internal static class LegacyAlterConfigs
{
    public static Decision<AlterConfigsResponse> Decide(ControllerTurn turn, AlterConfigsRequest request)
    {
        Decision<IncrementalAlterConfigsResponse> decision = IncrementalAlterConfigs.Decide(turn, new IncrementalAlterConfigsRequest
        {
            ValidateOnly = request.ValidateOnly,
            Resources = request.Resources.ConvertAll(resource => ToIncremental(turn, resource)),
        });
        var response = new AlterConfigsResponse();
        foreach ((var resource, var result) in request.Resources.Zip(decision.Response.Responses))
        {
            response.AddError(resource, result.ErrorCode, result.ErrorMessage);
        }

        return new Decision<AlterConfigsResponse>(decision.Records, response);
    }

    private static IncrementalAlterConfigsRequest.AlterConfigsResource ToIncremental(ControllerTurn turn, AlterConfigsRequest.AlterConfigsResource resource)
    {
        var key = new ConfigResource((ConfigResourceType)resource.ResourceType, resource.ResourceName);
        IReadOnlyDictionary<string, string> existing = turn.Image.Configs.Of(key);
        string[] others = [.. existing.Keys.Except(resource.Configs.Select(config => config.Name))];
        bool concernsSeveral = resource.Configs.Count + others.Length > 1;
        return new IncrementalAlterConfigsRequest.AlterConfigsResource
        {
            ResourceType = resource.ResourceType,
            ResourceName = resource.ResourceName,
            Configs =
            [
                .. resource.Configs.Where(config => !IsMerelyRepeated(config)).Select(config => new IncrementalAlterConfigsRequest.AlterableConfig
                {
                    Name = config.Name,
                    ConfigOperation = IncrementalAlterConfigs.Set,
                    Value = config.Value,
                }),
                .. others.Select(name => new IncrementalAlterConfigsRequest.AlterableConfig { Name = name, ConfigOperation = IncrementalAlterConfigs.Delete }),
            ],
        };

        // A client must repeat the cluster-wide minimum to change another setting. That does not ask for a single copy.
        bool IsMerelyRepeated(AlterConfigsRequest.AlterableConfig config) =>
            concernsSeveral && key == ConfigResource.BrokerDefault
            && config is { Name: ConfigurationsImage.MinInsyncReplicasName, Value: not null } && config.Value == existing.GetValueOrDefault(config.Name);
    }
}
