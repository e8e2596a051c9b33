using System.Buffers.Binary;
using System.Text;
using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Brokers.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Security;

/// <summary>What clients of a SASL listener are told before and after they have logged in, as Apache Kafka 4.4 answers it.</summary>
public class SaslLoginTests
{
    [Theory]
    [EveryVersion(ApiKey.SaslAuthenticate)]
    public async Task The_right_password_lets_a_client_in(short version)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync();
        using SocketClient client = await broker.ConnectClientAsync();
        await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new() { ClientSoftwareName = "x", ClientSoftwareVersion = "1" }, 4);

        SaslHandshakeResponse offered = await client.ChooseAsync();
        Assert.Equal((ErrorCode.None, "PLAIN,SCRAM-SHA-256"), (offered.ErrorCode, string.Join(',', offered.Mechanisms)));
        SaslAuthenticateResponse answer = await client.AuthenticateAsync("\0alice\0alice-pw", version);

        Assert.Equal((ErrorCode.None, "", 0, 0), (answer.ErrorCode, answer.ErrorMessage, answer.AuthBytes.Length, answer.SessionLifetimeMs));
        Assert.Single((await client.AskAsync<MetadataRequest, MetadataResponse>(new(), 12)).Brokers);
        Connection connection = Assert.Single(broker.Broker.Server.Connections.Connections);
        Assert.Equal("User:alice", connection.Info.Principal.ToString());
    }

    [Theory]
    [InlineData("\0alice\0wrong", "Authentication failed: Invalid username or password")]
    [InlineData("\0nobody\0alice-pw", "Authentication failed: Invalid username or password")]
    [InlineData("\0\0alice-pw", "Authentication failed: username not specified")]
    [InlineData("\0alice\0", "Authentication failed: password not specified")]
    [InlineData("bob\0alice\0alice-pw", "Authentication failed: Client requested an authorization id that is different from username")]
    [InlineData("alice", "Invalid SASL/PLAIN response: expected 3 tokens, got 1")]
    [InlineData("\0alice\0alice-pw\0more", "Invalid SASL/PLAIN response: expected 3 tokens, got 4")]
    public async Task A_refusal_says_why_and_ends_the_connection(string message, string expected)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync();
        using SocketClient client = await broker.ConnectClientAsync();
        await client.ChooseAsync();

        SaslAuthenticateResponse answer = await client.AuthenticateAsync(message);

        Assert.Equal((ErrorCode.SaslAuthenticationFailed, expected), (answer.ErrorCode, answer.ErrorMessage));
        Assert.Null(await client.ReadFrameAsync());
        string line = Assert.Single(broker.Loggers.Lines, line => line.Text.Contains("its login failed", StringComparison.Ordinal)).Text;
        Assert.Contains("127.0.0.1", line, StringComparison.Ordinal);
        Assert.DoesNotContain("-pw", string.Concat(broker.Loggers.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mechanism_that_is_not_offered_is_answered_with_those_that_are()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync();
        using SocketClient client = await broker.ConnectClientAsync();

        SaslHandshakeResponse answer = await client.ChooseAsync("GSSAPI");

        Assert.Equal((ErrorCode.UnsupportedSaslMechanism, 2), (answer.ErrorCode, answer.Mechanisms.Count));
        Assert.Null(await client.ReadFrameAsync());
    }

    [Theory]
    [InlineData("\0alice\0alice-pw", true)]
    [InlineData("\0alice\0wrong", false)]
    public async Task After_the_first_version_of_the_handshake_tokens_have_no_header(string token, bool isRight)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync();
        using SocketClient client = await broker.ConnectClientAsync();
        await client.ChooseAsync(version: 0);

        await client.SendAsync(Framed(Encoding.UTF8.GetBytes(token)));

        byte[]? answer = await client.ReadFrameAsync();
        Assert.Equal(isRight ? [] : null, answer);
        if (isRight)
        {
            Assert.Single((await client.AskAsync<MetadataRequest, MetadataResponse>(new(), 12)).Brokers);
        }
    }

    [Fact]
    public async Task Nothing_else_is_answered_before_the_login()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync();
        async Task AssertClosedAsync(Func<SocketClient, Task> talk, byte[] last)
        {
            using SocketClient client = await broker.ConnectClientAsync();
            await talk(client);
            await client.SendAsync(last);
            Assert.Null(await client.ReadFrameAsync());
        }

        byte[] metadata = TestClient.Encode(ApiKey.Metadata, 12, 9, body => body.Write(new MetadataRequest(), 12));
        byte[] versions = TestClient.Encode(ApiKey.ApiVersions, 0, 9, body => body.Write(new ApiVersionsRequest(), 0));
        byte[] token = TestClient.Encode(ApiKey.SaslAuthenticate, 2, 9, body => body.Write(new SaslAuthenticateRequest { AuthBytes = "\0alice\0alice-pw"u8.ToArray() }, 2));
        await AssertClosedAsync(_ => Task.CompletedTask, metadata);
        await AssertClosedAsync(_ => Task.CompletedTask, token);
        await AssertClosedAsync(client => client.ChooseAsync(), metadata);
        await AssertClosedAsync(client => client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0), versions);
        await AssertClosedAsync(_ => Task.CompletedTask, "GET / HTTP/1.1\r\n\r\n"u8.ToArray());
        await AssertClosedAsync(_ => Task.CompletedTask, Framed([1, 2, 3]));
    }

    [Fact]
    public async Task A_request_about_the_login_is_told_that_it_is_out_of_place()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync();
        using (SocketClient twice = await broker.ConnectClientAsync())
        {
            await twice.ChooseAsync();
            Assert.Equal(ErrorCode.IllegalSaslState, (await twice.ChooseAsync()).ErrorCode);
            Assert.Null(await twice.ReadFrameAsync());
        }

        using SocketClient late = await broker.ConnectClientAsync();
        await late.ChooseAsync();
        Assert.Equal(ErrorCode.IllegalSaslState, (await late.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0)).ErrorCode);
        Assert.Null(await late.ReadFrameAsync());
    }

    [Fact]
    public async Task A_version_of_ApiVersions_that_is_not_known_says_only_which_are()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync();
        using SocketClient client = await broker.ConnectClientAsync();
        await client.SendAsync(TestClient.Encode(ApiKey.ApiVersions, 99, 1, body => body.Write(2, 0x78, 2, 0x31, 0)));

        var reader = new WireReader((await client.ReadFrameAsync())!);
        ResponseHeader.Read(ref reader, ApiKey.ApiVersions, 0);
        ApiVersionsResponse answer = ApiVersionsResponse.Read(ref reader, 0);

        Assert.Equal((ErrorCode.UnsupportedVersion, (short)ApiKey.ApiVersions), (answer.ErrorCode, Assert.Single(answer.ApiKeys).ApiKey));
        Assert.NotEmpty((await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new() { ClientSoftwareName = "x", ClientSoftwareVersion = "1" }, 4)).ApiKeys);
    }

    [Fact]
    public async Task A_message_that_is_too_large_is_not_even_received()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync("sasl.server.max.receive.size=1000");
        using SocketClient client = await broker.ConnectClientAsync();
        await client.SendAsync([0, 0, 3, 233]);
        Assert.Null(await client.ReadFrameAsync());
        Assert.Contains(broker.Loggers.Lines, line => line.Text.Contains("1 to 1000 are allowed by sasl.server.max.receive.size", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_client_that_is_in_is_out_of_place_with_another_login()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync();
        using SocketClient client = await broker.LogInAsync();
        Assert.Equal(ErrorCode.IllegalSaslState, (await client.ChooseAsync()).ErrorCode);
        Assert.Equal(ErrorCode.IllegalSaslState, (await client.AuthenticateAsync("\0alice\0alice-pw")).ErrorCode);
        Assert.Single((await client.AskAsync<MetadataRequest, MetadataResponse>(new(), 12)).Brokers);
    }

    private static byte[] Framed(byte[] bytes)
    {
        byte[] frame = [0, 0, 0, 0, .. bytes];
        BinaryPrimitives.WriteInt32BigEndian(frame, bytes.Length);
        return frame;
    }
}
