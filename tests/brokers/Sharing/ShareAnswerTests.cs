using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Log.Tests.Faults;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using PartitionData = Compat.Wire.Messages.ShareFetchResponse.PartitionData;

namespace Compat.Brokers.Tests.Sharing;

/// <summary>What answers to share groups contain besides records.</summary>
public class ShareAnswerTests
{
    private const sbyte Accept = 1;
    private const sbyte Deny = 2;

    private static readonly string[] Authorizer = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true"];

    [Fact]
    public async Task A_session_survives_a_rule_for_another_topic()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        using TestClient client = await broker.ConnectAsync();
        ShareMember member = await AcquireAsync(broker, client);
        await DenyAsync(broker, "elsewhere");

        ShareFetchResponse response = await member.FetchAsync(2, acknowledgements: Accepted(0));
        Assert.Equal((ErrorCode.None, ErrorCode.None), (response.ErrorCode, Only(response).AcknowledgeErrorCode));
        Assert.Equal(0, (await member.DescribeOffsetsAsync(1)).Topics[0].Partitions[0].Lag);
    }

    [Fact]
    public async Task A_rule_for_its_topic_applies_to_an_open_session()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Authorizer);
        using TestClient client = await broker.ConnectAsync();
        ShareMember member = await AcquireAsync(broker, client);
        await ShareGroupTests.ProduceAsync(client, "secret");
        await DenyAsync(broker, MemoryBroker.Topic);

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Only(await member.FetchAsync(2)).ErrorCode);
        PartitionData refused = Only(await member.FetchAsync(2, acknowledgements: Accepted(0)));
        Assert.Equal((ErrorCode.TopicAuthorizationFailed, 0, -1), (refused.AcknowledgeErrorCode, refused.Records.Size, (int)refused.CurrentLeader.LeaderId));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, await member.AcknowledgeAsync(2, 0, 0, Accept));
    }

    [Fact]
    public async Task A_failed_read_does_not_fail_the_acknowledgement_in_the_same_request()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        ShareMember member = await AcquireAsync(broker, client);
        await ShareGroupTests.ProduceAsync(client, "b");
        broker.Faults.Fault = (operation, path) =>
            operation == StorageOperation.Read && path.Contains($"{MemoryBroker.Topic}-0", StringComparison.Ordinal) ? new IOException("unreadable") : null;

        ShareFetchResponse response = await member.FetchAsync(2, acknowledgements: Accepted(0));
        Assert.Equal((ErrorCode.None, ErrorCode.KafkaStorageError, ErrorCode.None), (response.ErrorCode, Only(response).ErrorCode, Only(response).AcknowledgeErrorCode));
    }

    [Fact]
    public async Task A_refused_acknowledgement_names_no_leader()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await AcquireAsync(broker, client);
        var other = new ShareMember(broker, client, "other");
        await other.ReadAsync();

        PartitionData fetched = Only(await other.FetchAsync(2, acknowledgements: Accepted(0)));
        ShareAcknowledgeResponse response = await client.AskAsync<ShareAcknowledgeRequest, ShareAcknowledgeResponse>(
            new()
            {
                GroupId = "g",
                MemberId = other.MemberId,
                ShareSessionEpoch = 2,
                Topics = [new() { TopicId = broker.TopicId, Partitions = [new() { AcknowledgementBatches = [new() { AcknowledgeTypes = [Accept] }] }] }],
            },
            2);
        ShareAcknowledgeResponse.PartitionData acknowledged = response.Responses[0].Partitions[0];
        Assert.Equal((ErrorCode.InvalidRecordState, -1), (fetched.AcknowledgeErrorCode, (int)fetched.CurrentLeader.LeaderId));
        Assert.Equal((ErrorCode.InvalidRecordState, -1), (acknowledged.ErrorCode, (int)acknowledged.CurrentLeader.LeaderId));
    }

    [Fact]
    public async Task The_first_answer_names_all_partitions_and_has_the_records_of_one()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
        using var builder = new RecordBatchBuilder();
        builder.Append(0, null, [1]);
        byte[] batch = builder.Build();
        await client.AskAsync<ProduceRequest, ProduceResponse>(
            new() { Acks = -1, TimeoutMs = 1_000, TopicData = [new() { Name = MemoryBroker.Topic, PartitionData = [new() { Index = 0, Records = batch }, new() { Index = 1, Records = batch }] }] }, 9);
        await member.JoinAsync();

        List<PartitionData> first = await FetchAsync(0);
        Assert.Equal([0, 1], first.Select(partition => (int)partition.PartitionIndex).Order());
        Assert.Single(first, partition => partition.AcquiredRecords.Count > 0);
        Assert.NotEmpty(Assert.Single(await FetchAsync(1)).AcquiredRecords);

        async Task<List<PartitionData>> FetchAsync(int epoch) => Assert.Single((await client.AskAsync<ShareFetchRequest, ShareFetchResponse>(
            new()
            {
                GroupId = "g",
                MemberId = "m",
                ShareSessionEpoch = epoch,
                MaxWaitMs = 1_000,
                MaxRecords = 500,
                Topics = epoch > 0 ? [] : [new() { TopicId = broker.TopicId, Partitions = [new() { PartitionIndex = 0 }, new() { PartitionIndex = 1 }] }],
            },
            2)).Responses).Partitions;
    }

    [Fact]
    public async Task OffsetFetch_finds_no_offsets_of_a_share_group()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await AcquireAsync(broker, client);
        OffsetFetchResponse response = await client.AskAsync<OffsetFetchRequest, OffsetFetchResponse>(new() { Groups = [new() { GroupId = "g", Topics = null }] }, 8);
        Assert.Equal((ErrorCode.None, 0), (response.Groups[0].ErrorCode, response.Groups[0].Topics.Count));
    }

    [Fact]
    public async Task Administration_is_unsupported_while_share_groups_are_off()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await client.AskAsync<UpdateFeaturesRequest, UpdateFeaturesResponse>(
            new() { TimeoutMs = 10_000, FeatureUpdates = [new() { Feature = FeatureCatalog.ShareVersion, MaxVersionLevel = 0, UpgradeType = 2 }] }, 1);
        await Eventually.True(() => broker.Parts.Image.Features.LevelOf(FeatureCatalog.ShareVersion) == 0);

        ErrorCode[] errors =
        [
            (await client.AskAsync<ShareGroupDescribeRequest, ShareGroupDescribeResponse>(new() { GroupIds = ["g"] }, 1)).Groups[0].ErrorCode,
            (await new ShareMember(broker, client, "m").DescribeOffsetsAsync(1)).ErrorCode,
            (await client.AskAsync<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(new() { GroupId = "g" }, 0)).ErrorCode,
            (await client.AskAsync<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(new() { GroupId = "g" }, 0)).ErrorCode,
        ];
        Assert.All(errors, error => Assert.Equal(ErrorCode.UnsupportedVersion, error));
    }

    /// <summary>A member that holds the record at offset 0.</summary>
    private static async Task<ShareMember> AcquireAsync(MemoryBroker broker, TestClient client)
    {
        var member = new ShareMember(broker, client, "m");
        await member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
        await ShareGroupTests.ProduceAsync(client, "a");
        await member.JoinAsync();
        await member.ReadSomeAsync();
        return member;
    }

    private static async Task DenyAsync(MemoryBroker broker, string topic)
    {
        await broker.Parts.Controller.HandleAsync(new CreateAclsRequest
        {
            Creations = [new() { ResourceType = 2, ResourceName = topic, ResourcePatternType = 3, Principal = "User:*", Host = "*", Operation = 3, PermissionType = Deny }],
        });
        await Eventually.True(() => broker.Parts.Image.AccessRules.ById.Count == 1);
    }

    private static ShareFetchRequest.AcknowledgementBatch Accepted(long offset) => new() { FirstOffset = offset, LastOffset = offset, AcknowledgeTypes = [Accept] };

    private static PartitionData Only(ShareFetchResponse response) => Assert.Single(Assert.Single(response.Responses).Partitions);
}
