using Compat.Brokers.Transport;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Access;

/// <content>Cluster administration: settings, delegation tokens, and APIs whose check does not follow from their schema page.</content>
internal sealed partial class AccessChecks
{
    /// <summary>Settings of brokers, loggers and client metrics belong to the cluster.</summary>
    private static ErrorCode CheckConfig(Rights rights, AclOperation operation, sbyte type, string name) => (ConfigResourceType)type switch
    {
        ConfigResourceType.Topic => rights.CheckTopic(operation, name),
        ConfigResourceType.Group => rights.CheckGroup(operation, name),
        _ => rights.Check(operation, AclResourceType.Cluster, Permission.ClusterName),
    };

    private void AddCluster(bool isController)
    {
        // For these two APIs, Kafka repeats the error in each partition.
        Add<ElectLeadersRequest, ElectLeadersResponse>((request, rights, handler) =>
        {
            if (CheckCluster(rights) == ErrorCode.None)
            {
                return handler.HandleAsync(request, rights.Context);
            }

            ErrorCode topLevelError = rights.Context.ApiVersion == 0 ? ErrorCode.None : OfCluster;
            return new(request.AddErrors(new() { ErrorCode = topLevelError }, OfCluster, OfCluster.Message()));
        });
        Add<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>((request, rights, handler) => CheckCluster(rights) == ErrorCode.None
            ? handler.HandleAsync(request, rights.Context)
            : new(request.AddErrors(new() { ErrorCode = OfCluster, ErrorMessage = OfCluster.Message() }, OfCluster, OfCluster.Message())));

        // Brokers return their addresses to any client, as in Metadata. Controllers do not.
        Add<DescribeClusterRequest, DescribeClusterResponse>(async (request, rights, handler) =>
        {
            if (isController && !rights.MayToCluster(AclOperation.Alter))
            {
                return await Deny(request, rights, OfCluster);
            }

            DescribeClusterResponse response = (await handler.HandleAsync(request, rights.Context))!;
            response.ClusterAuthorizedOperations = rights.Limit(response.ClusterAuthorizedOperations, AclResourceType.Cluster, Permission.ClusterName);
            return response;
        });
        Add<DescribeConfigsRequest, DescribeConfigsResponse>((request, rights, handler) => SplitAsync(
            request, rights, handler, request.Resources, resource => CheckConfig(rights, AclOperation.DescribeConfigs, resource.ResourceType, resource.ResourceName)));
        Add<AlterConfigsRequest, AlterConfigsResponse>((request, rights, handler) => SplitAsync(
            request, rights, handler, request.Resources, resource => CheckConfig(rights, AclOperation.AlterConfigs, resource.ResourceType, resource.ResourceName)));
        Add<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>((request, rights, handler) => SplitAsync(
            request, rights, handler, request.Resources, resource => CheckConfig(rights, AclOperation.AlterConfigs, resource.ResourceType, resource.ResourceName)));
        AddTokens();
    }

    /// <summary>Any user may create and see their own tokens.</summary>
    private void AddTokens()
    {
        Add<CreateDelegationTokenRequest, CreateDelegationTokenResponse>((request, rights, handler) =>
        {
            ConnectionInfo client = rights.Context.Connection;
            string owner = $"{request.OwnerPrincipalType}:{request.OwnerPrincipalName}";
            return string.IsNullOrEmpty(request.OwnerPrincipalName) || owner == client.Principal.ToString() || rights.May(AclOperation.CreateTokens, AclResourceType.User, owner)
                ? handler.HandleAsync(request, rights.Context)
                : new(DelegationTokens.Failure(request, client.Requester, ErrorCode.DelegationTokenAuthorizationFailed));
        });
        Add<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse>(async (request, rights, handler) =>
        {
            DescribeDelegationTokenResponse response = (await handler.HandleAsync(request, rights.Context))!;
            string client = rights.Context.Connection.Principal.ToString();
            response.Tokens.RemoveAll(token => !(rights.Image.Retained.FindToken(token.TokenId) is { } known && IsOf(known, client))
                && !rights.Sees(AclOperation.Describe, AclResourceType.DelegationToken, token.TokenId)
                && !rights.Sees(AclOperation.DescribeTokens, AclResourceType.User, $"{token.PrincipalType}:{token.PrincipalName}"));
            return response;
        });
    }

    // A user who requested a token for another user already has its password.
    private static bool IsOf(DelegationTokenRecord token, string client) => token.Owner == client || token.Requester == client || token.Renewers.Contains(client);
}
