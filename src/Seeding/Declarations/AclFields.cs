using Compat.Text.Yaml;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Seeding.Declarations;

/// <summary>Reads the parts of an ACL that all formats share. Each list of choices is in the order of the protocol's numbers.</summary>
internal static class AclFields
{
    private const sbyte First = 2;

    public static AclResourceType Type(YamlNode node) =>
        (AclResourceType)(First + node.Choose("resource type", "topic", "group", "cluster", "transactionalId", "delegationToken", "user"));

    public static AclOperation Operation(YamlNode node) => (AclOperation)(First + node.Choose("operation",
        "All", "Read", "Write", "Create", "Delete", "Alter", "Describe", "ClusterAction", "DescribeConfigs", "AlterConfigs", "IdempotentWrite", "CreateTokens", "DescribeTokens", "TwoPhaseCommit"));

    public static bool IsPrefix(YamlNode? node) => node?.Choose("pattern type", "literal", "prefix", "prefixed") > 0;

    public static bool IsDenial(YamlNode? node) => node?.Choose("permission", "allow", "deny") == 1;

    /// <summary>The name of a resource. The cluster needs none.</summary>
    public static string Name(YamlNode resource, AclResourceType type) => type == AclResourceType.Cluster ? Permission.ClusterName : resource.Require("name").Text;

    public static DeclaredAcl Create(
        YamlNode origin, string principal, AclOperation operation, AclResourceType type, string name, bool isPrefix = false, bool isDenial = false, string? host = null) => new(
        new CreateAclsRequest.AclCreation
        {
            Principal = principal,
            Operation = (sbyte)operation,
            ResourceType = (sbyte)type,
            ResourceName = type == AclResourceType.Cluster ? Permission.ClusterName : name,
            ResourcePatternType = (sbyte)(isPrefix && type != AclResourceType.Cluster ? AclPatternType.Prefixed : AclPatternType.Literal),
            PermissionType = (sbyte)(isDenial ? AclPermissionType.Deny : AclPermissionType.Allow),
            Host = host ?? "*",
        },
        origin.Origin);
}
