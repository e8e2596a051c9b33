using System.Text.Json;
using Compat.Brokers.Peers;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Web.Tests.Console;
using Compat.Web.Tests.Console.Groups;
using Compat.Web.Tests.Console.Records;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Web.Tests.Peers;

public sealed class PrivateApiTests
{
    private const ErrorCode Denied = ErrorCode.ClusterAuthorizationFailed;

    private static readonly Destination First = new Destination.Broker(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task ApiVersions_shows_a_client_no_private_API()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync();
        var request = new ApiVersionsRequest { ClientSoftwareName = "client", ClientSoftwareVersion = "1" };

        ApiVersionsResponse response = await cluster.Client.SendAsync(First, request);

        Assert.InRange(response.ApiKeys.Max(api => api.ApiKey), 1, 1000);
        Assert.Empty(response.PrivateApis);
    }

    [Fact]
    public async Task Private_APIs_refuse_a_super_user_without_the_token_of_the_sender_for_this_receiver()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(3, ConsoleFixture.Secure);
        PeerDirectory second = cluster.Brokers[1].Parts.Peers;
        await using BrokerChannels channels = second.OpenChannels();
        var forFirst = new DescribeClientsRequest();
        var forThird = new DescribeClientsRequest();
        second.Sign(forFirst, 1);
        second.Sign(forThird, 3);

        Assert.NotEmpty((await SendAsync(channels, forFirst)).Clients);
        (int, Uuid)[] claims = [(2, Uuid.Zero), (2, forThird.Token), (3, forFirst.Token), (1, Uuid.Zero), (9, Uuid.Zero)];
        foreach ((int id, Uuid token) in claims)
        {
            Assert.Equal(Denied, (await SendAsync(channels, new ForwardHttpRequest { SenderId = id, Token = token })).ErrorCode);
            Assert.Equal(Denied, (await SendAsync(channels, new ForwardKafkaRequest { SenderId = id, Token = token })).ErrorCode);
            Assert.Equal(Denied, (await SendAsync(channels, new DescribeClientsRequest { SenderId = id, Token = token })).ErrorCode);
            Assert.Equal(Denied, (await SendAsync(channels, new ReportGroupsRequest { SenderId = id, Token = token })).ErrorCode);
            Assert.Equal(Denied, (await SendAsync(channels, new CountBacklogsRequest { SenderId = id, Token = token })).ErrorCode);
            Assert.Equal(Denied, (await SendAsync(channels, new ConfirmShareStateRequest { SenderId = id, Token = token })).ErrorCode);
            Assert.Equal(Denied, (await SendAsync(channels, new ReportCompactionRequest { SenderId = id, Token = token })).ErrorCode);
        }
    }

    [Fact]
    public async Task ForwardKafka_takes_one_request_of_a_console_API_for_one_user()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(2);
        await using var peers = new PeerClient(cluster.Brokers[1].Parts.Peers);
        byte[] listing = RequestFrame.Encode(new RequestHeader(ApiKey.ListTransactions, 0, 1, "c"), new ListTransactionsRequest());
        byte[] granting = RequestFrame.Encode(new RequestHeader(ApiKey.CreateAcls, 1, 1, "c"), new CreateAclsRequest());

        Assert.Equal(ErrorCode.None, await ForwardAsync("alice", listing));
        Assert.Equal(ErrorCode.InvalidRequest, await ForwardAsync("bob", listing));
        Assert.Equal(ErrorCode.InvalidRequest, await ForwardAsync("alice", granting));
        Assert.Equal(ErrorCode.InvalidRequest, await ForwardAsync("alice", [.. listing, .. granting]));
        Assert.Equal(ErrorCode.InvalidRequest, await ForwardAsync("alice", listing[..^1]));

        async Task<ErrorCode> ForwardAsync(string user, byte[] frame)
        {
            var request = new ForwardKafkaRequest { User = user, ClientAddress = new byte[4], Frame = frame };
            return (await peers.ForwardAsync(1, request, Timeout, default)).Response.ErrorCode;
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Former_tags_are_refused_without_a_broker_of_the_former_release(int brokers)
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(
            brokers,
            [.. ConsoleFixture.Secure, "allow.everyone.if.no.acl.found=true"],
            options => options.Config.Node.NodeId == 3 ? new OtherSoftware(PeerKind.Foreign).ApplyTo(options) : options);

        foreach (string clientId in (string[])["1", "2", "3", "other"])
        {
            await AssertTagsRefusedAsync(cluster.ClientOf("bob", clientId));
        }
    }

    [Fact]
    public async Task Former_tags_carry_console_and_registry_until_the_former_broker_stops()
    {
        var former = new OtherSoftware(PeerKind.Former);
        await using ConsoleFixture cluster =
            await ConsoleFixture.StartAsync(2, [.. ConsoleFixture.Secure, GroupAnswers.NoDelay], former.ApplyTo);
        await cluster.PlaceAsync("t", [2]);
        await cluster.PlaceAsync("_schemas", [2]);
        string group = await cluster.CreateGroupAsync(coordinator: 1);
        KafkaClient second = cluster.ClientOf("admin", clientId: "2");

        await cluster.Http.JsonAsync("POST", "topics/t/records", new { value = "a" });
        Assert.Equal(["a"], (await cluster.Http.PageAsync()).Values());
        Assert.Equal(1, await cluster.RegisterAsync(1, "A"));
        ListGroupsResponse listed = await second.SendAsync(First, new ListGroupsRequest { WantsReports = true, ReportIds = [group] });
        Assert.Equal("t", listed.Reports.Single().Members.Single().Holds.Single().Topic);
        Assert.False(former.HasGotPrivateApi);
        await AssertTagsRefusedAsync(cluster.ClientOf("bob", clientId: "2"));

        await cluster.Brokers[1].DisposeAsync();
        await Eventually.True(() => cluster.Brokers[0].Parts.Image.Cluster.Brokers[2].Fenced);
        await AssertTagsRefusedAsync(second);
    }

    [Fact]
    public async Task Console_shows_a_group_of_a_former_coordinator_that_denies_DescribeGroups()
    {
        var former = new OtherSoftware(PeerKind.Former);
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(2, [GroupAnswers.NoDelay], former.ApplyTo);
        await cluster.PlaceAsync("t", [2]);
        string group = await cluster.CreateGroupAsync(coordinator: 2);
        former.Denied = ApiKey.DescribeGroups;

        // The status is 503 if the first probe and the report together take more than 2 s.
        JsonElement shown = await cluster.Http.UntilAsync($"groups/{group}", _ => true);

        JsonElement member = Assert.Single(shown.GetProperty("members").EnumerateArray());
        Assert.Equal(1, member.GetProperty("partitions").GetInt32());
        Assert.Equal(JsonValueKind.Number, member.GetProperty("sessionEnds").ValueKind);
        Assert.False(former.HasGotPrivateApi);
    }

    private static async Task AssertTagsRefusedAsync(KafkaClient client)
    {
        var forwarding = new DescribeClusterRequest
        {
            RegistryRequests = [new() { Method = "console GET", Target = "/api/v1/topics", User = "admin", ClientAddress = new byte[4] }],
        };
        Assert.Equal(Denied, (await client.SendAsync(First, forwarding)).ErrorCode);
        Assert.Equal(Denied, (await client.SendAsync(First, new DescribeClusterRequest { IncludeClients = true })).ErrorCode);
        Assert.Equal(Denied, (await client.SendAsync(First, new ListGroupsRequest { WantsReports = true })).ErrorCode);
    }

    private static async Task<T> SendAsync<T>(BrokerChannels channels, IRequest<T> request)
        where T : class, IWireMessage<T> => (await channels.SendAsync(1, PeerRequest.Of(request, Timeout))).Response;
}
