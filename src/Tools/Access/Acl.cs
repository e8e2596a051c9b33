using Compat.Wire;

namespace Compat.Tools.Access;

/// <summary>The resources of a rule, or a filter for them. A null name matches all.</summary>
internal sealed record AclResource(AclResourceType Type, string? Name, sbyte PatternType)
{
    public const sbyte Any = 1;
    public const sbyte Literal = (sbyte)AclPatternType.Literal;

    /// <summary>The names by their numbers in the protocol.</summary>
    public static string[] PatternTypes => ["UNKNOWN", "ANY", "MATCH", "LITERAL", "PREFIXED"];

    public string TypeName => "UNKNOWN ANY TOPIC GROUP CLUSTER TRANSACTIONAL_ID DELEGATION_TOKEN USER".Split(' ').ElementAtOrDefault((int)Type) ?? "UNKNOWN";

    public string PatternName => PatternTypes.ElementAtOrDefault(PatternType) ?? "UNKNOWN";

    /// <summary>The operations that a rule for this type of resource can have.</summary>
    public string[] Operations => (Type switch
    {
        AclResourceType.Topic => "ALL ALTER ALTER_CONFIGS CREATE DELETE DESCRIBE DESCRIBE_CONFIGS READ WRITE",
        AclResourceType.Group => "ALL ALTER_CONFIGS DELETE DESCRIBE DESCRIBE_CONFIGS READ",
        AclResourceType.Cluster => "ALL ALTER ALTER_CONFIGS CLUSTER_ACTION CREATE DESCRIBE DESCRIBE_CONFIGS IDEMPOTENT_WRITE",
        AclResourceType.TransactionalId => "ALL DESCRIBE TWO_PHASE_COMMIT WRITE",
        AclResourceType.DelegationToken => "ALL DESCRIBE",
        _ => "ALL CREATE_TOKENS DESCRIBE_TOKENS",
    }).Split(' ');

    public override string ToString() => $"ResourcePattern(resourceType={TypeName}, name={Name}, patternType={PatternName})";
}

/// <summary>One access rule.</summary>
internal sealed record Acl(AclResource Resource, string Principal, string Host, sbyte Operation, sbyte Permission)
{
    public const sbyte Deny = (sbyte)AclPermissionType.Deny;
    public const sbyte Allow = (sbyte)AclPermissionType.Allow;

    /// <summary>The names by their numbers in the protocol.</summary>
    public static string[] Operations =>
        "UNKNOWN ANY ALL READ WRITE CREATE DELETE ALTER DESCRIBE CLUSTER_ACTION DESCRIBE_CONFIGS ALTER_CONFIGS IDEMPOTENT_WRITE CREATE_TOKENS DESCRIBE_TOKENS TWO_PHASE_COMMIT".Split(' ');

    public string OperationName => Operations.ElementAtOrDefault(Operation) ?? "UNKNOWN";

    private string PermissionName => Permission switch { Allow => "ALLOW", Deny => "DENY", _ => "UNKNOWN" };

    /// <summary>The number of an operation such as DescribeConfigs, in any case; 0 if it is unknown.</summary>
    public static sbyte ParseOperation(string text) =>
        (sbyte)Math.Max(0, Array.FindIndex(Operations, name => string.Concat(name.Split('_')).Equals(string.Concat(text.Trim().Split('_')), StringComparison.OrdinalIgnoreCase)));

    public Dictionary<string, object?> ToJson() => new()
    {
        ["resourceType"] = Resource.TypeName,
        ["name"] = Resource.Name,
        ["patternType"] = Resource.PatternName,
        ["principal"] = Principal,
        ["host"] = Host,
        ["operation"] = OperationName,
        ["permissionType"] = PermissionName,
    };

    /// <summary>The rule without its resource.</summary>
    public override string ToString() => $"(principal={Principal}, host={Host}, operation={OperationName}, permissionType={PermissionName})";
}
