using System.Net;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Brokers.Access;

/// <summary>The permissions of a request's client.</summary>
/// <param name="control">Evaluates the ACLs.</param>
/// <param name="context">The request.</param>
internal readonly struct Rights(AccessControl control, RequestContext context)
{
    public RequestContext Context => context;

    /// <summary>The current metadata.</summary>
    public MetadataImage Image => control.Image;

    /// <summary>Whether the broker creates missing topics automatically.</summary>
    public bool CreatesTopics => control.CreatesTopics;

    private ConnectionInfo Client => context.Connection;

    /// <summary>Whether the request's version names topics by id. The zero id is then an unknown topic.</summary>
    private bool NamesTopicsById => context.ApiKey switch
    {
        ApiKey.Produce or ApiKey.Fetch => context.ApiVersion >= 13,
        ApiKey.OffsetCommit or ApiKey.OffsetFetch => context.ApiVersion >= 10,
        ApiKey.TxnOffsetCommit => context.ApiVersion >= 6,
        _ => false,
    };

    /// <summary>Whether the operation is allowed. A denial is logged.</summary>
    public bool May(AclOperation operation, AclResourceType type, string name)
    {
        bool isAllowed = Sees(operation, type, name);
        if (!isAllowed)
        {
            control.LogDenial(context, operation, type, name);
        }

        return isAllowed;
    }

    /// <summary>The authorization error for a resource, or None if the operation is allowed. A denial is logged.</summary>
    public ErrorCode Check(AclOperation operation, AclResourceType type, string name) => May(operation, type, name) ? ErrorCode.None : type switch
    {
        AclResourceType.Topic => ErrorCode.TopicAuthorizationFailed,
        AclResourceType.Group => ErrorCode.GroupAuthorizationFailed,
        AclResourceType.TransactionalId => ErrorCode.TransactionalIdAuthorizationFailed,
        _ => ErrorCode.ClusterAuthorizationFailed,
    };

    /// <summary><see cref="Check"/> for a topic.</summary>
    public ErrorCode CheckTopic(AclOperation operation, string name) => Check(operation, AclResourceType.Topic, name);

    /// <summary><see cref="Check"/> for a group.</summary>
    public ErrorCode CheckGroup(AclOperation operation, string name) => Check(operation, AclResourceType.Group, name);

    /// <summary>Whether an operation on the cluster is allowed.</summary>
    public bool MayToCluster(AclOperation operation) => May(operation, AclResourceType.Cluster, Permission.ClusterName);

    /// <summary>
    /// The error for an operation on a topic given by name or id, or None if it is allowed. An unknown id is rejected too,
    /// because the topic could appear between this check and the handler.
    /// </summary>
    public ErrorCode CheckTopicByNameOrId(AclOperation operation, string? name, Uuid id)
    {
        bool isById = id != Uuid.Zero || NamesTopicsById;
        if (isById && !control.Image.Topics.TryGet(id, out _))
        {
            return ErrorCode.UnknownTopicId;
        }

        return MayToTopic(operation, name, id) ? ErrorCode.None : ErrorCode.TopicAuthorizationFailed;
    }

    /// <summary>Whether an operation on a topic given by name or id is allowed. An unknown id reveals nothing, so it is allowed.</summary>
    public bool MayToTopic(AclOperation operation, string? name, Uuid id = default)
    {
        if (id != Uuid.Zero)
        {
            name = control.Image.Topics.TryGet(id, out TopicImage? topic) ? topic.Name : null;
        }

        return name is null || May(operation, AclResourceType.Topic, name);
    }

    /// <summary>Like <see cref="May"/>, but logs no denial. It is for filtering responses.</summary>
    public bool Sees(AclOperation operation, AclResourceType type, string name) =>
        control.Authorizer.Allows(Client.Principal, Client.RemoteEndPoint.Address, operation, type, name);

    /// <summary>Like <see cref="Sees"/>, for checks after the request has completed. The function does not retain the request.</summary>
    public Func<string, bool> SeesLater(AclOperation operation, AclResourceType type)
    {
        AccessControl rules = control;
        Principal client = Client.Principal;
        IPAddress address = Client.RemoteEndPoint.Address;
        return name => rules.Authorizer.Allows(client, address, operation, type, name);
    }

    /// <summary>Whether the operation is allowed on at least one resource of the type.</summary>
    public bool MayToAny(AclOperation operation, AclResourceType type) => control.Authorizer.AllowsOnAny(Client.Principal, Client.RemoteEndPoint.Address, operation, type);

    /// <summary>Reduces a bit set of operations to the allowed ones. The value for "not requested" is returned unchanged.</summary>
    public int Limit(int operations, AclResourceType type, string name)
    {
        int allowed = 0;
        for (int operation = (int)AclOperation.Read; operation <= (int)AclOperation.TwoPhaseCommit && operations > 0; operation++)
        {
            allowed |= (operations & (1 << operation)) != 0 && Sees((AclOperation)operation, type, name) ? 1 << operation : 0;
        }

        return operations > 0 ? allowed : operations;
    }

    /// <summary>Records that the current ACLs let the client read the request's topics.</summary>
    public void GrantReading() => context.Grant = new Grant(Client.Principal, Client.RemoteEndPoint.Address, control.Authorizer.Rules);

    private sealed record Grant(Principal Principal, IPAddress Host, AccessRulesImage Rules);
}
