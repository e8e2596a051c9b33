using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Replication.Metadata;
using Compat.Tools.Framework;
using Compat.Wire;
using Setting = Compat.Wire.Messages.DescribeConfigsResponse.DescribeConfigsResourceResult;

namespace Compat.Tools.Configs;

/// <summary>kafka-configs for topics, brokers, loggers, groups and metric subscriptions.</summary>
internal static class ResourceConfigs
{
    public static async Task DescribeAsync(ToolRun run, KafkaClient client, ConfigEntity entity)
    {
        bool isAll = run.Arguments.Has("all");
        if (entity is { Type: "topics", Name: { } topic } && TopicName.ReasonInvalid(topic) is { } invalid)
        {
            throw new ToolException(invalid);
        }

        if (entity.Name is not null && !isAll && entity is not { Type: "brokers", Name: "" } && !(await ListAsync(run, client, entity)).Contains(entity.Name))
        {
            run.Out.WriteLine($"The {entity.Singular} '{entity.Name}' doesn't exist and doesn't have dynamic config.");
            return;
        }

        foreach (string name in entity.Name is null ? await ListAsync(run, client, entity) : [entity.Name])
        {
            if (!run.IsJson)
            {
                run.Out.WriteLine(name.Length == 0 && entity.Type == "brokers"
                    ? "Default configs for brokers in the cluster are:"
                    : $"{(isAll ? "All" : "Dynamic")} configs for {entity.Singular} {run.OneLine(name)} are:");
            }

            var resource = new ConfigResource(TypeOf(entity), name);
            foreach (Setting setting in (await ConfigRequests.DescribeAsync(run, client, resource)).Where(each => isAll || ConfigRequests.IsDynamic(resource, each)))
            {
                Print(run, entity.Type, name, setting);
            }
        }
    }

    public static async Task AlterAsync(ToolRun run, KafkaClient client, ConfigEntity entity, ConfigChanges changes)
    {
        var resource = new ConfigResource(TypeOf(entity), entity.Name!);
        if (resource.Type == ConfigResourceType.BrokerLogger)
        {
            IEnumerable<string> loggers = (await ConfigRequests.DescribeAsync(run, client, resource)).Select(logger => logger.Name);
            if (changes.Deleted.Concat(changes.Added.Keys).Except(loggers).ToList() is [_, ..] unknown)
            {
                throw new ToolException($"Invalid broker logger(s): {string.Join(',', unknown)}");
            }
        }

        await ConfigRequests.AlterAsync(run, client, resource, changes.Added, changes.Deleted);
        await DeadLetterCheck.WarnAsync(run, client, changes.Added);
    }

    private static void Print(ToolRun run, string type, string name, Setting setting)
    {
        IEnumerable<string> synonyms = setting.Synonyms.Select(each => $"{ConfigRequests.SourceName(each.Source)}:{each.Name}={each.Value ?? "null"}");
        string line = $"  {setting.Name}={setting.Value ?? "null"} sensitive={(setting.IsSensitive ? "true" : "false")} synonyms={{{string.Join(", ", synonyms)}}}";
        run.Print(run.OneLine(line), new()
        {
            ["entityType"] = type,
            ["entityName"] = name,
            ["name"] = setting.Name,
            ["value"] = setting.Value,
            ["source"] = ConfigRequests.SourceName(setting.ConfigSource),
            ["sensitive"] = setting.IsSensitive,
            ["synonyms"] = setting.Synonyms.Select(
                each => new Dictionary<string, object?> { ["name"] = each.Name, ["value"] = each.Value, ["source"] = ConfigRequests.SourceName(each.Source) }),
        });
    }

    private static async Task<List<string>> ListAsync(ToolRun run, KafkaClient client, ConfigEntity entity)
    {
        if (entity.Type is "brokers" or "broker-loggers")
        {
            return [.. (await run.DescribeNodesAsync(client)).Brokers.Select(broker => $"{broker.BrokerId}"), ""];
        }

        ToolException.ThrowIfError(
            client.TalksToControllers() ? ErrorCode.UnsupportedEndpointType : ErrorCode.None, "This Admin API is not yet supported when communicating directly with the controller quorum.");
        run.Call = entity.Type == "topics" ? "listTopics" : "listGroups";
        return entity.Type switch
        {
            "topics" => (await client.DescribeTopicsAsync(null)).Select(topic => topic.Name).Sorted(),
            "groups" => (await client.ListGroupsAsync()).Select(group => group.GroupId).Union(await ListConfiguredGroupsAsync(run, client)).Sorted(),
            _ => await ConfigRequests.ListAsync(run, client, ConfigResourceType.ClientMetrics),
        };
    }

    /// <summary>This list needs Kafka 4.1 and a permission on the cluster. Without it, the existing groups remain.</summary>
    private static async Task<List<string>> ListConfiguredGroupsAsync(ToolRun run, KafkaClient client)
    {
        try
        {
            return await ConfigRequests.ListAsync(run, client, ConfigResourceType.Group);
        }
        catch (Exception e) when (ToolException.From(e)?.Error is ErrorCode.UnsupportedVersion or ErrorCode.ClusterAuthorizationFailed)
        {
            return [];
        }
    }

    private static ConfigResourceType TypeOf(ConfigEntity entity) => entity.Type switch
    {
        "topics" => ConfigResourceType.Topic,
        "brokers" => ConfigResourceType.Broker,
        "broker-loggers" => ConfigResourceType.BrokerLogger,
        "groups" => ConfigResourceType.Group,
        _ => ConfigResourceType.ClientMetrics,
    };
}
