using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>The controller's rules for ACLs and quotas, for callers that check before they send.</summary>
public static class AccessEntries
{
    /// <summary>Why the controller would refuse an ACL, or null.</summary>
    public static string? ProblemWith(CreateAclsRequest.AclCreation acl) => AlterAcls.ProblemWith(acl);

    /// <summary>Why the controller would refuse a quota, or null.</summary>
    public static string? ProblemWith(AlterClientQuotasRequest.EntryData quota) => AlterClientQuotas.Check(quota) is { IsError: true } error ? error.Message : null;
}
