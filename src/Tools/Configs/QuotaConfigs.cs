using System.Globalization;
using Compat.Client.Cluster;
using Compat.Schemas.Values;
using Compat.Tools.Framework;
using Compat.Wire.Messages;

namespace Compat.Tools.Configs;

/// <summary>kafka-configs for users, clients and addresses.</summary>
internal static class QuotaConfigs
{
    private const sbyte MatchName = 0;
    private const sbyte MatchDefault = 1;
    private const sbyte MatchAny = 2;

    public static async Task DescribeAsync(ToolRun run, KafkaClient client, List<ConfigEntity> entities)
    {
        foreach (DescribeClientQuotasResponse.EntryData entry in (await FindAsync(run, client, entities)).OrderBy(Describe, StringComparer.Ordinal))
        {
            entry.Values.Sort((one, other) => string.CompareOrdinal(one.Key, other.Key));
            run.Print($"Quota configs for {run.OneLine(Describe(entry))} are {string.Join(", ", entry.Values.Select(quota => $"{quota.Key}={JavaNumber.Print(quota.Value)}"))}", new()
            {
                ["entity"] = entry.Entity.ToDictionary(part => part.EntityType, part => part.EntityName),
                ["quotas"] = entry.Values.ToDictionary(quota => quota.Key, quota => (object)quota.Value),
            });
        }

        if (entities is [{ Type: "users", Name: not "" } user])
        {
            await ScramConfigs.DescribeAsync(run, client, user.Name);
        }
    }

    public static async Task AlterAsync(ToolRun run, KafkaClient client, List<ConfigEntity> entities, ConfigChanges changes)
    {
        List<string> names = [.. changes.Added.Keys, .. changes.Deleted];
        CheckNames(entities, changes.Added.Keys, "added");
        CheckNames(entities, changes.Deleted, "deleted");
        if (names.Exists(ScramConfigs.IsMechanism))
        {
            await (entities[0].Name is ""
                ? throw new ToolException("The use of --entity-default or --user-defaults is not allowed with User SCRAM Credentials using --bootstrap-server.")
                : !names.TrueForAll(ScramConfigs.IsMechanism)
                ? throw new ToolException("Cannot alter both quota and SCRAM credential configs simultaneously for 'users' using --bootstrap-server.")
                : ScramConfigs.AlterAsync(run, client, entities[0].Name!, changes));
            return;
        }

        if (changes.Deleted.Count > 0
            && changes.Deleted.Except((await FindAsync(run, client, entities)).SelectMany(entry => entry.Values).Select(quota => quota.Key)).ToList() is [_, ..] absent)
        {
            throw new ToolException($"Invalid config(s): {string.Join(',', absent)}");
        }

        var change = new AlterClientQuotasRequest.EntryData();
        entities.ForEach(entity => change.Entity.Add(new() { EntityType = WireType(entity), EntityName = entity.Name is "" ? null : entity.Name }));
        changes.Deleted.ForEach(name => change.Ops.Add(new() { Key = name, Remove = true }));
        foreach ((string name, string text) in changes.Added)
        {
            change.Ops.Add(double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double value)
                ? new() { Key = name, Value = value }
                : throw new ToolException($"Cannot parse quota configuration value for {name}: {text}"));
        }

        run.Call = "alterClientQuotas";
        AlterClientQuotasResponse response = await client.SendAsync(Destination.Controller, new AlterClientQuotasRequest { Entries = [change] });
        response.Entries.ForEach(result => ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage));
    }

    private static void CheckNames(List<ConfigEntity> entities, IEnumerable<string> names, string verb)
    {
        string type = entities.Count > 1 ? "clients" : entities[0].Type;
        List<string> unknown =
        [
            .. names.Where(name => type == "ips"
                ? name != "connection_creation_rate"
                : name is not ("producer_byte_rate" or "consumer_byte_rate" or "request_percentage" or "controller_mutation_rate") && !(type == "users" && ScramConfigs.IsMechanism(name))),
        ];
        if (unknown.Count > 0)
        {
            string kind = type switch { "ips" => "connection quota", "users" => "quota and SCRAM credential", _ => "quota" };
            throw new ToolException($"Only {kind} configs can be {verb} for '{type}' using --bootstrap-server. Unexpected config names: {string.Join(',', unknown)}");
        }
    }

    private static async Task<List<DescribeClientQuotasResponse.EntryData>> FindAsync(ToolRun run, KafkaClient client, List<ConfigEntity> entities)
    {
        var request = new DescribeClientQuotasRequest { Strict = true };
        entities.ForEach(entity => request.Components.Add(new()
        {
            EntityType = WireType(entity),
            MatchType = entity.Name switch { null => MatchAny, "" => MatchDefault, _ => MatchName },
            Match = entity.Name is "" ? null : entity.Name,
        }));
        run.Call = "describeClientQuotas";
        DescribeClientQuotasResponse response = await client.SendAsync(Destination.Any, request);
        ToolException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        return response.Entries ?? [];
    }

    private static string WireType(ConfigEntity entity) => entity.Type == "clients" ? "client-id" : entity.Singular;

    private static string Describe(DescribeClientQuotasResponse.EntryData entry) => string.Join(
        ", ",
        from part in entry.Entity.OrderByDescending(part => part.EntityType, StringComparer.Ordinal)
        let type = part.EntityType == "user" ? "user-principal" : part.EntityType
        select part.EntityName is null ? $"the default {type}" : $"{type} '{part.EntityName}'");
}
