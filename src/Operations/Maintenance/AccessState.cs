using Compat.Client.Cluster;
using Compat.Operations.States;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Maintenance;

/// <summary>Reads a cluster's ACLs, quotas and SCRAM users.</summary>
internal static class AccessState
{
    private const sbyte Any = 1;

    /// <summary>All ACLs; null if the cluster has no authorizer.</summary>
    public static async Task<List<SavedAcl>?> ReadAclsAsync(MaintenanceContext context)
    {
        var request = new DescribeAclsRequest
        {
            ResourceTypeFilter = Any,
            ResourceNameFilter = null,
            PatternTypeFilter = Any,
            PrincipalFilter = null,
            HostFilter = null,
            Operation = Any,
            PermissionType = Any,
        };
        DescribeAclsResponse response = await context.Client.SendAsync(Destination.Any, request, context.Cancellation);
        if (response.ErrorCode == ErrorCode.SecurityDisabled)
        {
            return null;
        }

        KafkaException.ThrowIfError(response.ErrorCode, "the ACLs");
        return
        [
            .. from resource in response.Resources
               from acl in resource.Acls
               select new SavedAcl(resource.ResourceType, resource.ResourceName, resource.PatternType, acl.Principal, acl.Host, acl.Operation, acl.PermissionType),
        ];
    }

    public static async Task<List<SavedQuota>> ReadQuotasAsync(MaintenanceContext context)
    {
        DescribeClientQuotasResponse response = await context.Client.SendAsync(Destination.Any, new DescribeClientQuotasRequest(), context.Cancellation);
        KafkaException.ThrowIfError(response.ErrorCode, "the quotas");
        return
        [
            .. from entry in response.Entries ?? []
               from value in entry.Values
               select new SavedQuota(value.Key, value.Value) { Entity = entry.Entity.ToDictionary(part => part.EntityType, part => part.EntityName) },
        ];
    }

    /// <summary>The SCRAM mechanisms of each user.</summary>
    public static async Task<ILookup<string, sbyte>> ReadUsersAsync(MaintenanceContext context)
    {
        var request = new DescribeUserScramCredentialsRequest { Users = null };
        DescribeUserScramCredentialsResponse response = await context.Client.SendAsync(Destination.Any, request, context.Cancellation);
        KafkaException.ThrowIfError(response.ErrorCode, "the users");
        return response.Results
            .SelectMany(user => user.CredentialInfos, (user, credential) => (user.User, credential.Mechanism))
            .ToLookup(each => each.User, each => each.Mechanism);
    }
}
