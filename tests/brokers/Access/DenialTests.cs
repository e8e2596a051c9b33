using Compat.Brokers.Access;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Groups;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Tests.Access;

/// <summary>What a client without a right is told.</summary>
public class DenialTests
{
    private const string Authorizer = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    [Fact]
    public async Task A_group_description_hides_a_topic_that_is_only_in_a_target_assignment()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        await AllowAsync(broker, AclResourceType.Group, "g", AclOperation.Read);
        MetadataImage Image() => broker.Parts.Image;
        var control = new AccessControl(broker.Parts.Authorizer!, Image, createsTopics: false, broker.Clock, broker.Loggers.CreateLogger<AccessControl>());
        await using var server = new TestServer(broker.Clock, null, [new AccessChecks(control, isController: false).Guard(new GroupWithTarget())]);
        using TestClient client = await server.ConnectAsync();

        Assert.Equal((ErrorCode.TopicAuthorizationFailed, 0), await DescribeAsync());
        await AllowAsync(broker, AclResourceType.Topic, "hidden", AclOperation.Describe);
        Assert.Equal((ErrorCode.None, 1), await DescribeAsync());

        async Task<(ErrorCode, int)> DescribeAsync()
        {
            ConsumerGroupDescribeResponse response = await client.AskAsync<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(new() { GroupIds = ["g"] }, 1);
            return (response.Groups[0].ErrorCode, response.Groups[0].Members.Count);
        }
    }

    [Fact]
    public async Task Group_descriptions_need_no_right_on_a_topic_that_is_only_subscribed()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        await AllowAsync(broker, AclResourceType.Group, "g", AclOperation.Describe);
        ILogger<AccessControl> logger = broker.Loggers.CreateLogger<AccessControl>();
        var control = new AccessControl(broker.Parts.Authorizer!, () => broker.Parts.Image, createsTopics: false, broker.Clock, logger);
        var checks = new AccessChecks(control, isController: false);
        await using var server = new TestServer(broker.Clock, null, [checks.Guard(new Subscriber()), checks.Guard(new ShareSubscriber())]);
        using TestClient client = await server.ConnectAsync();

        var consumer = await client.AskAsync<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(new() { GroupIds = ["g"] }, 1);
        var share = await client.AskAsync<ShareGroupDescribeRequest, ShareGroupDescribeResponse>(new() { GroupIds = ["g"] }, 1);

        Assert.Single(consumer.Groups[0].Members);
        Assert.Single(share.Groups[0].Members);
    }

    [Fact]
    public async Task Verdicts_on_transactions_need_ClusterAction()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        await AllowAsync(broker, AclResourceType.TransactionalId, "*", AclOperation.Write);
        await AllowAsync(broker, AclResourceType.Cluster, Permission.ClusterName, AclOperation.Describe);
        using TestClient client = await broker.ConnectAsync();
        await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { Key = "t", KeyType = 1 }, 3);
        var question = new ListTransactionsRequest { OpenTransactions = [new() { Topic = MemoryBroker.Topic, IsProvenLost = true }], Coordinators = [new()] };

        Assert.Equal((ErrorCode.ClusterAuthorizationFailed, 0), await AskAsync(question));
        Assert.NotEqual(ErrorCode.ClusterAuthorizationFailed, (await AskAsync(new ListTransactionsRequest())).Error);
        await AllowAsync(broker, AclResourceType.Cluster, Permission.ClusterName, AclOperation.ClusterAction);
        Assert.Equal((ErrorCode.None, 1), await AskAsync(question));

        async Task<(ErrorCode Error, int Verdicts)> AskAsync(ListTransactionsRequest request)
        {
            ListTransactionsResponse response = await client.AskAsync<ListTransactionsRequest, ListTransactionsResponse>(request, 0);
            return (response.ErrorCode, response.Verdicts.Count);
        }
    }

    [Fact]
    public async Task A_Streams_application_waits_for_topics_that_it_may_not_create()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        await AllowAsync(broker, AclResourceType.Group, "g", AclOperation.Read);
        await AllowAsync(broker, AclResourceType.Topic, "*", AclOperation.Read);
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync("g");

        StreamsGroupHeartbeatResponse joined = await BeatAsync(new()
        {
            GroupId = "g",
            MemberId = "m",
            RebalanceTimeoutMs = 10_000,
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
            ProcessId = "p",
            Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = [MemoryBroker.Topic], StateChangelogTopics = [new() { Name = "log" }] }] },
        });
        StreamsGroupHeartbeatRequest next = new() { GroupId = "g", MemberId = "m", MemberEpoch = joined.MemberEpoch };

        Assert.Equal(ErrorCode.None, joined.ErrorCode);
        Assert.EndsWith("; Unauthorized to CREATE on topics log.", Assert.Single(joined.Status!).StatusDetail, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.None, (await BeatAsync(next)).ErrorCode);
        Assert.False(broker.Parts.Image.Topics.TryGet("log", out _));

        await AllowAsync(broker, AclResourceType.Topic, "log", AclOperation.Create);
        await BeatAsync(next);
        Assert.True(broker.Parts.Image.Topics.TryGet("log", out _));

        Task<StreamsGroupHeartbeatResponse> BeatAsync(StreamsGroupHeartbeatRequest request) => client.AskAsync<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>(request, 0);
    }

    [Theory]
    [InlineData(12, ErrorCode.TopicAuthorizationFailed)]
    [InlineData(13, ErrorCode.UnknownTopicId)]
    public async Task The_topic_id_of_all_zeros_is_unknown(short version, ErrorCode expected)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        using TestClient client = await broker.ConnectAsync();

        FetchResponse fetched = await client.AskAsync<FetchRequest, FetchResponse>(new() { Topics = [new() { Partitions = [new()] }] }, version);
        ProduceResponse produced = await client.AskAsync<ProduceRequest, ProduceResponse>(new() { Acks = 1, TopicData = [new() { PartitionData = [new()] }] }, version);

        Assert.Equal((expected, expected), (fetched.Responses[0].Partitions[0].ErrorCode, produced.Responses[0].PartitionResponses[0].ErrorCode));
    }

    [Fact]
    public async Task Super_users_are_not_described()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer, "super.users=User:ANONYMOUS");
        using TestClient client = await broker.ConnectAsync();

        DescribeConfigsResponse answer = await client.AskAsync<DescribeConfigsRequest, DescribeConfigsResponse>(
            new() { Resources = [new() { ResourceType = 4, ResourceName = "1", ConfigurationKeys = ["super.users"] }] }, 4);

        Assert.Equal((true, null), (answer.Results[0].Configs[0].IsSensitive, answer.Results[0].Configs[0].Value));
    }

    [Fact]
    public async Task A_denied_fetch_does_not_wait_for_records_of_allowed_topics()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        await AllowAsync(broker, AclResourceType.Topic, MemoryBroker.Topic, AclOperation.Read);
        using TestClient client = await broker.ConnectAsync();
        var request = new FetchRequest
        {
            MaxWaitMs = 60_000,
            MinBytes = 1,
            Topics = [new() { Topic = MemoryBroker.Topic, Partitions = [new()] }, new() { Topic = "denied", Partitions = [new()] }],
        };

        FetchResponse response = await client.AskAsync<FetchRequest, FetchResponse>(request, 12);

        Assert.Equal([ErrorCode.None, ErrorCode.TopicAuthorizationFailed], response.Responses.Select(topic => topic.Partitions[0].ErrorCode));
    }

    [Fact]
    public async Task Offsets_that_are_listed_by_topic_id_omit_hidden_topics()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        await broker.CreateTopicAsync("hidden", 1);
        await AllowAsync(broker, AclResourceType.Group, "g", AclOperation.Describe);
        await AllowAsync(broker, AclResourceType.Topic, MemoryBroker.Topic, AclOperation.Describe);
        ILogger<AccessControl> logger = broker.Loggers.CreateLogger<AccessControl>();
        var control = new AccessControl(broker.Parts.Authorizer!, () => broker.Parts.Image, createsTopics: false, broker.Clock, logger);
        var all = new OffsetFetchResponse { Groups = [new() { GroupId = "g", Topics = [new() { TopicId = broker.IdOf("hidden") }, new() { TopicId = broker.TopicId }] }] };
        ApiHandler handler = OffsetFetchRequest.UpToV10.Serve((_, _) => new(all));
        await using var server = new TestServer(broker.Clock, null, [new AccessChecks(control, isController: false).Guard(handler)]);
        using TestClient client = await server.ConnectAsync();

        OffsetFetchResponse response = await client.AskAsync<OffsetFetchRequest, OffsetFetchResponse>(new() { Groups = [new() { GroupId = "g", Topics = null }] }, 10);

        Assert.Equal(broker.TopicId, Assert.Single(response.Groups[0].Topics).TopicId);
    }

    [Fact]
    public async Task Each_key_of_FindCoordinator_is_checked_and_a_long_one_is_shortened_in_the_log()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        await AllowAsync(broker, AclResourceType.Group, "g", AclOperation.Describe);
        using TestClient client = await broker.ConnectAsync();
        string denied = new('x', 10_000);

        FindCoordinatorResponse response = await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { CoordinatorKeys = ["g", denied] }, 4);

        Assert.Equal(denied, Assert.Single(response.Coordinators, found => found.ErrorCode == ErrorCode.GroupAuthorizationFailed).Key);
        Assert.Contains(broker.Loggers.Lines, line => line.Text.Contains("x..., which FindCoordinator needs", StringComparison.Ordinal));
    }

    internal static async Task AllowAsync(MemoryBroker broker, AclResourceType type, string name, AclOperation operation)
    {
        CreateAclsRequest.AclCreation rule = new()
        {
            ResourceType = (sbyte)type,
            ResourceName = name,
            ResourcePatternType = 3,
            Principal = "User:ANONYMOUS",
            Host = "*",
            Operation = (sbyte)operation,
            PermissionType = 3,
        };
        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [rule] });
    }

    private sealed class Subscriber()
        : ApiHandler<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(ConsumerGroupDescribeRequest.UpToV1)
    {
        public override ValueTask<ConsumerGroupDescribeResponse?> HandleAsync(ConsumerGroupDescribeRequest request, RequestContext context)
        {
            var response = new ConsumerGroupDescribeResponse();
            response.Groups.Add(new() { GroupId = "g", Members = [new() { SubscribedTopicNames = ["hidden"] }] });
            return new(response);
        }
    }

    private sealed class ShareSubscriber()
        : ApiHandler<ShareGroupDescribeRequest, ShareGroupDescribeResponse>(ShareGroupDescribeRequest.UpToV1)
    {
        public override ValueTask<ShareGroupDescribeResponse?> HandleAsync(ShareGroupDescribeRequest request, RequestContext context)
        {
            var response = new ShareGroupDescribeResponse();
            response.Groups.Add(new() { GroupId = "g", Members = [new() { SubscribedTopicNames = ["hidden"] }] });
            return new(response);
        }
    }

    private sealed class GroupWithTarget() : ApiHandler<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(ConsumerGroupDescribeRequest.UpToV1)
    {
        public override ValueTask<ConsumerGroupDescribeResponse?> HandleAsync(ConsumerGroupDescribeRequest request, RequestContext context) => new(new ConsumerGroupDescribeResponse
        {
            Groups = [new() { GroupId = "g", Members = [new() { TargetAssignment = new() { TopicPartitions = [new() { TopicName = "hidden" }] } }] }],
        });
    }
}
