using Compat.Platform.Network;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Access;

/// <summary>Turns the options of kafka-acls into resources and rules.</summary>
internal static class AclSelection
{
    public static List<AclResource> Resources(ParsedArguments arguments)
    {
        string text = arguments.Text("resource-pattern-type")!;
        sbyte pattern = (sbyte)Array.IndexOf(AclResource.PatternTypes, text.ToUpperInvariant());
        if (pattern < AclResource.Any)
        {
            throw new ToolException($"Cannot parse argument '{text}' of option resource-pattern-type") { Advice = "The pattern types are literal, prefixed, any and match." };
        }

        if (arguments.Has("add") && pattern < AclResource.Literal)
        {
            throw new UsageException($"A '--resource-pattern-type' value of '{AclResource.PatternTypes[pattern]}' is not valid when adding acls.");
        }

        List<AclResource> resources =
        [
            .. Named("topic", AclResourceType.Topic), .. Named("group", AclResourceType.Group), .. Named("transactional-id", AclResourceType.TransactionalId),
            .. Named("delegation-token", AclResourceType.DelegationToken), .. Named("user-principal", AclResourceType.User),
        ];
        if (pattern == AclResource.Literal && arguments.Count("cluster", "idempotent") > 0)
        {
            resources.Add(new(AclResourceType.Cluster, Permission.ClusterName, AclResource.Literal));
        }

        return resources;

        IEnumerable<AclResource> Named(string option, AclResourceType type) => arguments.All(option).Select(name => new AclResource(type, name.Trim(), pattern)).Distinct();
    }

    /// <summary>The rules to add or remove, by resource. A list is empty if the options name no principal.</summary>
    public static Dictionary<AclResource, List<Acl>> Rules(ParsedArguments arguments)
    {
        List<AclResource> resources = Resources(arguments);
        if (resources.Count == 0)
        {
            throw new UsageException("You must provide at least one resource: --topic <topic> or --cluster or --group <group> or --delegation-token <Delegation Token ID>");
        }

        Dictionary<AclResource, List<Acl>> rules = [];
        foreach (AclResource resource in resources)
        {
            if (OperationsOf(arguments, resource.Type) is [_, ..] operations)
            {
                rules[resource] = [.. Combine(resource, operations, "allow", Acl.Allow).Union(Combine(resource, operations, "deny", Acl.Deny))];
                if (rules[resource].Exists(rule => !resource.Operations.Contains(rule.OperationName)))
                {
                    throw new UsageException($"ResourceType {resource.TypeName} only supports operations [{string.Join(", ", resource.Operations)}]");
                }
            }
        }

        return rules;

        IEnumerable<Acl> Combine(AclResource resource, List<string> operations, string prefix, sbyte permission) =>
            from principal in Principals(arguments, $"{prefix}-principal")
            from host in arguments.All($"{prefix}-host")
            from operation in operations
            select new Acl(resource, principal.ToString(), host.Trim(), Acl.ParseOperation(operation), permission);
    }

    /// <summary>The values of an option, such as User:ann.</summary>
    public static List<Principal> Principals(ParsedArguments arguments, string option) =>
    [
        .. arguments.All(option).Select(text => text.Trim()).Distinct().Select(text => text.Split(':', 2) is [var type, var name]
            ? new Principal(type, name)
            : throw new ToolException($"expected a string in format principalType:principalName but got {text}")),
    ];

    private static List<string> OperationsOf(ParsedArguments arguments, AclResourceType type)
    {
        string[] producer = !arguments.Has("producer") ? [] : type switch
        {
            AclResourceType.Topic => ["Write", "Describe", "Create"],
            AclResourceType.TransactionalId => ["Write", "Describe"],
            AclResourceType.Cluster when arguments.Has("idempotent") => ["IdempotentWrite"],
            _ => [],
        };
        string[] consumer = !arguments.Has("consumer") ? [] : type switch { AclResourceType.Topic => ["Read", "Describe"], AclResourceType.Group => ["Read"], _ => [] };
        return arguments.Count("producer", "consumer") == 0 ? [.. arguments.All("operation")] : [.. producer, .. consumer];
    }
}
