using System.Net;
using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Groups;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using Filter = Compat.Wire.Messages.DescribeAclsRequest;
using Rule = Compat.Wire.Messages.CreateAclsRequest.AclCreation;

namespace Compat.Brokers.Tests.Access;

/// <summary>Access rules, as administrators make, list and remove them, and what clients then may.</summary>
public class AccessRuleTests
{
    private const string Authorizer = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private const string Super = "super.users=User:ANONYMOUS";
    private const sbyte Any = 1;
    private const sbyte Match = 2;
    private const sbyte Topic = 2;
    private const sbyte Group = 3;
    private const sbyte Literal = 3;
    private const sbyte Prefixed = 4;
    private const sbyte Deny = 2;
    private const sbyte Allow = 3;

    [Theory]
    [EveryVersion(ApiKey.CreateAcls)]
    public async Task Rules_are_created_once_and_wrong_ones_refused(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer, Super);
        using TestClient client = await broker.ConnectAsync();
        Rule rule = Of("orders");
        Rule nameless = Of("");
        Rule withoutType = Of("orders", principal: "alice");
        Rule elsewhere = new() { ResourceType = 4, ResourceName = "other", ResourcePatternType = Literal, Principal = "User:a", Host = "*", Operation = 3, PermissionType = Allow };

        CreateAclsResponse response = await client.AskAsync<CreateAclsRequest, CreateAclsResponse>(new() { Creations = [rule, rule, nameless, withoutType, elsewhere] }, version);
        await client.AskAsync<CreateAclsRequest, CreateAclsResponse>(new() { Creations = [rule] }, version);

        Assert.Equal(
            [ErrorCode.None, ErrorCode.None, ErrorCode.InvalidRequest, ErrorCode.InvalidRequest, ErrorCode.InvalidRequest], response.Results.Select(result => result.ErrorCode));
        Assert.Contains("kafka-cluster", response.Results[4].ErrorMessage, StringComparison.Ordinal);
        Assert.Single(broker.Parts.Image.AccessRules.ById);
    }

    [Theory]
    [EveryVersion(ApiKey.DescribeAcls, From = 1)]
    public async Task Rules_are_found_by_what_they_say_and_by_what_they_match(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer, Super);
        using TestClient client = await broker.ConnectAsync();
        await CreateAsync(client, Of("orders"), Of("orders", principal: "User:bob", permission: Deny), Of("ord", Prefixed), Of("*"), Of("other"));

        DescribeAclsResponse all = await DescribeAsync(new() { PatternTypeFilter = Any, ResourceNameFilter = null });
        DescribeAclsResponse named = await DescribeAsync(new() { PatternTypeFilter = Literal, ResourceNameFilter = "orders" });
        DescribeAclsResponse ofBob = await DescribeAsync(new() { PatternTypeFilter = Any, ResourceNameFilter = null, PrincipalFilter = "User:bob" });

        Assert.Equal((4, 5), (all.Resources.Count, all.Resources.Sum(resource => resource.Acls.Count)));
        Assert.Equal(2, Assert.Single(named.Resources).Acls.Count);
        DescribeAclsResponse.AclDescription found = Assert.Single(Assert.Single(ofBob.Resources).Acls);
        Assert.Equal(("User:bob", "*", (sbyte)3, Deny), (found.Principal, found.Host, found.Operation, found.PermissionType));
        Assert.Equal(3, (await DescribeAsync(new() { PatternTypeFilter = Match, ResourceNameFilter = "orders" })).Resources.Count);

        Task<DescribeAclsResponse> DescribeAsync(Filter filter)
        {
            (filter.ResourceTypeFilter, filter.Operation, filter.PermissionType, filter.HostFilter) = (Any, Any, Any, null);
            filter.PrincipalFilter = filter.PrincipalFilter is "" ? null : filter.PrincipalFilter;
            return client.AskAsync<DescribeAclsRequest, DescribeAclsResponse>(filter, version);
        }
    }

    [Theory]
    [EveryVersion(ApiKey.DeleteAcls, From = 1)]
    public async Task Rules_are_removed_by_filters_that_are_answered_each(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer, Super);
        using TestClient client = await broker.ConnectAsync();
        await CreateAsync(client, Of("orders"), Of("ord", Prefixed), Of("other"));
        DeleteAclsRequest.DeleteAclsFilter matching = new() { ResourceTypeFilter = Topic, ResourceNameFilter = "orders", PatternTypeFilter = Match, PrincipalFilter = null, HostFilter = null, Operation = Any, PermissionType = Any };
        DeleteAclsRequest.DeleteAclsFilter unknown = new() { ResourceTypeFilter = 77, PatternTypeFilter = Any, Operation = Any, PermissionType = Any };

        DeleteAclsResponse response = await client.AskAsync<DeleteAclsRequest, DeleteAclsResponse>(new() { Filters = [matching, matching, unknown] }, version);

        Assert.Equal([2, 2, 0], response.FilterResults.Select(result => result.MatchingAcls.Count));
        Assert.Equal([ErrorCode.None, ErrorCode.None, ErrorCode.InvalidRequest], response.FilterResults.Select(result => result.ErrorCode));
        Assert.Equal("other", Assert.Single(broker.Parts.Image.AccessRules.ById.Values).ResourceName);
    }

    [Theory]
    [EveryVersion(ApiKey.DescribeAcls, To = 0)]
    [EveryVersion(ApiKey.DeleteAcls, To = 0)]
    public async Task Version_0_neither_shows_nor_deletes_prefixed_rules(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer, Super);
        using TestClient client = await broker.ConnectAsync();
        await CreateAsync(client, Of("orders"), Of("ord", Prefixed));

        DescribeAclsResponse described = await client.AskAsync<DescribeAclsRequest, DescribeAclsResponse>(
            new() { ResourceTypeFilter = Any, ResourceNameFilter = null, PrincipalFilter = null, HostFilter = null, Operation = Any, PermissionType = Any }, version);
        DeleteAclsResponse deleted = await client.AskAsync<DeleteAclsRequest, DeleteAclsResponse>(
            new() { Filters = [new() { ResourceTypeFilter = Any, ResourceNameFilter = null, PrincipalFilter = null, HostFilter = null, Operation = Any, PermissionType = Any }] },
            version);

        Assert.Equal("orders", Assert.Single(described.Resources).ResourceName);
        Assert.Equal("orders", Assert.Single(deleted.FilterResults[0].MatchingAcls).ResourceName);
        Assert.Equal("ord", Assert.Single(broker.Parts.Image.AccessRules.ById.Values).ResourceName);
    }

    [Fact]
    public async Task Rules_survive_a_restart_and_hold_for_clients()
    {
        MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer, Super);
        using (TestClient client = await broker.ConnectAsync())
        {
            await CreateAsync(client, Of(MemoryBroker.Topic, principal: "User:ANONYMOUS"));
        }

        await broker.DisposeAsync();
        await using MemoryBroker again = await broker.RestartAsync(Authorizer);
        using TestClient reader = await again.ConnectAsync();

        Assert.Equal(ErrorCode.None, await FetchAsync(reader, again));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, (await reader.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = [new() { Name = "other" }] }, 12)).Topics[0].ErrorCode);
        CreateAclsResponse refused = await reader.AskAsync<CreateAclsRequest, CreateAclsResponse>(new() { Creations = [Of("other")] }, 3);
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, refused.Results[0].ErrorCode);
    }

    [Fact]
    public async Task A_right_that_is_taken_away_ends_a_session_of_fetches_at_once()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer, "allow.everyone.if.no.acl.found=true");
        using TestClient client = await broker.ConnectAsync();
        FetchResponse first = await SessionAsync(0, 0);
        Assert.Equal(ErrorCode.None, (await SessionAsync(first.SessionId, 1)).ErrorCode);

        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [Of(MemoryBroker.Topic, principal: "User:ANONYMOUS", permission: Deny)] });

        Assert.Equal(ErrorCode.FetchSessionIdNotFound, (await SessionAsync(first.SessionId, 2)).ErrorCode);
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, (await SessionAsync(0, 0)).Responses[0].Partitions[0].ErrorCode);
        Assert.Contains(broker.Loggers.Lines, line => line.Text.Contains("User:ANONYMOUS", StringComparison.Ordinal) && line.Text.Contains("lacks the right Read on Topic orders", StringComparison.Ordinal));

        Task<FetchResponse> SessionAsync(int id, int epoch) => client.AskAsync<FetchRequest, FetchResponse>(
            new() { SessionId = id, SessionEpoch = epoch, MaxBytes = 1000, Topics = epoch > 0 ? [] : [new() { TopicId = broker.TopicId, Partitions = [new() { PartitionMaxBytes = 1000 }] }] }, 17);
    }

    [Fact]
    public async Task A_session_of_fetches_is_of_no_use_to_others()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        await broker.CreateTopicAsync("public", 1);
        Rule secret = Of(MemoryBroker.Topic, principal: "User:ANONYMOUS");
        secret.Host = "10.0.0.1";
        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [secret, Of("public", principal: "User:ANONYMOUS")] });
        using TestClient reader = await broker.ConnectAsync(IPAddress.Parse("10.0.0.1")), other = await broker.ConnectAsync(IPAddress.Parse("10.0.0.2"));
        int session = (await FetchAsync(reader, 0, 0, broker.TopicId)).SessionId;

        Assert.Equal(ErrorCode.None, (await FetchAsync(other, 0, 0, broker.IdOf("public"))).ErrorCode);
        Assert.Equal(ErrorCode.FetchSessionIdNotFound, (await FetchAsync(other, session, 1)).ErrorCode);
        Assert.Equal(ErrorCode.None, (await FetchAsync(reader, session, 1)).ErrorCode);
    }

    [Fact]
    public async Task A_session_that_is_older_than_a_rule_is_of_no_use_on_another_connection_either()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer, "allow.everyone.if.no.acl.found=true");
        await broker.CreateTopicAsync("public", 1);
        using TestClient first = await broker.ConnectAsync(), second = await broker.ConnectAsync();
        int session = (await FetchAsync(first, 0, 0, broker.TopicId)).SessionId;
        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [Of(MemoryBroker.Topic, principal: "User:ANONYMOUS", permission: Deny)] });

        Assert.Equal(ErrorCode.None, (await FetchAsync(second, 0, 0, broker.IdOf("public"))).ErrorCode);
        Assert.Equal(ErrorCode.FetchSessionIdNotFound, (await FetchAsync(second, session, 1)).ErrorCode);
    }

    [Fact]
    public async Task A_topic_that_is_not_known_yet_is_in_no_session()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer, "allow.everyone.if.no.acl.found=true");
        using TestClient client = await broker.ConnectAsync();

        FetchResponse full = await FetchAsync(client, 0, 0, broker.TopicId, new Uuid(1, 2));
        int session = (await FetchAsync(client, 0, 0, broker.TopicId)).SessionId;

        Assert.Equal((0, ErrorCode.UnknownTopicId), (full.SessionId, full.Responses.Single(topic => topic.TopicId != broker.TopicId).Partitions[0].ErrorCode));
        Assert.Equal(ErrorCode.FetchSessionIdNotFound, (await FetchAsync(client, session, 1, new Uuid(1, 2))).ErrorCode);
    }

    [Fact]
    public async Task A_session_of_a_share_group_is_of_no_use_to_others()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        Rule secret = Of(MemoryBroker.Topic, principal: "User:ANONYMOUS");
        secret.Host = "10.0.0.1";
        Rule group = Of("g", principal: "User:ANONYMOUS");
        group.ResourceType = Group;
        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [secret, group] });
        using TestClient reader = await broker.ConnectAsync(IPAddress.Parse("10.0.0.1")), other = await broker.ConnectAsync(IPAddress.Parse("10.0.0.2"));
        Assert.Equal(ErrorCode.None, await ShareAsync(reader, "m", 0, broker.TopicId));

        Assert.Equal(ErrorCode.None, await ShareAsync(other, "n", 0));
        Assert.Equal(ErrorCode.ShareSessionNotFound, await ShareAsync(other, "m", 1));
        Assert.Equal(ErrorCode.None, await ShareAsync(reader, "m", 1));

        static async Task<ErrorCode> ShareAsync(TestClient client, string member, int epoch, params Uuid[] topics) => (await client.AskAsync<ShareFetchRequest, ShareFetchResponse>(
            new() { GroupId = "g", MemberId = member, ShareSessionEpoch = epoch, MaxBytes = 1000, MaxRecords = 1, Topics = [.. topics.Select(id => new ShareFetchRequest.FetchTopic { TopicId = id, Partitions = [new()] })] }, 1)).ErrorCode;
    }

    [Fact]
    public async Task A_group_finds_the_topics_of_a_regular_expression_that_its_member_may_see()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        await broker.CreateTopicAsync("orders-secret", 1);
        Rule group = Of("g", principal: "User:ANONYMOUS");
        group.ResourceType = Group;
        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [group, Of(MemoryBroker.Topic, principal: "User:ANONYMOUS")] });
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync("g");
        ConsumerGroupHeartbeatResponse joined = await BeatAsync(0);
        Assert.Equal([broker.TopicId], joined.Assignment!.TopicPartitions.Select(topic => topic.TopicId));

        // A change of the rules holds with the next heartbeat.
        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [Of("orders-", Prefixed, "User:ANONYMOUS")] });
        ConsumerGroupHeartbeatResponse more = await BeatAsync(joined.MemberEpoch, joined);
        Assert.Equal(2, more.Assignment!.TopicPartitions.Count);
        Rule hides = Of(MemoryBroker.Topic, principal: "User:ANONYMOUS", permission: Deny);
        hides.Operation = (sbyte)AclOperation.Describe;
        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [hides] });
        Assert.Equal([broker.IdOf("orders-secret")], (await BeatAsync(more.MemberEpoch, more)).Assignment!.TopicPartitions.Select(topic => topic.TopicId));

        Task<ConsumerGroupHeartbeatResponse> BeatAsync(int epoch, ConsumerGroupHeartbeatResponse? told = null)
        {
            // Long enough after the last assignment for another one.
            broker.Time.Advance(TimeSpan.FromSeconds(2));
            return client.AskAsync<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
                told?.Assignment is { } has
                    ? new()
                    {
                        GroupId = "g",
                        MemberId = "m",
                        MemberEpoch = epoch,
                        RebalanceTimeoutMs = -1,
                        TopicPartitions = [.. has.TopicPartitions.Select(topic => new ConsumerGroupHeartbeatRequest.TopicPartitionsData { TopicId = topic.TopicId, Partitions = topic.Partitions })],
                    }
                    : new() { GroupId = "g", MemberId = "m", RebalanceTimeoutMs = 10_000, SubscribedTopicRegex = "orders.*", TopicPartitions = [] },
                1);
        }
    }

    [Fact]
    public async Task Pages_of_topics_tell_of_none_that_the_client_may_not_see()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        await broker.CreateTopicAsync("hidden", 1);
        await broker.CreateTopicAsync("secret", 1);
        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [Of(MemoryBroker.Topic, principal: "User:ANONYMOUS")] });
        using TestClient client = await broker.ConnectAsync();

        DescribeTopicPartitionsResponse first = await PageAsync(null);
        DescribeTopicPartitionsResponse last = await PageAsync(new() { TopicName = first.NextCursor!.TopicName, PartitionIndex = first.NextCursor.PartitionIndex });

        Assert.Equal((MemoryBroker.Topic, MemoryBroker.Topic, 1), (Assert.Single(first.Topics).Name, first.NextCursor.TopicName, first.NextCursor.PartitionIndex));
        Assert.Equal((MemoryBroker.Topic, null), (Assert.Single(last.Topics).Name, last.NextCursor));

        Task<DescribeTopicPartitionsResponse> PageAsync(DescribeTopicPartitionsRequest.CursorData? cursor) =>
            client.AskAsync<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>(new() { ResponsePartitionLimit = 1, Cursor = cursor }, 0);
    }

    [Fact]
    public async Task Each_refusal_is_a_line_an_hour_and_one_request_makes_few()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        using TestClient client = await broker.ConnectAsync();
        for (int i = 0; i < 3; i++)
        {
            await FetchAsync(client, broker);
        }

        Assert.Equal(["User:ANONYMOUS at 127.0.0.1 lacks the right Read on Topic orders, which Fetch needs "], Refusals());
        await client.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = [.. Enumerable.Range(0, 500).Select(i => new MetadataRequest.MetadataRequestTopic { Name = $"t{i}" })] }, 12);
        Assert.Equal(6, Refusals().Length);
        await client.AskAsync<HeartbeatRequest, HeartbeatResponse>(new() { GroupId = "g" }, 4);
        Assert.Equal(7, Refusals().Length);
        broker.Time.Advance(TimeSpan.FromHours(1));
        using TestClient later = await broker.ConnectAsync();
        await FetchAsync(later, broker);
        Assert.Equal(8, Refusals().Length);

        string[] Refusals() => [.. broker.Loggers.Lines.Where(line => line.Level == LogLevel.Warning && line.Text.Contains("lacks the right", StringComparison.Ordinal)).Select(line => line.Text)];
    }

    [Fact]
    public async Task Operations_that_are_asked_for_are_those_that_are_allowed()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        using TestClient client = await broker.ConnectAsync();
        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [Of(MemoryBroker.Topic, principal: "User:ANONYMOUS")] });

        MetadataResponse asked = await client.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = null, IncludeTopicAuthorizedOperations = true }, 12);
        MetadataResponse notAsked = await client.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = null }, 12);

        Assert.Equal((1 << (int)AclOperation.Read) | (1 << (int)AclOperation.Describe), Assert.Single(asked.Topics).TopicAuthorizedOperations);
        Assert.Equal(int.MinValue, Assert.Single(notAsked.Topics).TopicAuthorizedOperations);
    }

    private static Task<FetchResponse> FetchAsync(TestClient client, int session, int epoch, params Uuid[] topics) => client.AskAsync<FetchRequest, FetchResponse>(
        new()
        {
            SessionId = session,
            SessionEpoch = epoch,
            MaxBytes = 1000,
            Topics = [.. topics.Select(id => new FetchRequest.FetchTopic { TopicId = id, Partitions = [new() { PartitionMaxBytes = 1000 }] })],
        },
        17);

    private static async Task<ErrorCode> FetchAsync(TestClient client, MemoryBroker broker)
    {
        FetchResponse response = await client.AskAsync<FetchRequest, FetchResponse>(
            new() { SessionEpoch = -1, MaxBytes = 1000, Topics = [new() { TopicId = broker.TopicId, Partitions = [new() { PartitionMaxBytes = 1000 }] }] }, 17);
        return response.Responses[0].Partitions[0].ErrorCode;
    }

    private static async Task CreateAsync(TestClient client, params Rule[] rules)
    {
        CreateAclsResponse response = await client.AskAsync<CreateAclsRequest, CreateAclsResponse>(new() { Creations = [.. rules] }, 3);
        Assert.All(response.Results, result => Assert.Equal(ErrorCode.None, result.ErrorCode));
    }

    /// <summary>A rule about reading topics.</summary>
    private static Rule Of(string topic, sbyte pattern = Literal, string principal = "User:alice", sbyte permission = Allow) =>
        new() { ResourceType = Topic, ResourceName = topic, ResourcePatternType = pattern, Principal = principal, Host = "*", Operation = 3, PermissionType = permission };
}
