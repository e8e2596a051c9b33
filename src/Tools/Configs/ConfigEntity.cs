using System.Net;
using Compat.Tools.Framework;

namespace Compat.Tools.Configs;

/// <summary>An entity that the options of kafka-configs name.</summary>
/// <param name="Type">The type in the plural, such as "topics".</param>
/// <param name="Name">The name; empty for the type's default, and null for all entities of the type.</param>
internal sealed record ConfigEntity(string Type, string? Name)
{
    /// <summary>The types. The first one in this order names a user and client pair in the confirmation.</summary>
    public static string[] Types => ["topics", "clients", "users", "brokers", "broker-loggers", "ips", "client-metrics", "groups"];

    public static string[] TypesWithDefault => ["clients", "users", "brokers", "ips"];

    public string Singular => Type[..^1];

    public bool HasQuotas => Type is "clients" or "users" or "ips";

    /// <summary>The short option of a type: "topic" for "topics".</summary>
    public static string OptionOf(string type) => type == "client-metrics" ? type : type[..^1];

    /// <summary>Reads and checks the entities: one, or a user and a client.</summary>
    public static async Task<List<ConfigEntity>> ReadAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        string[] named = [.. Types.Where(type => arguments.Has(OptionOf(type)))];
        string[] defaults = [.. TypesWithDefault.Where(type => arguments.Has($"{OptionOf(type)}-defaults"))];
        List<string> types = [.. arguments.All("entity-type"), .. named, .. defaults];
        CheckTypes(types);
        if (arguments.Count("entity-type", "entity-name", "entity-default") > 0 && named.Length + defaults.Length > 0)
        {
            throw new ToolException("--entity-{type,name,default} should not be used in conjunction with specific entity flags");
        }

        List<string> names = [.. EntityNames(arguments), .. named.Select(type => arguments.Text(OptionOf(type))!), .. defaults.Select(_ => "")];
        if (names.Count > types.Count)
        {
            throw new ToolException("More entity names specified than entity types");
        }

        List<ConfigEntity> entities = [.. types.Select((type, index) => new ConfigEntity(type, names.ElementAtOrDefault(index)))];
        await entities[0].CheckNameAsync(run);
        return arguments.Has("alter") && names.Count < types.Count ? throw new ToolException("An entity name must be specified for every entity type") : entities;
    }

    private static void CheckTypes(List<string> types)
    {
        string[] repeated = [.. types.Where((type, index) => types.IndexOf(type) < index)];
        string? problem = repeated.Length > 0 ? $"Duplicate entity type(s) specified: {string.Join(',', repeated)}"
            : types.Except(Types).FirstOrDefault() is { } unknown ? $"Invalid entity type {unknown}, the entity type must be one of broker-loggers, topics, clients, users, "
                + "brokers, ips, client-metrics, groups with a --bootstrap-server or --bootstrap-controller argument"
            : types.Count == 0 ? "At least one entity type must be specified"
            : types.Count > 1 && types.Exists(type => type is not ("users" or "clients")) ? "Only 'users' and 'clients' entity types may be specified together"
            : null;
        if (problem is not null)
        {
            throw new ToolException(problem);
        }
    }

    /// <summary>The order of --entity-name and --entity-default pairs them with the types.</summary>
    private static List<string> EntityNames(ParsedArguments arguments)
    {
        var names = new Queue<string>(arguments.All("entity-name"));
        return [.. arguments.Sequence.Where(option => option is "entity-name" or "entity-default").Select(option => option == "entity-name" ? names.Dequeue() : "")];
    }

    private async Task CheckNameAsync(ToolRun run)
    {
        bool isAlter = run.Arguments.Has("alter"), hasDefault = TypesWithDefault.Contains(Type);
        string action = isAlter ? "--alter" : "--describe";
        string? problem = (Type, Name) switch
        {
            ("brokers" or "broker-loggers", { Length: > 0 }) when JavaText.TryParse(Name, int.MinValue, int.MaxValue) is null =>
                $"The entity name for {Type} must be a valid integer broker id, but it is: {Name}",
            ("ips", { Length: > 0 }) when !IPAddress.TryParse(Name, out _) && !await run.Context.ResolvesAsync(Name) =>
                $"The entity name for {Type} must be a valid IP or resolvable host, but it is: {Name}",
            _ when !isAlter && !hasDefault && run.Arguments.Has("entity-default") => $"--entity-default must not be specified with --describe of {Type}",
            (_, null) when isAlter && hasDefault => "An entity-name or default entity must be specified with --alter of users, clients, brokers or ips",
            (_, null or "") when !hasDefault && (isAlter || Type == "broker-loggers") => $"An entity name must be specified with {action} of {Type}",
            _ => null,
        };
        if (problem is not null)
        {
            throw new ToolException(problem);
        }
    }
}
