using Compat.Operations.States;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Seeding.Declarations;

/// <summary>An ACL that should exist.</summary>
/// <param name="rule">The ACL.</param>
/// <param name="origin">Where it is declared.</param>
public sealed class DeclaredAcl(CreateAclsRequest.AclCreation rule, string origin)
{
    /// <summary>The ACL.</summary>
    public CreateAclsRequest.AclCreation Rule => rule;

    /// <summary>Where it is declared.</summary>
    public string Origin => origin;

    /// <summary>Whether it was written for another cluster.</summary>
    internal bool IsFromState { get; init; }

    /// <summary>The same text for equal ACLs, and another for each other ACL.</summary>
    internal string Key { get; } = KeyOf(rule.ResourceType, rule.ResourcePatternType, rule.Operation, rule.PermissionType, rule.ResourceName, rule.Principal, rule.Host);

    /// <summary>Its principal and resource, for a message.</summary>
    internal string Description => $"{rule.Principal} on {(AclResourceType)rule.ResourceType} {rule.ResourceName}";

    /// <summary>The whole rule, for a message.</summary>
    internal string Sentence =>
        $"{(AclPermissionType)rule.PermissionType} {rule.Principal} to {(AclOperation)rule.Operation} on {(AclResourceType)rule.ResourceType} {rule.ResourceName}"
        + ((AclPatternType)rule.ResourcePatternType == AclPatternType.Prefixed ? " (prefix)" : "")
        + (rule.Host == "*" ? "" : $" from {rule.Host}");

    /// <summary>The filter that deletes only this ACL.</summary>
    internal DeleteAclsRequest.DeleteAclsFilter Filter => new()
    {
        ResourceTypeFilter = rule.ResourceType,
        ResourceNameFilter = rule.ResourceName,
        PatternTypeFilter = rule.ResourcePatternType,
        PrincipalFilter = rule.Principal,
        HostFilter = rule.Host,
        Operation = rule.Operation,
        PermissionType = rule.PermissionType,
    };

    internal static DeclaredAcl Of(SavedAcl acl, string origin) => new(RuleOf(acl), origin);

    internal static CreateAclsRequest.AclCreation RuleOf(SavedAcl acl) => new()
    {
        ResourceType = acl.ResourceType,
        ResourceName = acl.ResourceName,
        ResourcePatternType = acl.PatternType,
        Principal = acl.Principal,
        Host = acl.Host,
        Operation = acl.Operation,
        PermissionType = acl.PermissionType,
    };

    internal static string KeyOf(AccessControlEntryRecord rule) =>
        KeyOf(rule.ResourceType, rule.PatternType, rule.Operation, rule.PermissionType, rule.ResourceName, rule.Principal, rule.Host);

    internal static string KeyOf(int type, int pattern, int operation, int permission, string name, string principal, string host) =>
        $"{type} {pattern} {operation} {permission} {name.Length} {principal.Length} {name}{principal}{host}";
}
