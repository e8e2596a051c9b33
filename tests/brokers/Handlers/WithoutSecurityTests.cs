using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Handlers;

/// <summary>Requests about SASL, access rules and delegation tokens, answered as by a Kafka broker that has none of them.</summary>
public class WithoutSecurityTests
{
    private const long NoTimestamp = -1;

    [Theory]
    [EveryVersion(ApiKey.SaslHandshake)]
    public async Task A_SASL_handshake_is_out_of_place_and_the_connection_lives_on(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();

        SaslHandshakeResponse response = await client.AskAsync<SaslHandshakeRequest, SaslHandshakeResponse>(new() { Mechanism = "PLAIN" }, version);

        Assert.Equal(ErrorCode.IllegalSaslState, response.ErrorCode);
        Assert.Empty(response.Mechanisms);
        await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);
        Assert.Contains(broker.Loggers.Lines, line => line.Text.Contains("asked for SASL authentication", StringComparison.Ordinal));
    }

    [Theory]
    [EveryVersion(ApiKey.SaslAuthenticate)]
    public async Task A_SASL_message_is_out_of_place_and_the_connection_lives_on(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();

        SaslAuthenticateResponse response = await client.AskAsync<SaslAuthenticateRequest, SaslAuthenticateResponse>(new() { AuthBytes = new byte[] { 0, 97, 0, 98 } }, version);

        Assert.Equal(ErrorCode.IllegalSaslState, response.ErrorCode);
        Assert.NotEmpty(response.ErrorMessage!);
        Assert.Equal((0, 0), (response.AuthBytes.Length, response.SessionLifetimeMs));
        await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);
    }

    [Theory]
    [EveryVersion(ApiKey.DescribeAcls)]
    public async Task Access_rules_cannot_be_listed(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();

        DescribeAclsResponse response = await client.AskAsync<DescribeAclsRequest, DescribeAclsResponse>(
            new() { ResourceTypeFilter = 1, PatternTypeFilter = 3, Operation = 1, PermissionType = 1 }, version);

        Assert.Equal(ErrorCode.SecurityDisabled, response.ErrorCode);
        Assert.StartsWith("No Authorizer is configured", response.ErrorMessage, StringComparison.Ordinal);
        Assert.Contains("no authorizer", response.ErrorMessage, StringComparison.Ordinal);
        Assert.Empty(response.Resources);
    }

    [Theory]
    [EveryVersion(ApiKey.CreateAcls)]
    public async Task No_access_rule_is_created(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        CreateAclsRequest.AclCreation rule = new()
        {
            ResourceType = 2,
            ResourceName = "orders",
            ResourcePatternType = 3,
            Principal = "User:alice",
            Host = "*",
            Operation = 3,
            PermissionType = 3,
        };

        CreateAclsResponse response = await client.AskAsync<CreateAclsRequest, CreateAclsResponse>(new() { Creations = [rule, rule] }, version);

        Assert.Equal([ErrorCode.SecurityDisabled, ErrorCode.SecurityDisabled], response.Results.Select(result => result.ErrorCode));
        Assert.All(response.Results, result => Assert.NotEmpty(result.ErrorMessage!));
    }

    [Theory]
    [EveryVersion(ApiKey.DeleteAcls)]
    public async Task No_access_rule_is_deleted(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        DeleteAclsRequest.DeleteAclsFilter filter = new() { ResourceTypeFilter = 1, PatternTypeFilter = 3, Operation = 1, PermissionType = 1 };

        DeleteAclsResponse response = await client.AskAsync<DeleteAclsRequest, DeleteAclsResponse>(new() { Filters = [filter] }, version);

        DeleteAclsResponse.DeleteAclsFilterResult result = Assert.Single(response.FilterResults);
        Assert.Equal(ErrorCode.SecurityDisabled, result.ErrorCode);
        Assert.Empty(result.MatchingAcls);
    }

    [Theory]
    [EveryVersion(ApiKey.CreateDelegationToken)]
    public async Task An_anonymous_client_gets_no_delegation_token(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();

        CreateDelegationTokenResponse response = await client.AskAsync<CreateDelegationTokenRequest, CreateDelegationTokenResponse>(
            new() { OwnerPrincipalType = version >= 3 ? "User" : "", OwnerPrincipalName = version >= 3 ? "bob" : "", MaxLifetimeMs = -1 }, version);

        Assert.Equal((ErrorCode.DelegationTokenRequestNotAllowed, "User"), (response.ErrorCode, response.PrincipalType));
        Assert.Equal(
            version >= 3 ? ("bob", "User", "ANONYMOUS") : ("ANONYMOUS", "", ""),
            (response.PrincipalName, response.TokenRequesterPrincipalType, response.TokenRequesterPrincipalName));
        Assert.Equal((NoTimestamp, NoTimestamp, NoTimestamp), (response.IssueTimestampMs, response.ExpiryTimestampMs, response.MaxTimestampMs));
        Assert.Equal(("", 0), (response.TokenId, response.Hmac.Length));
    }

    [Theory]
    [EveryVersion(ApiKey.RenewDelegationToken)]
    public async Task An_anonymous_client_renews_no_delegation_token(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        RenewDelegationTokenResponse response = await client.AskAsync<RenewDelegationTokenRequest, RenewDelegationTokenResponse>(new() { Hmac = new byte[] { 1 } }, version);
        Assert.Equal((ErrorCode.DelegationTokenRequestNotAllowed, NoTimestamp), (response.ErrorCode, response.ExpiryTimestampMs));
    }

    [Theory]
    [EveryVersion(ApiKey.ExpireDelegationToken)]
    public async Task An_anonymous_client_ends_no_delegation_token(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        ExpireDelegationTokenResponse response = await client.AskAsync<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>(new() { Hmac = new byte[] { 1 } }, version);
        Assert.Equal((ErrorCode.DelegationTokenRequestNotAllowed, NoTimestamp), (response.ErrorCode, response.ExpiryTimestampMs));
    }

    [Theory]
    [EveryVersion(ApiKey.DescribeDelegationToken)]
    public async Task An_anonymous_client_sees_no_delegation_tokens(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        DescribeDelegationTokenResponse response = await client.AskAsync<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse>(new() { Owners = null }, version);
        Assert.Equal(ErrorCode.DelegationTokenRequestNotAllowed, response.ErrorCode);
        Assert.Empty(response.Tokens);
    }
}
