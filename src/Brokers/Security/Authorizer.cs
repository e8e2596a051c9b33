using System.Collections.Concurrent;
using System.Net;
using Compat.Brokers.Configuration;
using Compat.Platform;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Security;

/// <summary>
/// Says who may do what, by the rules of Kafka's StandardAuthorizer: super users may do everything; a rule that denies wins over those that allow; where no rule
/// is about a resource, allow.everyone.if.no.acl.found decides. Decisions are remembered until a rule changes.
/// </summary>
/// <param name="image">The metadata as of now, with its access rules.</param>
/// <param name="config">The super users, and what holds without a rule.</param>
internal sealed class Authorizer(Func<MetadataImage> image, AuthorizerConfig config)
{
    /// <summary>The most decisions that are remembered; then it begins again.</summary>
    internal const int MostDecisions = 100_000;

    /// <summary>The longest name whose decisions are remembered. Topics have shorter ones, and other names may have any length.</summary>
    internal const int LongestName = 255;

    // No resource has such a name.
    private const string Unnamed = "\0";
    private const string Everybody = "User:*";
    private const string AnyHost = "*";
    private const sbyte All = 2;
    private const sbyte Allow = 3;

    private volatile Memory _memory = new(AccessRulesImage.Empty);

    /// <summary>A further super user, as which the process applies seed data.</summary>
    public Principal? Own { get; init; }

    /// <summary>The rules as of now.</summary>
    public AccessRulesImage Rules => image().AccessRules;

    /// <summary>Whether a client may do something to a resource.</summary>
    public bool Allows(Principal principal, IPAddress host, AclOperation operation, AclResourceType type, string name)
    {
        AccessRulesImage rules = Rules;
        var question = new Question(principal, host, operation, type, name);
        if (name.Length > LongestName)
        {
            return Decide(rules, question);
        }

        Memory memory = _memory;
        if (!ReferenceEquals(memory.Rules, rules) || memory.Count > MostDecisions)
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

    /// <summary>Whether there is any resource of a type to which a client may do something.</summary>
    public bool AllowsOnAny(Principal principal, IPAddress host, AclOperation operation, AclResourceType type)
    {
        // Whoever may do it to what no rule names.
        if (Allows(principal, host, operation, type, Unnamed))
        {
            return true;
        }

        // Or to a name that a rule allows, and that no other denies. Behind a prefix there are always more names than others deny one by one.
        return Rules.ById.Values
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

        bool hasRule = false;
        bool isAllowed = false;
        foreach (AccessControlEntryRecord rule in rules.For(question.Type, question.Name))
        {
            hasRule = true;
            if (Concerns(rule, question.Principal, question.Host, question.Operation))
            {
                if (rule.PermissionType != Allow)
                {
                    return false;
                }

                isAllowed = true;
            }
        }

        return isAllowed || (!hasRule && config.AllowsWithoutRule);
    }

    private static bool Concerns(AccessControlEntryRecord rule, Principal principal, IPAddress host, AclOperation operation) =>
        (rule.Principal == Everybody || rule.Principal == principal.ToString())
        && (rule.Host == AnyHost
            || (IPAddress.TryParse(rule.Host, out IPAddress? address) ? address.Equals(host) : IPNetwork.TryParse(rule.Host, out IPNetwork range) && range.Contains(host)))
        && (rule.Operation == All || rule.Operation == (sbyte)operation || (rule.PermissionType == Allow && Implies((AclOperation)rule.Operation, operation)));

    /// <summary>Whoever may read, write, delete or change something may see it. That somebody may not read does not hide it.</summary>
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

        // The dictionary would count by taking all its locks. That some are missed under load does no harm.
        public int Count { get; set; }
    }
}
