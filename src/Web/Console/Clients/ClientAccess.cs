using Compat.Brokers.Clients;
using Compat.Web.Console.Api;
using Compat.Wire;

namespace Compat.Web.Console.Clients;

/// <summary>
/// What a caller may know of clients. Describe on the cluster shows all of them, as in DescribeCluster, and anyone else sees the clients of its own user.
/// A topic, group or transactional id also needs Describe.
/// </summary>
internal sealed class ClientAccess(Caller caller)
{
    private readonly string _user = caller.Principal.ToString();
    private readonly bool _seesAll = caller.MayCluster(AclOperation.Describe);
    private readonly bool _isAdministrator = caller.MayCluster(AclOperation.Alter);

    /// <summary>Whether the caller's rights can hide a client, a request or a trouble.</summary>
    public static bool IsRestricted(ConsoleCall call) => !call.Caller.MayCluster(AclOperation.Describe)
        || !DescribeRights.CoverAll(call, AclResourceType.Topic)
        || !DescribeRights.CoverAll(call, AclResourceType.Group);

    /// <summary>Removes from a report what the caller may not know, and returns false if that is all of it.</summary>
    public bool Filter(ConnectionReport connection, ClientQuery query)
    {
        if (!Sees(connection.Client) || !SeesTopic(query.Topic))
        {
            return false;
        }

        connection.Topics.RemoveAll(topic => !SeesTopic(topic.Name));
        if (!SeesGroup(connection.Group))
        {
            connection.Group = null;
            connection.MemberId = null;
        }

        if (connection.TransactionalId is { } id && !caller.May(AclOperation.Describe, AclResourceType.TransactionalId, id))
        {
            connection.TransactionalId = null;
        }

        if (connection.Wait is { } wait && !(SeesTopic(wait.Topic) && SeesGroup(wait.Group)))
        {
            wait.Topic = null;
            wait.Group = null;
            wait.AwaitedMember = null;
            wait.Setting = null;
            wait.Message = "Waits for a topic or group that you may not describe.";
        }

        return true;
    }

    /// <inheritdoc cref="Filter(ConnectionReport, ClientQuery)"/>
    public bool Filter(RequestReport request)
    {
        if (!Sees(request.Client))
        {
            return false;
        }

        bool isOwn = request.Client.User == _user;

        // The broker's own text may quote anything that the request had, such as the value of a setting.
        if (request.Detail is not null && (isOwn || _isAdministrator))
        {
            request.Message = request.Detail;
        }

        // A user's client has sent these names itself, and has got the same denial.
        bool isOwnDenial = isOwn && request.Reason == Reasons.Denied;
        bool knowsTopic = SeesTopic(request.Topic) || (isOwnDenial && !request.IsTopicById);
        bool knowsGroup = SeesGroup(request.Group) || isOwnDenial;
        return knowsTopic && knowsGroup;
    }

    private bool Sees(ClientIdentity client) => _seesAll || client.User == _user;

    private bool SeesTopic(string? topic) => topic is null || caller.MayTopic(AclOperation.Describe, topic);

    private bool SeesGroup(string? group) => group is null || caller.MayGroup(AclOperation.Describe, group);
}
