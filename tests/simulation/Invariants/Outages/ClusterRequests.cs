using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Invariants.Outages;

/// <summary>The requests for the cluster as a whole that are sent during an outage.</summary>
/// <param name="client">Sends them.</param>
/// <param name="others">The brokers that stay up.</param>
internal sealed class ClusterRequests(OutageClient client, int[] others)
{
    private const string User = "outage";
    private const int UnknownNode = 99;
    private const sbyte ScramSha256 = 1;

    public async Task SendAllAsync()
    {
        await client.ExpectAsync(client.AnyBroker, new DescribeClusterRequest(), response => response.Brokers.Select(broker => broker.BrokerId).Order().SequenceEqual(others.Order()));
        await client.SendAsync(client.AnyBroker, new DescribeQuorumRequest { Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [new()] }] });
        await client.SendAsync(client.AnyBroker, new ListConfigResourcesRequest());
        await client.SendAsync(client.AnyBroker, new UpdateFeaturesRequest
        {
            ValidateOnly = true,
            FeatureUpdates = [new() { Feature = MetadataVersion.FeatureName, MaxVersionLevel = MetadataVersion.Latest.Level }],
        });
        await ChangeUserAsync();
        await SendRefusedAsync();
    }

    private async Task ChangeUserAsync()
    {
        await client.SendAsync(client.AnyBroker, Quota(isRemoved: false));
        await client.ExpectAsync(client.AnyBroker, new DescribeClientQuotasRequest(), response => response.Entries?.Count == 1);
        await client.SendAsync(client.AnyBroker, Quota(isRemoved: true));
        await client.SendAsync(client.AnyBroker, new AlterUserScramCredentialsRequest
        {
            Upsertions = [new() { Name = User, Mechanism = ScramSha256, Iterations = 4096, Salt = new byte[16], SaltedPassword = new byte[32] }],
        });
        await client.SendAsync(client.AnyBroker, new DescribeUserScramCredentialsRequest { Users = [new() { Name = User }] });
    }

    /// <summary>
    /// The simulated cluster has no authorizer, no logins, no topology plugin and a static quorum. These requests must get their usual refusal,
    /// which shows that they reach the node that decides.
    /// </summary>
    private async Task SendRefusedAsync()
    {
        const sbyte any = 1;
        Func<Task<int?>> broker = client.AnyBroker;
        await client.SendAsync(broker, new DescribeAclsRequest { ResourceTypeFilter = any, Operation = any, PermissionType = any }, ErrorCode.SecurityDisabled);
        await client.SendAsync(
            broker,
            new CreateAclsRequest { Creations = [new() { ResourceType = 2, ResourceName = User, Principal = "User:outage", Host = "*", Operation = 3, PermissionType = 3 }] },
            ErrorCode.SecurityDisabled);
        await client.SendAsync(
            broker, new DeleteAclsRequest { Filters = [new() { ResourceTypeFilter = any, Operation = any, PermissionType = any }] }, ErrorCode.SecurityDisabled);
        await client.SendAsync(broker, new CreateDelegationTokenRequest(), ErrorCode.DelegationTokenRequestNotAllowed);
        await client.SendAsync(broker, new RenewDelegationTokenRequest(), ErrorCode.DelegationTokenRequestNotAllowed);
        await client.SendAsync(broker, new ExpireDelegationTokenRequest(), ErrorCode.DelegationTokenRequestNotAllowed);
        await client.SendAsync(broker, new DescribeDelegationTokenRequest(), ErrorCode.DelegationTokenRequestNotAllowed);
        await client.SendAsync(broker, new StreamsGroupTopologyDescriptionUpdateRequest { GroupId = User, MemberId = User }, ErrorCode.UnsupportedVersion);
        await client.SendAsync(broker, new UnregisterBrokerRequest { BrokerId = UnknownNode }, ErrorCode.BrokerIdNotRegistered);
        await client.SendAsync(broker, new UnregisterControllerRequest { ControllerId = UnknownNode }, ErrorCode.UnsupportedVersion);
        var directory = new Uuid(UnknownNode, UnknownNode);
        await client.SendAsync(
            broker,
            new AddRaftVoterRequest
            {
                ClusterId = null,
                TimeoutMs = 1_000,
                VoterId = UnknownNode,
                VoterDirectoryId = directory,
                Listeners = [new() { Name = "CONTROLLER", Host = "10.0.0.99", Port = 9093 }],
            },
            ErrorCode.UnsupportedVersion);
        await client.SendAsync(broker, new RemoveRaftVoterRequest { ClusterId = null, VoterId = UnknownNode, VoterDirectoryId = directory }, ErrorCode.UnsupportedVersion);
    }

    private static AlterClientQuotasRequest Quota(bool isRemoved) => new()
    {
        Entries =
        [
            new() { Entity = [new() { EntityType = "user", EntityName = User }], Ops = [new() { Key = "producer_byte_rate", Value = 1_000_000, Remove = isRemoved }] },
        ],
    };
}
