using Compat.Brokers.Access;
using Compat.Brokers.Configuration;
using Compat.Brokers.Security;
using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Tests.Access;

/// <summary>
/// A topic that is there when a request is carried out, and was not when its rights were checked. Replicas know a new topic before the metadata is shown to
/// anybody, and another broker may have told its id.
/// </summary>
public class LateTopicTests
{
    private const string Late = "late";

    [Fact]
    public async Task Produce_is_refused_for_a_topic_created_after_the_ACL_check()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await using TestServer server = await StartAsync(broker, ApiKey.Produce);
        using TestClient client = await server.ConnectAsync();
        ProduceRequest request = new() { Acks = 1, TimeoutMs = 5000, TopicData = [new() { TopicId = broker.IdOf(Late), PartitionData = [new() { Records = DataFixture.BatchAt(1, "a") }] }] };

        ProduceResponse response = await client.AskAsync<ProduceRequest, ProduceResponse>(request, 13);

        Assert.Equal(ErrorCode.UnknownTopicId, response.Responses[0].PartitionResponses[0].ErrorCode);
        request.Acks = 0;
        await client.SendAsync(request, 13);
        await client.AssertClosedAsync();
        Assert.Contains("not known", server.Log.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fetch_is_refused_for_a_topic_created_after_the_ACL_check()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await using TestServer server = await StartAsync(broker, ApiKey.Fetch);
        using TestClient client = await server.ConnectAsync();

        FetchResponse response = await client.AskAsync<FetchRequest, FetchResponse>(
            new() { MaxBytes = 1000, Topics = [new() { TopicId = broker.IdOf(Late), Partitions = [new() { PartitionMaxBytes = 1000 }] }] }, 17);

        Assert.Equal((0, ErrorCode.UnknownTopicId), (response.SessionId, response.Responses[0].Partitions[0].ErrorCode));
    }

    [Fact]
    public async Task ShareFetch_is_refused_for_a_topic_created_after_the_ACL_check()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await using TestServer server = await StartAsync(broker, ApiKey.ShareFetch);
        using TestClient client = await server.ConnectAsync();

        for (int epoch = 0; epoch < 3; epoch++)
        {
            ShareFetchResponse response = await client.AskAsync<ShareFetchRequest, ShareFetchResponse>(
                new()
                {
                    GroupId = "g",
                    MemberId = "m",
                    ShareSessionEpoch = epoch,
                    MaxBytes = 1000,
                    MaxRecords = 1,
                    Topics = epoch > 0 ? [] : [new() { TopicId = broker.IdOf(Late), Partitions = [new()] }],
                },
                1);

            // The session keeps the topic, and is refused it each time, as by Kafka.
            Assert.Equal(ErrorCode.TopicAuthorizationFailed, Assert.Single(response.Responses).Partitions[0].ErrorCode);
        }
    }

    [Fact]
    public async Task Its_offsets_are_neither_committed_nor_told()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await using TestServer server = await StartAsync(broker, ApiKey.OffsetCommit, ApiKey.OffsetFetch, ApiKey.TxnOffsetCommit);
        using TestClient client = await server.ConnectAsync();
        Uuid late = broker.IdOf(Late);

        OffsetCommitResponse committed = await client.AskAsync<OffsetCommitRequest, OffsetCommitResponse>(
            new() { GroupId = "g", Topics = [new() { TopicId = late, Partitions = [new() { CommittedOffset = 1 }] }] }, 10);
        OffsetFetchResponse fetched = await client.AskAsync<OffsetFetchRequest, OffsetFetchResponse>(
            new() { Groups = [new() { GroupId = "g", Topics = [new() { TopicId = late, PartitionIndexes = [0] }] }] }, 10);
        TxnOffsetCommitResponse inTransaction = await client.AskAsync<TxnOffsetCommitRequest, TxnOffsetCommitResponse>(
            new() { GroupId = "g", TransactionalId = "t", Topics = [new() { TopicId = late, Partitions = [new() { CommittedOffset = 1 }] }] }, 6);

        Assert.Equal(ErrorCode.UnknownTopicId, committed.Topics[0].Partitions[0].ErrorCode);
        Assert.Equal(ErrorCode.UnknownTopicId, fetched.Groups[0].Topics[0].Partitions[0].ErrorCode);
        Assert.Equal(ErrorCode.UnknownTopicId, inTransaction.Topics[0].Partitions[0].ErrorCode);
    }

    /// <summary>The broker's handlers behind checks that do not know the topic yet, for clients that have all rights but those to it.</summary>
    private static async Task<TestServer> StartAsync(MemoryBroker broker, params ApiKey[] apis)
    {
        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [Allow(AclResourceType.Group), Allow(AclResourceType.TransactionalId)] });
        MetadataImage shown = broker.Parts.Image;
        await broker.CreateTopicAsync(Late, 1);
        var config = new AuthorizerConfig { SuperUsers = new HashSet<string>(), AllowsWithoutAcl = false };
        var control = new AccessControl(new Authorizer(() => shown, config), () => shown, createsTopics: false, broker.Clock, broker.Loggers.CreateLogger<AccessControl>());
        var checks = new AccessChecks(control, isController: false);
        return new TestServer(broker.Clock, null, [.. apis.Select(api => checks.Guard(broker.Handlers.Find((short)api)!))]);

        static CreateAclsRequest.AclCreation Allow(AclResourceType type) => new()
        {
            ResourceType = (sbyte)type,
            ResourceName = "*",
            ResourcePatternType = 3,
            Principal = "User:ANONYMOUS",
            Host = "*",
            Operation = 2,
            PermissionType = 3,
        };
    }
}
