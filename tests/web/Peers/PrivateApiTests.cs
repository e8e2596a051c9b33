using Compat.Brokers.Peers;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Web.Tests.Console;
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

    private static async Task<T> SendAsync<T>(BrokerChannels channels, IRequest<T> request)
        where T : class, IWireMessage<T> => (await channels.SendAsync(1, PeerRequest.Of(request, Timeout))).Response;
}
