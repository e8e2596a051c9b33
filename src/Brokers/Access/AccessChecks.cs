using System.Collections.Immutable;
using Compat.Brokers.Requests;
using Compat.Wire;

namespace Compat.Brokers.Access;

/// <summary>
/// The authorization check of each API. A schema page lists the permissions that its API needs. If they are all on the cluster, the check follows from the
/// page. Every other API with permissions needs a check in one of this class's files, or the broker does not start.
/// </summary>
internal sealed partial class AccessChecks
{
    private const ErrorCode OfCluster = ErrorCode.ClusterAuthorizationFailed;
    private const ErrorCode OfGroup = ErrorCode.GroupAuthorizationFailed;
    private const ErrorCode OfTopic = ErrorCode.TopicAuthorizationFailed;
    private const ErrorCode OfTransaction = ErrorCode.TransactionalIdAuthorizationFailed;

    private readonly Dictionary<ApiKey, Func<ApiHandler, ApiHandler>> _byKey = [];
    private readonly AccessControl _control;

    /// <param name="control">Evaluates the ACLs.</param>
    /// <param name="isController">Whether the handlers are those of a controller's listener.</param>
    public AccessChecks(AccessControl control, bool isController)
    {
        _control = control;
        AddCluster(isController);
        AddTopics();
        AddRecords(isController);
        AddGroups();
        AddAssignedGroups();
        AddShares();
        AddTransactions();
    }

    /// <summary>Wraps a handler in its check. Returns the handler itself if its API needs no permission.</summary>
    /// <exception cref="InvalidOperationException">The API needs permissions and has no check.</exception>
    public ApiHandler Guard(ApiHandler handler)
    {
        ImmutableArray<Permission> needed = ApiCatalog.Get(handler.Key).Permissions;
        if (_byKey.TryGetValue(handler.Key, out Func<ApiHandler, ApiHandler>? guard))
        {
            return guard(handler);
        }

        if (needed.IsEmpty)
        {
            return handler;
        }

        if (needed.All(permission => permission.Resource == AclResourceType.Cluster))
        {
            return GuardByCluster(handler);
        }

        throw new InvalidOperationException($"{handler.Key} needs permissions, and {nameof(AccessChecks)} has no check for it.");
    }

    /// <summary>Removes the denied entries from a list and returns them. It takes one pass, because a small request can name a million topics.</summary>
    internal static Denials<T> RemoveDenied<T>(List<T> entries, Func<T, ErrorCode> findDenial)
    {
        var denied = new Denials<T>();
        entries.RemoveAll(entry =>
        {
            ErrorCode error = findDenial(entry);
            if (error != ErrorCode.None)
            {
                denied.Add(entry, error);
            }

            return error != ErrorCode.None;
        });
        return denied;
    }

    /// <summary>
    /// Passes the allowed entries of a request to its handler, and adds the denied ones to the response. The filter first removes from the response what
    /// the client may not see.
    /// </summary>
    private static async ValueTask<TResponse?> SplitAsync<TRequest, TResponse, TEntry>(
        TRequest request, Rights rights, ApiHandler<TRequest, TResponse> handler, List<TEntry> entries, Func<TEntry, ErrorCode> findDenial, Action<TResponse>? filter = null)
        where TRequest : class, IWireMessage<TRequest>, IRequest
        where TResponse : class, IWireMessage<TResponse>, IResponse, IEntryResponse<TEntry>, new()
    {
        Denials<TEntry> denied = RemoveDenied(entries, findDenial);

        // An emptied list must not reach the handler, for which it may mean all topics.
        TResponse? response = entries.Count == 0 && denied.Count > 0 ? new() : await handler.HandleAsync(request, rights.Context);
        if (response is not null)
        {
            filter?.Invoke(response);
            denied.ForEach((entry, denial) => response.AddError(entry, denial, denial.Message()));
        }

        return response;
    }

    private static ValueTask<TResponse?> Deny<TResponse>(IRequest<TResponse> request, Rights rights, ErrorCode error)
        where TResponse : class, IWireMessage<TResponse> =>
        new(request.ErrorResponse(rights.Context.ApiVersion, error, error.Message()));

    /// <summary>Requires one of the operations on the API's page, on the cluster. Only the denial of the last one is logged.</summary>
    private static ErrorCode CheckCluster(Rights rights)
    {
        ImmutableArray<Permission> enough = ApiCatalog.Get(rights.Context.ApiKey).Permissions;
        return enough.SkipLast(1).Any(permission => rights.Sees(permission.Operation, AclResourceType.Cluster, Permission.ClusterName))
            ? ErrorCode.None
            : rights.Check(enough[^1].Operation, AclResourceType.Cluster, Permission.ClusterName);
    }

    /// <summary>Requires each permission on the API's page, for each resource of that type that the request names. Returns the first denial.</summary>
    private static ErrorCode CheckNamed(IRequest request, Rights rights)
    {
        var names = new RequestNames(request, rights.Context.ApiVersion);

        // Create applies only to topics that turn out to be missing, so handlers check it.
        return (
            from permission in ApiCatalog.Get(rights.Context.ApiKey).Permissions
            where permission.Operation != AclOperation.Create
            from name in permission.Resource switch
            {
                AclResourceType.Topic => names.Topics,
                AclResourceType.Group => names.Groups,
                AclResourceType.TransactionalId => names.TransactionalIds,
                _ => [Permission.ClusterName],
            }
            select rights.Check(permission.Operation, permission.Resource, name)).FirstOrDefault(error => error != ErrorCode.None);
    }

    private WholeRequestGuard GuardByCluster(ApiHandler handler) => new(handler, _control, (_, rights) => CheckCluster(rights));

    /// <summary>Adds APIs whose requests are allowed or denied as a whole, by <see cref="CheckNamed"/>.</summary>
    private void AddByNames(params ReadOnlySpan<ApiKey> keys)
    {
        foreach (ApiKey key in keys)
        {
            AddWhole(key, CheckNamed);
        }
    }

    private void AddWhole(ApiKey key, RequestCheck findDenial) =>
        _byKey.Add(key, handler => new WholeRequestGuard(handler, _control, findDenial));

    private void Add<TRequest, TResponse>(AccessCheck<TRequest, TResponse> check)
        where TRequest : class, IWireMessage<TRequest>, IRequest
        where TResponse : class, IWireMessage<TResponse>, IResponse =>
        _byKey.Add(TRequest.Key, handler => new GuardedHandler<TRequest, TResponse>((ApiHandler<TRequest, TResponse>)handler, _control, check));
}
