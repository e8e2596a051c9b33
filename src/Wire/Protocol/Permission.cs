namespace Compat.Wire;

/// <summary>The operations that an ACL can allow, with their protocol codes.</summary>
public enum AclOperation : sbyte
{
    /// <summary>Reading records, or being a member of a group.</summary>
    Read = 3,

    /// <summary>Writing records, or using a transactional id.</summary>
    Write = 4,

    /// <summary>Creating.</summary>
    Create = 5,

    /// <summary>Deleting.</summary>
    Delete = 6,

    /// <summary>Changing.</summary>
    Alter = 7,

    /// <summary>Reading a resource's metadata.</summary>
    Describe = 8,

    /// <summary>Requests between brokers and controllers.</summary>
    ClusterAction = 9,

    /// <summary>Reading settings.</summary>
    DescribeConfigs = 10,

    /// <summary>Changing settings.</summary>
    AlterConfigs = 11,

    /// <summary>Writing records as an idempotent producer. Write permission on any topic also suffices (KIP-679).</summary>
    IdempotentWrite = 12,

    /// <summary>Creating delegation tokens for another user.</summary>
    CreateTokens = 13,

    /// <summary>Describing the delegation tokens of another user.</summary>
    DescribeTokens = 14,

    /// <summary>Leaving a transaction open for an external transaction manager (KIP-939).</summary>
    TwoPhaseCommit = 15,
}

/// <summary>The resource types of ACLs, with their protocol codes.</summary>
public enum AclResourceType : sbyte
{
    /// <summary>A topic.</summary>
    Topic = 2,

    /// <summary>A group.</summary>
    Group = 3,

    /// <summary>The cluster, of which there is one.</summary>
    Cluster = 4,

    /// <summary>A transactional id.</summary>
    TransactionalId = 5,

    /// <summary>A delegation token.</summary>
    DelegationToken = 6,

    /// <summary>A user.</summary>
    User = 7,
}

/// <summary>How the name of an access rule is matched, numbered as in requests and records.</summary>
public enum AclPatternType : sbyte
{
    /// <summary>The resource with this name, or every resource for *.</summary>
    Literal = 3,

    /// <summary>Every resource whose name has this prefix.</summary>
    Prefixed = 4,
}

/// <summary>Whether an access rule allows or denies, with the protocol codes.</summary>
public enum AclPermissionType : sbyte
{
    /// <summary>The rule denies, and overrides the rules that allow.</summary>
    Deny = 2,

    /// <summary>The rule allows.</summary>
    Allow = 3,
}

/// <summary>An operation on a type of resource.</summary>
public readonly record struct Permission(AclOperation Operation, AclResourceType Resource)
{
    /// <summary>The only name that the cluster resource can have.</summary>
    public const string ClusterName = "kafka-cluster";
}
