using System.Collections.Concurrent;
using System.Net;
using Compat.Brokers.Configuration;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Security;

/// <summary>
/// Evaluates ACLs like Kafka's StandardAuthorizer. Super users may do everything, and a deny rule overrides allow rules. For a
/// resource without rules, allow.everyone.if.no.acl.found decides. Decisions are cached until a rule changes.
/// </summary>
/// <param name="image">The current metadata, which has the ACLs.</param>
/// <param name="config">The super users, and the default for resources without rules.</param>
internal sealed class Authorizer(Func<MetadataImage> image, AuthorizerConfig config)
{
    /// <summary>The maximum number of cached decisions. A full cache is cleared.</summary>
    internal const int MaxDecisions = 100_000;

    /// <summary>The longest name whose decisions are cached. Topic names are shorter, and other names are unbounded.</summary>
    internal const int LongestName = 255;

    // No resource has such a name.
    private const string Unnamed = "\0";
    private const string AnyUser = "User:*";
    private const string AnyHost = "*";
    private const sbyte All = 2;
    private const sbyte Allow = (sbyte)AclPermissionType.Allow;

    private volatile Memory _memory = new(AccessRulesImage.Empty);

    /// <summary>An additional super user, which the process uses to apply seed data.</summary>
    public Principal? Own { get; init; }

    /// <summary>The current rules.</summary>
    public AccessRulesImage Rules => image().AccessRules;

    /// <summary>Whether a client may perform an operation on a resource.</summary>
    public bool Allows(Principal principal, IPAddress host, AclOperation operation, AclResourceType type, string name)
    {
        AccessRulesImage rules = Rules;
        var question = new Question(principal, host, operation, type, name);
        if (name.Length > LongestName)
        {
            return Decide(rules, question);
        }

        Memory memory = _memory;
        if (!ReferenceEquals(memory.Rules, rules) || memory.Count > MaxDecisions)
        {
            _memory = memory = new Memory(rules);
        }

        if (!memory.Decisions.TryGetValue(question, out bool isAllowed))
        {
            isAllowed = Decide(rules, question);
            memory.Decisions[question] = isAllowed;
            memory.Count++;
        }

        return isAllowed;
    }

    /// <summary>Whether a client may perform an operation on at least one resource of a type.</summary>
    public bool AllowsOnAny(Principal principal, IPAddress host, AclOperation operation, AclResourceType type)
    {
        // First try a name that no specific rule matches.
        if (Allows(principal, host, operation, type, Unnamed))
        {
            return true;
        }

        // Then try each allowed name, which a deny rule may override. Literal deny rules cannot cover all names under a prefix.
        AccessRulesImage rules = Rules;
        return rules.OfPrincipal(principal.ToString()).Concat(rules.OfPrincipal(AnyUser))
            .Where(rule => rule.ResourceType == (sbyte)type && rule.PermissionType == Allow && Concerns(rule, principal, host, operation))
            .Any(rule => Allows(principal, host, operation, type, rule.PatternType == (sbyte)AclPatternType.Prefixed ? rule.ResourceName + Unnamed : rule.ResourceName));
    }

    private bool IsSuper(Principal principal) => principal == Own || config.SuperUsers.Contains(principal.ToString());

    private bool Decide(AccessRulesImage rules, Question question)
    {
        if (IsSuper(question.Principal))
        {
            return true;
        }

        string[] principals = [question.Principal.ToString(), AnyUser];
        bool isAllowed = false;
        foreach (AccessControlEntryRecord rule in principals.SelectMany(principal => rules.For(question.Type, question.Name, principal)))
        {
            if (Concerns(rule, question.Principal, question.Host, question.Operation))
            {
                if (rule.PermissionType != Allow)
                {
                    return false;
                }

                isAllowed = true;
            }
        }

        return isAllowed || (config.AllowsWithoutAcl && !rules.For(question.Type, question.Name).Any());
    }

    private static bool Concerns(AccessControlEntryRecord rule, Principal principal, IPAddress host, AclOperation operation)
    {
        if (rule.Principal != AnyUser && rule.Principal != principal.ToString())
        {
            return false;
        }

        if (!MatchesHost(rule.Host, host))
        {
            return false;
        }

        if (rule.Operation == All || rule.Operation == (sbyte)operation)
        {
            return true;
        }

        return rule.PermissionType == Allow && Implies((AclOperation)rule.Operation, operation);
    }

    private static bool MatchesHost(string pattern, IPAddress host)
    {
        if (pattern == AnyHost)
        {
            return true;
        }

        if (IPAddress.TryParse(pattern, out IPAddress? address))
        {
            return address.Equals(host);
        }

        return IPNetwork.TryParse(pattern, out IPNetwork range) && range.Contains(host);
    }

    /// <summary>Allowing Read, Write, Delete or Alter also allows Describe. Denying them does not deny Describe.</summary>
    private static bool Implies(AclOperation allowed, AclOperation operation) => operation switch
    {
        AclOperation.Describe => allowed is AclOperation.Read or AclOperation.Write or AclOperation.Delete or AclOperation.Alter,
        AclOperation.DescribeConfigs => allowed is AclOperation.AlterConfigs,
        _ => false,
    };

    private readonly record struct Question(Principal Principal, IPAddress Host, AclOperation Operation, AclResourceType Type, string Name);

    private sealed class Memory(AccessRulesImage rules)
    {
        public AccessRulesImage Rules => rules;

        public ConcurrentDictionary<Question, bool> Decisions { get; } = new();

        // The dictionary's own count takes all its locks. Lost increments under contention are harmless.
        public int Count { get; set; }
    }
}
