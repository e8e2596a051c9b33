using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>A request's filter for access rules. A null string or the number 1 matches any value.</summary>
public readonly record struct AclFilter(
    sbyte ResourceType, string? ResourceName, sbyte PatternType, string? Principal, string? Host, sbyte Operation, sbyte PermissionType)
{
    private const sbyte Any = 1;

    // Matches all rules that apply to the named resource, including wildcard and prefixed ones.
    private const sbyte Match = 2;

    private const sbyte LastResourceType = (sbyte)AclResourceType.User;
    private const sbyte LastOperation = (sbyte)AclOperation.TwoPhaseCommit;
    private const sbyte LastPermission = (sbyte)AclPermissionType.Allow;

    /// <summary>Kafka's name for the invalid part of the filter; null if the filter is valid.</summary>
    public string? Unknown =>
        ResourceType is < Any or > LastResourceType || PatternType is < Any or > (sbyte)AclPatternType.Prefixed ? "patternFilter"
        : Operation is < Any or > LastOperation || PermissionType is < Any or > LastPermission ? "entryFilter"
        : null;

    /// <summary>Whether wildcard and prefixed rules match the resource name that they apply to.</summary>
    internal bool MatchesPatterns => PatternType == Match;

    /// <summary>Whether a rule matches.</summary>
    public bool Matches(AccessControlEntryRecord rule) =>
        (ResourceType == Any || ResourceType == rule.ResourceType)
        && (PatternType is Any or Match || PatternType == rule.PatternType)
        && (ResourceName is null || MatchesName(rule))
        && (Principal is null || Principal == rule.Principal)
        && (Host is null || Host == rule.Host)
        && (Operation == Any || Operation == rule.Operation)
        && (PermissionType == Any || PermissionType == rule.PermissionType);

    /// <summary>The resource types that can match.</summary>
    internal IEnumerable<AclResourceType> ResourceTypes()
    {
        for (sbyte type = (sbyte)AclResourceType.Topic; type <= LastResourceType; type++)
        {
            if (ResourceType == Any || ResourceType == type)
            {
                yield return (AclResourceType)type;
            }
        }
    }

    private bool MatchesName(AccessControlEntryRecord rule) =>
        rule.ResourceName == ResourceName
        || (MatchesPatterns && (rule.PatternType == (sbyte)AclPatternType.Prefixed
            ? ResourceName!.StartsWith(rule.ResourceName, StringComparison.Ordinal)
            : rule.ResourceName == AccessRulesImage.Everything));
}
