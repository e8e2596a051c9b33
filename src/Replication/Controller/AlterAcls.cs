using System.Net;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Creation = Compat.Wire.Messages.CreateAclsRequest.AclCreation;
using Filter = Compat.Wire.Messages.DeleteAclsRequest.DeleteAclsFilter;

namespace Compat.Replication.Controller;

/// <summary>
/// Decides CreateAcls and DeleteAcls. An invalid entry fails alone, even where Apache Kafka fails the whole request. Creating an existing rule succeeds without a record.
/// </summary>
internal static class AlterAcls
{
    private const short AddressRangesLevel = 33;

    public static Decision<CreateAclsResponse> Decide(ControllerTurn turn, CreateAclsRequest request)
    {
        List<MetadataRecord> records = [];
        CreateAclsResponse response = new();
        HashSet<AclFilter> requested = [];
        foreach (Creation creation in request.Creations)
        {
            ApiError error = Check(turn, creation);
            AccessControlEntryRecord rule = RuleOf(creation, turn);
            AclFilter identity = Identity(rule);
            if (!error.IsError && requested.Add(identity) && !turn.Image.AccessRules.Matching(identity).Any())
            {
                records.Add(new MetadataRecord(rule, 0));
            }

            response.Results.Add(new() { ErrorCode = error.Code, ErrorMessage = error.IsError ? error.Message : "" });
        }

        return new Decision<CreateAclsResponse>(records, response);
    }

    public static Decision<DeleteAclsResponse> Decide(ControllerTurn turn, DeleteAclsRequest request)
    {
        Dictionary<Uuid, MetadataRecord> records = [];
        DeleteAclsResponse response = new();
        foreach (Filter asked in request.Filters)
        {
            var filter = new AclFilter(
                asked.ResourceTypeFilter, asked.ResourceNameFilter, asked.PatternTypeFilter, asked.PrincipalFilter, asked.HostFilter, asked.Operation, asked.PermissionType);
            if (filter.Unknown is { } unknown)
            {
                response.FilterResults.Add(new() { ErrorCode = ErrorCode.InvalidRequest, ErrorMessage = $"Unknown {unknown}." });
                continue;
            }

            DeleteAclsResponse.DeleteAclsFilterResult result = new() { ErrorMessage = null };
            foreach (AccessControlEntryRecord rule in turn.Image.AccessRules.Matching(filter))
            {
                records[rule.Id] = new MetadataRecord(new RemoveAccessControlEntryRecord { Id = rule.Id }, 0);
                result.MatchingAcls.Add(new()
                {
                    ResourceType = rule.ResourceType,
                    ResourceName = rule.ResourceName,
                    PatternType = rule.PatternType,
                    Principal = rule.Principal,
                    Host = rule.Host,
                    Operation = rule.Operation,
                    PermissionType = rule.PermissionType,
                });
            }

            response.FilterResults.Add(result);
        }

        return new Decision<DeleteAclsResponse>([.. records.Values], response);
    }

    // Rules are equal if all fields except the id are equal.
    private static AclFilter Identity(AccessControlEntryRecord rule) =>
        new(rule.ResourceType, rule.ResourceName, rule.PatternType, rule.Principal, rule.Host, rule.Operation, rule.PermissionType);

    private static AccessControlEntryRecord RuleOf(Creation creation, ControllerTurn turn) => new()
    {
        Id = Uuid.Create(turn.Random),
        ResourceType = creation.ResourceType,
        ResourceName = creation.ResourceName,
        PatternType = creation.ResourcePatternType,
        Principal = creation.Principal,
        Host = creation.Host,
        Operation = creation.Operation,
        PermissionType = creation.PermissionType,
    };

    public static string? ProblemWith(Creation creation) =>
        creation.ResourceType is < (sbyte)AclResourceType.Topic or > (sbyte)AclResourceType.User ? "Invalid resourceType UNKNOWN"
        : creation.ResourceType == (sbyte)AclResourceType.Cluster && creation.ResourceName != Permission.ClusterName ? $"The only valid name for the CLUSTER resource is {Permission.ClusterName}"
        : creation.ResourceName.Length == 0 ? "Invalid empty resource name"
        : creation.ResourcePatternType is not ((sbyte)AclPatternType.Literal or (sbyte)AclPatternType.Prefixed) ? "Invalid patternType UNKNOWN"
        : creation.Operation is < 2 or > (sbyte)AclOperation.TwoPhaseCommit ? "Invalid operation UNKNOWN"
        : (AclPermissionType)creation.PermissionType is not (AclPermissionType.Deny or AclPermissionType.Allow) ? "Invalid permissionType UNKNOWN"
        : !creation.Principal.Contains(':', StringComparison.Ordinal)
            ? $"Could not parse principal from `{creation.Principal}` (no colon is present separating the principal type from the principal name)"
        : creation.Host.Length == 0 ? "Host pattern cannot be null or empty"
        : creation.Host.Contains('/', StringComparison.Ordinal) && !IPNetwork.TryParse(creation.Host, out _) ? $"Invalid CIDR notation '{creation.Host}'"
        : null;

    private static ApiError Check(ControllerTurn turn, Creation creation)
    {
        return ProblemWith(creation) is { } problem ? new ApiError(ErrorCode.InvalidRequest, problem)
            : creation.Host.Contains('/', StringComparison.Ordinal) && turn.MetadataVersion.Level < AddressRangesLevel
                ? new ApiError(ErrorCode.UnsupportedVersion, turn.MetadataVersion.DescribeTooOld("A CIDR host pattern in an ACL", AddressRangesLevel))
            : ApiError.None;
    }
}
