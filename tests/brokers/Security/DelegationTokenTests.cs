using System.Text;
using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;
using Create = Compat.Wire.Messages.CreateDelegationTokenRequest;
using Created = Compat.Wire.Messages.CreateDelegationTokenResponse;
using Described = Compat.Wire.Messages.DescribeDelegationTokenResponse.DescribedDelegationToken;

namespace Compat.Brokers.Tests.Security;

/// <summary>Delegation tokens (KIP-48): made by users who are logged in, and logged in with by others in their place.</summary>
public class DelegationTokenTests
{
    private const long Day = 86_400_000;
    private const string Secret = "delegation.token.secret.key=the-secret";

    [Theory]
    [EveryVersion(ApiKey.CreateDelegationToken)]
    public async Task A_user_gets_a_token_that_lives_as_the_settings_say(short version)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync(Secret);
        using SocketClient alice = await LogInAsync(broker, "alice");
        Created token = await CreateAsync(alice, version, "bob");

        Assert.Equal((ErrorCode.None, "User", "alice", version >= 3 ? "alice" : ""), (token.ErrorCode, token.PrincipalType, token.PrincipalName, token.TokenRequesterPrincipalName));
        Assert.Equal((Day, 7 * Day, 64), (token.ExpiryTimestampMs - token.IssueTimestampMs, token.MaxTimestampMs - token.IssueTimestampMs, token.Hmac.Length));
        Created brief = await CreateAsync(alice, version, lifeMs: 1000);
        Assert.Equal((1000, 1000), (brief.ExpiryTimestampMs - brief.IssueTimestampMs, brief.MaxTimestampMs - brief.IssueTimestampMs));
        Assert.Equal(ErrorCode.InvalidPrincipalType, (await alice.AskAsync<Create, Created>(
            new() { Renewers = [new() { PrincipalType = "Group", PrincipalName = "x" }], OwnerPrincipalType = "", OwnerPrincipalName = "" }, version)).ErrorCode);
    }

    [Theory]
    [InlineData("SCRAM-SHA-256")]
    [InlineData("SCRAM-SHA-512")]
    public async Task A_token_login_acts_as_the_owner_but_cannot_create_tokens(string mechanism)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync(Secret, "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        using SocketClient alice = await LogInAsync(broker, "alice");
        Created token = await CreateAsync(alice);
        using SocketClient client = await broker.ConnectClientAsync();

        SaslAuthenticateResponse answer = await LogInByTokenAsync(client, mechanism, token.TokenId, token.Hmac);

        Assert.Equal(ErrorCode.None, answer.ErrorCode);
        Assert.InRange(answer.SessionLifetimeMs, Day - 60_000, Day);
        Created refused = await CreateAsync(client);
        Assert.Equal((ErrorCode.DelegationTokenRequestNotAllowed, "alice", -1), (refused.ErrorCode, refused.PrincipalName, refused.IssueTimestampMs));
        Assert.Equal(2, broker.Broker.Server.Connections.Connections.Count(connection => connection.Info.Principal.ToString() == "User:alice"));
        Assert.Equal(
            ErrorCode.DelegationTokenRequestNotAllowed,
            (await client.AskAsync<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>(new() { Hmac = token.Hmac }, 2)).ErrorCode);

        // Its signature, and that of a token that does not exist, are no password for anything else.
        foreach ((string id, ReadOnlyMemory<byte> hmac) in new[] { (token.TokenId, new byte[64]), ("AAAAAAAAAAAAAAAAAAAAAA", token.Hmac), ("alice", Encoding.UTF8.GetBytes("alice-pw")) })
        {
            using SocketClient stranger = await broker.ConnectClientAsync();
            Assert.Equal(ErrorCode.SaslAuthenticationFailed, (await LogInByTokenAsync(stranger, mechanism, id, hmac)).ErrorCode);
        }

        string log = string.Concat(broker.Loggers.Lines);
        Assert.DoesNotContain("the-secret", log, StringComparison.Ordinal);
        Assert.DoesNotContain(Convert.ToBase64String(token.Hmac.Span), log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nor_does_who_logs_in_again_by_the_token()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync(Secret, "connections.max.reauth.ms=60000");
        using SocketClient alice = await LogInAsync(broker, "alice");
        Created token = await CreateAsync(alice);
        Assert.Equal(ErrorCode.None, (await LogInByTokenAsync(alice, "SCRAM-SHA-256", token.TokenId, token.Hmac)).ErrorCode);
        Assert.Equal(ErrorCode.DelegationTokenRequestNotAllowed, (await CreateAsync(alice)).ErrorCode);
    }

    [Theory]
    [EveryVersion(ApiKey.RenewDelegationToken)]
    public async Task Its_owner_and_renewers_give_it_more_time(short version)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync(Secret);
        using SocketClient alice = await LogInAsync(broker, "alice");
        using SocketClient admin = await LogInAsync(broker, "admin");
        Created token = await CreateAsync(alice, 3, "admin", lifeMs: 2 * Day);
        Created own = await CreateAsync(alice);
        async Task<(ErrorCode Error, long Ms)> RenewAsync(SocketClient client, ReadOnlyMemory<byte> hmac, long ms)
        {
            RenewDelegationTokenResponse answer = await client.AskAsync<RenewDelegationTokenRequest, RenewDelegationTokenResponse>(new() { Hmac = hmac, RenewPeriodMs = ms }, version);
            return (answer.ErrorCode, answer.ExpiryTimestampMs == 0 ? 0 : answer.ExpiryTimestampMs - token.IssueTimestampMs);
        }

        Assert.InRange((await RenewAsync(admin, token.Hmac, 60_000)).Ms, 60_000, 120_000);
        Assert.InRange((await RenewAsync(alice, token.Hmac, 9 * Day)).Ms, Day, Day + 60_000);
        Assert.Equal((ErrorCode.DelegationTokenOwnerMismatch, 0), await RenewAsync(admin, own.Hmac, -1));
        Assert.Equal((ErrorCode.DelegationTokenNotFound, 0), await RenewAsync(alice, new byte[64], -1));
    }

    [Theory]
    [EveryVersion(ApiKey.ExpireDelegationToken)]
    public async Task And_end_it(short version)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync(Secret, "delegation.token.expiry.check.interval.ms=50");
        using SocketClient alice = await LogInAsync(broker, "alice");
        using SocketClient admin = await LogInAsync(broker, "admin");
        Created token = await CreateAsync(alice);
        Task<ExpireDelegationTokenResponse> ExpireAsync(SocketClient client, long ms) =>
            client.AskAsync<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>(new() { Hmac = token.Hmac, ExpiryTimePeriodMs = ms }, version);

        Assert.Equal(ErrorCode.DelegationTokenOwnerMismatch, (await ExpireAsync(admin, -1)).ErrorCode);
        Assert.InRange((await ExpireAsync(alice, 60_000)).ExpiryTimestampMs - token.IssueTimestampMs, 60_000, 120_000);
        Assert.Equal(ErrorCode.None, (await ExpireAsync(alice, -1)).ErrorCode);
        Assert.Equal(ErrorCode.DelegationTokenNotFound, (await ExpireAsync(alice, -1)).ErrorCode);

        // One that ends by itself is of no use any more and removed.
        Created brief = await CreateAsync(alice, lifeMs: 1);
        await Eventually.True(async () => (await DescribeAsync(alice, null)).Count == 0);
        using SocketClient late = await broker.ConnectClientAsync();
        Assert.Equal(ErrorCode.SaslAuthenticationFailed, (await LogInByTokenAsync(late, "SCRAM-SHA-256", brief.TokenId, brief.Hmac)).ErrorCode);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    public async Task Its_end_is_that_of_the_connections_it_has_opened(long periodMs)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync(Secret);
        using SocketClient alice = await LogInAsync(broker, "alice");
        Created token = await CreateAsync(alice);
        using SocketClient client = await broker.ConnectClientAsync();
        using SocketClient renewed = await broker.ConnectClientAsync();
        await LogInByTokenAsync(client, "SCRAM-SHA-256", token.TokenId, token.Hmac);
        await LogInByTokenAsync(renewed, "SCRAM-SHA-256", token.TokenId, token.Hmac);
        Assert.Single((await client.AskAsync<MetadataRequest, MetadataResponse>(new(), 12)).Brokers);
        await renewed.ChooseAsync();
        await renewed.AuthenticateAsync("\0alice\0alice-pw");

        await alice.AskAsync<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>(new() { Hmac = token.Hmac, ExpiryTimePeriodMs = periodMs }, 2);

        byte[] request = TestClient.Encode(ApiKey.ApiVersions, 0, 9, body => body.Write(new ApiVersionsRequest(), 0));
        await Eventually.True(async () =>
        {
            await client.SendAsync(request);
            return await client.ReadFrameAsync() is null;
        });

        // One that has proved itself by a password since then stays.
        Assert.Single((await renewed.AskAsync<MetadataRequest, MetadataResponse>(new(), 12)).Brokers);
    }

    [Theory]
    [EveryVersion(ApiKey.DescribeDelegationToken)]
    public async Task Users_see_their_own_and_with_a_right_those_of_others(short version)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync(
            Secret, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:admin;User:ANONYMOUS");
        using SocketClient alice = await LogInAsync(broker, "alice");
        using SocketClient admin = await LogInAsync(broker, "admin");
        Created own = await CreateAsync(alice);
        Created ofAdmin = await CreateAsync(admin, 3, "alice");
        await CreateAsync(admin);

        // The administrator makes one for alice; she may not make one for another.
        Created given = await admin.AskAsync<Create, Created>(new() { OwnerPrincipalType = "User", OwnerPrincipalName = "alice" }, 3);
        Assert.Equal(("alice", "admin"), (given.PrincipalName, given.TokenRequesterPrincipalName));
        Assert.Equal(ErrorCode.DelegationTokenAuthorizationFailed, (await alice.AskAsync<Create, Created>(new() { OwnerPrincipalType = "User", OwnerPrincipalName = "admin" }, 3)).ErrorCode);

        List<Described> seen = await DescribeAsync(alice, null, version);
        Assert.Equal(new[] { own.TokenId, ofAdmin.TokenId, given.TokenId }.Order(StringComparer.Ordinal), seen.Select(token => token.TokenId).Order(StringComparer.Ordinal));
        Described byAdmin = Assert.Single(seen, token => token.TokenId == given.TokenId);
        Assert.Equal((version >= 3 ? "admin" : "", true), (byAdmin.TokenRequesterPrincipalName, byAdmin.Hmac.Span.SequenceEqual(given.Hmac.Span)));
        Assert.Equal("alice", Assert.Single(Assert.Single(seen, token => token.TokenId == ofAdmin.TokenId).Renewers).PrincipalName);
        Assert.Empty(await DescribeAsync(alice, [], version));
        Assert.Equal(3, (await DescribeAsync(admin, ["admin"], version)).Count);
        Assert.Equal(4, (await DescribeAsync(admin, null, version)).Count);

        // Whoever asked for another's token may see it.
        CreateAclsRequest.AclCreation mayAskForBob = new()
        {
            ResourceType = (sbyte)AclResourceType.User,
            ResourceName = "User:bob",
            ResourcePatternType = (sbyte)AclPatternType.Literal,
            Principal = "User:alice",
            Host = "*",
            Operation = (sbyte)AclOperation.CreateTokens,
            PermissionType = 3,
        };
        await admin.AskAsync<CreateAclsRequest, CreateAclsResponse>(new() { Creations = [mayAskForBob] }, 3);
        Created ofBob = await alice.AskAsync<Create, Created>(new() { OwnerPrincipalType = "User", OwnerPrincipalName = "bob" }, 3);
        Assert.Equal(ErrorCode.None, ofBob.ErrorCode);
        Assert.Contains(await DescribeAsync(alice, null, version), token => token.TokenId == ofBob.TokenId);
    }

    [Fact]
    public async Task Without_a_key_there_are_none()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync();
        using SocketClient alice = await LogInAsync(broker, "alice");
        Assert.Equal(ErrorCode.DelegationTokenAuthDisabled, (await CreateAsync(alice)).ErrorCode);
        Assert.Equal(
            ErrorCode.DelegationTokenAuthDisabled, (await alice.AskAsync<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse>(new() { Owners = null }, 3)).ErrorCode);
    }

    private static async Task<SocketClient> LogInAsync(BrokerFixture broker, string user)
    {
        SocketClient client = await broker.ConnectClientAsync();
        await client.ChooseAsync();
        Assert.Equal(ErrorCode.None, (await client.AuthenticateAsync($"\0{user}\0{user}-pw")).ErrorCode);
        return client;
    }

    private static Task<Created> CreateAsync(SocketClient client, short version = 3, string? renewer = null, long lifeMs = -1) => client.AskAsync<Create, Created>(
        new()
        {
            OwnerPrincipalType = "",
            OwnerPrincipalName = "",
            Renewers = renewer is null ? [] : [new() { PrincipalType = "User", PrincipalName = renewer }],
            MaxLifetimeMs = lifeMs,
        },
        version);

    private static async Task<List<Described>> DescribeAsync(SocketClient client, string[]? owners, short version = 3) =>
        (await client.AskAsync<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse>(
            new() { Owners = owners?.Select(owner => new DescribeDelegationTokenRequest.DescribeDelegationTokenOwner { PrincipalType = "User", PrincipalName = owner }).ToList() }, version)).Tokens;

    private static async Task<SaslAuthenticateResponse> LogInByTokenAsync(SocketClient client, string mechanism, string id, ReadOnlyMemory<byte> hmac)
    {
        await client.ChooseAsync(mechanism);
        string first = $"n={id},r=mine,tokenauth=true";
        SaslAuthenticateResponse challenge = await client.AuthenticateAsync($"n,,{first}");
        return await client.AuthenticateAsync(
            ScramTests.Proof(ScramHash.Of(mechanism), Convert.ToBase64String(hmac.Span), first, Encoding.UTF8.GetString(challenge.AuthBytes.Span), ""));
    }
}
