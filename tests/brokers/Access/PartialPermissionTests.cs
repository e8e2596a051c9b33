using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Access;

/// <summary>Clients that have only some of the permissions for a request.</summary>
public sealed class PartialPermissionTests
{
    private const string Topic = MemoryBroker.Topic;

    [Fact]
    public async Task A_controller_describes_itself_only_to_administrators()
    {
        await using EchoBroker broker = await EchoBroker.StartAsync(isController: true);
        await broker.SetRulesAsync((AclResourceType.Cluster, AclOperation.Describe, true));
        DescribeClusterResponse denied = await AskAsync<DescribeClusterRequest, DescribeClusterResponse>(broker, new(), 1);
        Assert.Equal((ErrorCode.ClusterAuthorizationFailed, 0), (denied.ErrorCode, denied.Brokers.Count));

        await broker.SetRulesAsync((AclResourceType.Cluster, AclOperation.Alter, true));
        Assert.Single((await AskAsync<DescribeClusterRequest, DescribeClusterResponse>(broker, new(), 1)).Brokers);
    }

    [Theory]
    [InlineData(true, -1)]
    [InlineData(false, 2)]
    public async Task Fetching_from_a_controller_or_as_a_follower_needs_ClusterAction(bool isController, int replicaId)
    {
        await using EchoBroker broker = await EchoBroker.StartAsync(isController);
        var request = new FetchRequest { ReplicaId = replicaId, Topics = [new() { Topic = Topic, Partitions = [new()] }] };
        await broker.SetRulesAsync((AclResourceType.Topic, AclOperation.Read, true));
        Assert.Equal(isController ? ErrorCode.ClusterAuthorizationFailed : ErrorCode.TopicAuthorizationFailed, await FetchAsync());

        await broker.SetRulesAsync((AclResourceType.Cluster, AclOperation.ClusterAction, true));
        Assert.Equal(ErrorCode.None, await FetchAsync());

        async Task<ErrorCode> FetchAsync()
        {
            FetchResponse response = await AskAsync<FetchRequest, FetchResponse>(broker, request, 12);
            return response.ErrorCode == ErrorCode.None ? response.Responses[0].Partitions[0].ErrorCode : response.ErrorCode;
        }
    }

    [Fact]
    public async Task A_denied_topic_cannot_join_a_fetch_session()
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        var request = new FetchRequest { SessionId = 1, SessionEpoch = 1, Topics = [new() { Topic = Topic, Partitions = [new()] }] };
        Assert.Equal(ErrorCode.FetchSessionIdNotFound, (await AskAsync<FetchRequest, FetchResponse>(broker, request, 12)).ErrorCode);
    }

    [Fact]
    public async Task A_denied_write_without_acks_closes_the_connection()
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await client.SendAsync(new ProduceRequest { Acks = 0, TopicData = [new() { Name = Topic, PartitionData = [new()] }] }, 9);
        await client.AssertClosedAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task All_offsets_of_a_group_include_only_visible_topics(bool isVisible)
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        await broker.SetRulesAsync((AclResourceType.Group, AclOperation.Describe, true));
        await broker.AllowTopicAsync(isVisible ? Topic : "other", AclOperation.Describe);
        int expected = isVisible ? 1 : 0;

        var single = new OffsetFetchRequest { GroupId = SampleMessages.Group, Topics = null };
        Assert.Equal(expected, (await AskAsync<OffsetFetchRequest, OffsetFetchResponse>(broker, single, 7)).Topics.Count);
        var batched = new OffsetFetchRequest { Groups = [new() { GroupId = SampleMessages.Group, Topics = null }] };
        Assert.Equal(expected, (await AskAsync<OffsetFetchRequest, OffsetFetchResponse>(broker, batched, 9)).Groups[0].Topics.Count);
        Assert.Equal(expected, (await AskAsync<OffsetFetchRequest, OffsetFetchResponse>(broker, batched, 10)).Groups[0].Topics.Count);
    }

    [Theory]
    [InlineData(AclResourceType.Topic, 0, 0)]
    [InlineData(AclResourceType.Group, 1, 0)]
    [InlineData(AclResourceType.Cluster, 1, 0)]
    [InlineData(AclResourceType.TransactionalId, 0, 1)]
    public async Task Lists_include_only_visible_groups_and_transactions(AclResourceType visible, int groups, int transactions)
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        await broker.SetRulesAsync((visible, AclOperation.Describe, true));
        Assert.Equal(groups, (await AskAsync<ListGroupsRequest, ListGroupsResponse>(broker, new(), 4)).Groups.Count);
        Assert.Equal(transactions, (await AskAsync<ListTransactionsRequest, ListTransactionsResponse>(broker, new(), 0)).TransactionStates.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_creator_of_a_topic_sees_its_settings_only_with_DescribeConfigs(bool maySee)
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        await broker.SetRulesAsync((AclResourceType.Topic, AclOperation.Create, true), (AclResourceType.Topic, AclOperation.DescribeConfigs, maySee));
        CreateTopicsResponse response = await AskAsync<CreateTopicsRequest, CreateTopicsResponse>(broker, new() { Topics = [new() { Name = Topic }] }, 7);
        Assert.Equal((ErrorCode.None, maySee ? 1 : 0), (response.Topics[0].ErrorCode, response.Topics[0].Configs!.Count));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Metadata_needs_Create_only_if_it_would_create_the_topic(bool creates)
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        await broker.SetRulesAsync((AclResourceType.Topic, AclOperation.Describe, true));
        var request = new MetadataRequest { Topics = [new() { Name = "absent" }], AllowAutoTopicCreation = creates };
        MetadataResponse response = await AskAsync<MetadataRequest, MetadataResponse>(broker, request, 12);
        Assert.Equal(creates ? ErrorCode.TopicAuthorizationFailed : ErrorCode.None, Assert.Single(response.Topics).ErrorCode);
    }

    [Fact]
    public async Task A_denial_in_Metadata_does_not_reveal_the_name_of_a_topic_id()
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        var request = new MetadataRequest { Topics = [new() { Name = null, TopicId = broker.TopicId }, new() { Name = "named" }] };
        MetadataResponse response = await AskAsync<MetadataRequest, MetadataResponse>(broker, request, 12);
        Assert.Equal([null, "named"], response.Topics.Select(topic => topic.Name));
        Assert.All(response.Topics, topic => Assert.Equal(ErrorCode.TopicAuthorizationFailed, topic.ErrorCode));
    }

    [Fact]
    public async Task One_denied_topic_keeps_all_partitions_out_of_a_transaction()
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        await broker.SetRulesAsync((AclResourceType.TransactionalId, AclOperation.Write, true));
        await broker.AllowTopicAsync(Topic, AclOperation.Write);
        var request = new AddPartitionsToTxnRequest
        {
            V3AndBelowTransactionalId = "t",
            V3AndBelowTopics = [new() { Name = Topic, Partitions = [0] }, new() { Name = "denied", Partitions = [0] }],
        };
        Assert.Equal([ErrorCode.OperationNotAttempted, ErrorCode.TopicAuthorizationFailed], await AddAsync());
        request.V3AndBelowTopics.RemoveAt(1);
        Assert.Equal([ErrorCode.None], await AddAsync());

        async Task<IEnumerable<ErrorCode>> AddAsync() => (await AskAsync<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>(broker, request, 3))
            .ResultsByTopicV3AndBelow.Select(topic => topic.ResultsByPartition[0].PartitionErrorCode);
    }

    [Fact]
    public async Task A_denied_topic_does_not_fail_the_other_writes_of_a_request()
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        await broker.AllowTopicAsync(Topic, AclOperation.Write);
        var request = new ProduceRequest { Acks = 1, TopicData = [new() { Name = Topic, PartitionData = [new()] }, new() { Name = "denied", PartitionData = [new()] }] };
        ProduceResponse response = await AskAsync<ProduceRequest, ProduceResponse>(broker, request, 9);
        Assert.Equal([ErrorCode.None, ErrorCode.TopicAuthorizationFailed], response.Responses.Select(topic => topic.PartitionResponses[0].ErrorCode));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Descriptions_include_only_visible_topics(bool isVisible)
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        await broker.SetRulesAsync(
            (AclResourceType.Group, AclOperation.Describe, true),
            (AclResourceType.TransactionalId, AclOperation.Describe, true),
            (AclResourceType.Topic, AclOperation.Describe, isVisible));
        int expected = isVisible ? 1 : 0;

        Assert.Equal(expected, (await AskAsync<MetadataRequest, MetadataResponse>(broker, new() { Topics = null }, 12)).Topics.Count);
        Assert.Equal(expected, (await AskAsync<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>(broker, new(), 0)).Topics.Count);
        var transactions = await AskAsync<DescribeTransactionsRequest, DescribeTransactionsResponse>(broker, new() { TransactionalIds = ["t"] }, 0);
        Assert.Equal(expected, transactions.TransactionStates[0].Topics.Count);
        var shares = await AskAsync<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>(broker, new() { Groups = [new() { GroupId = "g", Topics = null }] }, 0);
        Assert.Equal(expected, shares.Groups[0].Topics.Count);
    }

    private static async Task<TResponse> AskAsync<TRequest, TResponse>(EchoBroker broker, TRequest request, short version)
        where TRequest : class, IWireMessage<TRequest>, IRequest
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        using TestClient client = await broker.ConnectAsync();
        return await client.AskAsync<TRequest, TResponse>(request, version);
    }
}
