using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Security;

/// <summary>Logins that end (connections.max.reauth.ms, KIP-368).</summary>
public class ReauthenticationTests
{
    [Fact]
    public async Task A_client_may_prove_itself_again_on_the_same_connection()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync("connections.max.reauth.ms=60000");
        using SocketClient client = await broker.LogInAsync();
        Assert.Equal(ErrorCode.None, (await client.ChooseAsync()).ErrorCode);
        SaslAuthenticateResponse again = await client.AuthenticateAsync("\0alice\0alice-pw");
        Assert.Equal((ErrorCode.None, 60000), (again.ErrorCode, again.SessionLifetimeMs));
        Assert.Single((await client.AskAsync<MetadataRequest, MetadataResponse>(new(), 12)).Brokers);
    }

    [Theory]
    [InlineData("\0admin\0admin-pw", "Cannot change principals during re-authentication from User.alice: User.admin")]
    [InlineData("\0alice\0wrong", "Authentication failed: Invalid username or password")]
    public async Task But_neither_as_another_user_nor_with_a_wrong_password(string message, string expected)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync("connections.max.reauth.ms=60000");
        using SocketClient client = await broker.LogInAsync();
        await client.ChooseAsync();
        SaslAuthenticateResponse again = await client.AuthenticateAsync(message);
        Assert.Equal((ErrorCode.SaslAuthenticationFailed, expected), (again.ErrorCode, again.ErrorMessage));
        Assert.Null(await client.ReadFrameAsync());
    }

    [Fact]
    public async Task Nothing_comes_between()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync("connections.max.reauth.ms=60000");
        using SocketClient client = await broker.LogInAsync();
        await client.ChooseAsync();
        await client.SendAsync(TestClient.Encode(ApiKey.Metadata, 12, 9, body => body.Write(new MetadataRequest(), 12)));
        Assert.Null(await client.ReadFrameAsync());
    }

    [Fact]
    public async Task A_login_that_is_over_ends_the_connection_with_the_next_request()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync("connections.max.reauth.ms=1");
        using SocketClient client = await broker.LogInAsync();
        byte[] request = TestClient.Encode(ApiKey.ApiVersions, 0, 9, body => body.Write(new ApiVersionsRequest(), 0));
        await Eventually.True(async () =>
        {
            await client.SendAsync(request);
            return await client.ReadFrameAsync() is null;
        });
    }
}
