using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// DescribeAcls: returns the ACLs that match a filter, grouped by resource. An invalid filter value matches nothing. Without an
/// authorizer it returns SECURITY_DISABLED.
/// </summary>
internal sealed class DescribeAclsHandler(Func<AccessRulesImage>? rules)
    : ApiHandler<DescribeAclsRequest, DescribeAclsResponse>(DescribeAclsRequest.UpToV3)
{
    /// <summary>It begins with Kafka's words, because applications look for them.</summary>
    internal const string NoAuthorizer = "No Authorizer is configured on the broker. With no authorizer.class.name, there are no access rules.";

    public override ValueTask<DescribeAclsResponse?> HandleAsync(DescribeAclsRequest request, RequestContext context)
    {
        if (rules is null)
        {
            return new(new DescribeAclsResponse { ErrorCode = ErrorCode.SecurityDisabled, ErrorMessage = NoAuthorizer });
        }

        var filter = new AclFilter(
            request.ResourceTypeFilter, request.ResourceNameFilter, request.PatternTypeFilter, request.PrincipalFilter, request.HostFilter, request.Operation, request.PermissionType);
        DescribeAclsResponse response = new() { ErrorMessage = "" };
        foreach (IGrouping<Resource, AccessControlEntryRecord> resource in
            rules().Matching(filter).GroupBy(rule => new Resource(rule.ResourceType, rule.ResourceName, rule.PatternType)))
        {
            response.Resources.Add(new()
            {
                ResourceType = resource.Key.Type,
                ResourceName = resource.Key.Name,
                PatternType = resource.Key.Pattern,
                Acls = [.. resource.Select(rule => new DescribeAclsResponse.AclDescription
                {
                    Principal = rule.Principal,
                    Host = rule.Host,
                    Operation = rule.Operation,
                    PermissionType = rule.PermissionType,
                })],
            });
        }

        return new(response);
    }

    private sealed record Resource(sbyte Type, string Name, sbyte Pattern);
}
