using Compat.Client.Peers;
using Compat.Simulation.Clients;
using Compat.Simulation.Nodes;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Repairing;

/// <summary>ACLs that take rights from brokers. All processes are anonymous, so the rules name the brokers' addresses.</summary>
internal static class BrokerAcls
{
    private const sbyte AllOperations = 2;

    public static string[] Settings =>
        ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true"];

    /// <summary>Denies a resource to some brokers, and leaves it open to everyone else.</summary>
    public static async Task DenyAsync(ClusterClient client, IEnumerable<SimulatedBroker> brokers, AclResourceType type, string name)
    {
        var request = new CreateAclsRequest
        {
            Creations = [Rule("*", AclPermissionType.Allow), .. brokers.Select(broker => Rule($"{broker.Address}", AclPermissionType.Deny))],
        };
        while (true)
        {
            using PeerResult<CreateAclsResponse> result = await client.AskAnyAsync(ClusterClient.Request(request));
            if (result.IsAnswered && result.Response.Results.TrueForAll(created => created.ErrorCode == ErrorCode.None))
            {
                return;
            }

            await client.PauseAsync(50, 200);
        }

        CreateAclsRequest.AclCreation Rule(string host, AclPermissionType permission) => new()
        {
            ResourceType = (sbyte)type,
            ResourceName = name,
            Principal = "User:*",
            Host = host,
            Operation = AllOperations,
            PermissionType = (sbyte)permission,
        };
    }
}
