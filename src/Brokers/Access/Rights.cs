using System.Net;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Platform;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Brokers.Access;

/// <summary>What the client of a request may do.</summary>
/// <param name="control">Decides.</param>
/// <param name="context">The request.</param>
internal readonly struct Rights(AccessControl control, RequestContext context)
{
    /// <summary>The name of the only resource of its type.</summary>
    public const string Cluster = "kafka-cluster";

    public RequestContext Context => context;

    /// <summary>The metadata as of now.</summary>
    public MetadataImage Image => control.Image;

    /// <summary>Whether the broker creates topics that clients ask for.</summary>
    public bool CreatesTopics => control.CreatesTopics;

    private ConnectionInfo Client => context.Connection;

    /// <summary>Whether the request's version has ids in place of names, so that the id of all zeros is an unknown one.</summary>
    private bool NamesTopicsById => context.ApiKey switch
    {
        ApiKey.Produce or ApiKey.Fetch => context.ApiVersion >= 13,
        ApiKey.OffsetCommit or ApiKey.OffsetFetch => context.ApiVersion >= 10,
        ApiKey.TxnOffsetCommit => context.ApiVersion >= 6,
        _ => false,
    };

    /// <summary>Whether the client may do what it asks for; a refusal is noted.</summary>
    public bool May(AclOperation operation, AclResourceType type, string name)
    {
        bool isAllowed = Sees(operation, type, name);
        if (!isAllowed)
        {
            control.NoteRefusal(context, operation, type, name);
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

    /// <summary>The same for a topic.</summary>
    public ErrorCode CheckTopic(AclOperation operation, string name) => Check(operation, AclResourceType.Topic, name);

    /// <summary>The same for a group.</summary>
    public ErrorCode CheckGroup(AclOperation operation, string name) => Check(operation, AclResourceType.Group, name);

    /// <summary>Whether it may do something to the cluster.</summary>
    public bool MayToCluster(AclOperation operation) => May(operation, AclResourceType.Cluster, Cluster);

    /// <summary>
    /// Why the client may not do something to a topic that it names by name or id; None if it may. An id that is not known yet is refused as well, because
    /// the request would otherwise reach a topic that appears before it is carried out.
    /// </summary>
    public ErrorCode FindRefusal(AclOperation operation, string? name, Uuid id) =>
        (id != Uuid.Zero || NamesTopicsById) && !control.Image.Topics.TryGet(id, out _) ? ErrorCode.UnknownTopicId
        : MayToTopic(operation, name, id) ? ErrorCode.None : ErrorCode.TopicAuthorizationFailed;

    /// <summary>Whether it may do something to a topic that it names by name or id. An id that does not exist has nothing to hide.</summary>
    public bool MayToTopic(AclOperation operation, string? name, Uuid id = default)
    {
        if (id != Uuid.Zero)
        {
            name = control.Image.Topics.TryGet(id, out TopicImage? topic) ? topic.Name : null;
        }

        return name is null || May(operation, AclResourceType.Topic, name);
    }

    /// <summary>The same as <see cref="May"/>, where an answer just leaves out what is not allowed.</summary>
    public bool Sees(AclOperation operation, AclResourceType type, string name) =>
        control.Authorizer.Allows(Client.Principal, Client.RemoteEndPoint.Address, operation, type, name);

    /// <summary>The same for questions that come after the request, which is not kept for them.</summary>
    public Func<string, bool> SeesLater(AclOperation operation, AclResourceType type)
    {
        (AccessControl rules, Principal client, IPAddress address) = (control, Client.Principal, Client.RemoteEndPoint.Address);
        return name => rules.Authorizer.Allows(client, address, operation, type, name);
    }

    /// <summary>Whether it may do something to any resource of a type.</summary>
    public bool MayToAny(AclOperation operation, AclResourceType type) => control.Authorizer.AllowsOnAny(Client.Principal, Client.RemoteEndPoint.Address, operation, type);

    /// <summary>Which of the operations that a resource has are allowed, as bits; what was not asked for stays so.</summary>
    public int Limit(int operations, AclResourceType type, string name)
    {
        int allowed = 0;
        for (int operation = (int)AclOperation.Read; operation <= (int)AclOperation.TwoPhaseCommit && operations > 0; operation++)
        {
            allowed |= (operations & (1 << operation)) != 0 && Sees((AclOperation)operation, type, name) ? 1 << operation : 0;
        }

        return operations > 0 ? allowed : operations;
    }

    /// <summary>Notes that the client may read what the request names, by the rules as of now.</summary>
    public void GrantReading() => context.Grant = new Grant(Client.Principal, Client.RemoteEndPoint.Address, control.Authorizer.Rules);

    private sealed record Grant(Principal Principal, IPAddress Host, AccessRulesImage Rules);
}
