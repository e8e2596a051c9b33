using Compat.Web.Console.Api;
using Compat.Wire;

namespace Compat.Web.Console.Clients;

/// <summary>Tells whether a caller's rights can shorten a list. It reads only the ACLs, so the answer does not show what exists.</summary>
internal static class DescribeRights
{
    /// <summary>No resource has this name, so only the rules for all names match it.</summary>
    private const string Unnamed = "\0";

    /// <summary>Whether the caller may describe every resource of a type, whatever its name.</summary>
    public static bool CoverAll(ConsoleCall call, AclResourceType type)
    {
        // One name for each rule stands for all names that the rule matches.
        IEnumerable<string> names = call.Image.AccessRules.ById.Values
            .Where(rule => rule.ResourceType == (sbyte)type)
            .Select(rule => rule.PatternType == (sbyte)AclPatternType.Prefixed ? rule.ResourceName + Unnamed : rule.ResourceName);
        return names.Prepend(Unnamed).All(name => call.Caller.May(AclOperation.Describe, type, name));
    }
}
