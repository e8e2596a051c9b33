using Compat.Brokers.Handlers;
using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Handlers;

/// <summary>Quotas and SCRAM credentials as they are shown.</summary>
public sealed class QuotaAndCredentialTests : IAsyncDisposable
{
    private const string Rate = "producer_byte_rate";
    private const sbyte Exact = 0;
    private const sbyte Default = 1;
    private const sbyte Any = 2;
    private const sbyte Sha256 = 1;

    private readonly TestServer _server;
    private MetadataImage _image = MetadataImage.Empty;

    public QuotaAndCredentialTests() => _server = new TestServer(
        new DescribeClientQuotasHandler(() => _image),
        new DescribeUserScramCredentialsHandler(() => _image));

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [EveryVersion(ApiKey.DescribeClientQuotas)]
    public async Task Quotas_are_those_that_Kafka_has_stored(short version)
    {
        using TestClient client = await _server.ConnectAsync();
        DescribeClientQuotasResponse none = await client.AskAsync<DescribeClientQuotasRequest, DescribeClientQuotasResponse>(new(), version);
        Assert.Equal((ErrorCode.None, 0), (none.ErrorCode, none.Entries!.Count));

        Store(Quota(5, ("user", "alice")), Quota(6, ("user", null)), Quota(7, ("user", "alice"), ("client-id", "app")));
        Assert.Equal([5, 6, 7], await FindAsync(client, version, strict: false));
        Assert.Equal([5, 7], await FindAsync(client, version, strict: false, Part("user", Exact, "alice")));
        Assert.Equal([5], await FindAsync(client, version, strict: true, Part("user", Exact, "alice")));
        Assert.Equal([6], await FindAsync(client, version, strict: false, Part("user", Default, null)));
        Assert.Equal([7], await FindAsync(client, version, strict: false, Part("client-id", Any, null)));
        Assert.Empty(await FindAsync(client, version, strict: false, Part("ip", Any, null)));
    }

    [Theory]
    [InlineData("host", Exact, "x", ErrorCode.UnsupportedVersion)]
    [InlineData("user", 9, null, ErrorCode.InvalidRequest)]
    [InlineData("user", Exact, null, ErrorCode.InvalidRequest)]
    [InlineData("user", Any, "x", ErrorCode.InvalidRequest)]
    public async Task A_filter_that_makes_no_sense_is_refused(string type, sbyte match, string? name, ErrorCode expected)
    {
        using TestClient client = await _server.ConnectAsync();
        DescribeClientQuotasRequest request = new() { Components = [Part(type, match, name)] };
        DescribeClientQuotasResponse response = await client.AskAsync<DescribeClientQuotasRequest, DescribeClientQuotasResponse>(request, 1);
        Assert.Equal(expected, response.ErrorCode);
        Assert.Null(response.Entries);
    }

    [Theory]
    [EveryVersion(ApiKey.DescribeUserScramCredentials)]
    public async Task Users_are_those_that_Kafka_has_stored(short version)
    {
        using TestClient client = await _server.ConnectAsync();
        Assert.Empty((await DescribeAsync(client, version)).Results);

        Store(new UserScramCredentialRecord { Name = "alice", Mechanism = Sha256, Iterations = 4096 });
        DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult alice = Assert.Single((await DescribeAsync(client, version)).Results);
        Assert.Equal(("alice", Sha256, 4096), (alice.User, alice.CredentialInfos[0].Mechanism, alice.CredentialInfos[0].Iterations));
        Assert.Equal(
            [("alice", ErrorCode.None), ("bob", ErrorCode.ResourceNotFound), ("carol", ErrorCode.DuplicateResource)],
            (await DescribeAsync(client, version, "alice", "bob", "carol", "carol")).Results.Select(result => (result.User, result.ErrorCode)));
    }

    private void Store(params IMetadataRecord[] records) => _image = _image with
    {
        Retained = records.Aggregate(RetainedRecordsImage.Empty, (retained, record) => retained.Apply(new MetadataRecord(record, 0))),
    };

    private static ClientQuotaRecord Quota(double value, params (string Type, string? Name)[] entity) => new()
    {
        Entity = [.. entity.Select(part => new ClientQuotaRecord.EntityData { EntityType = part.Type, EntityName = part.Name })],
        Key = Rate,
        Value = value,
    };

    private static DescribeClientQuotasRequest.ComponentData Part(string type, sbyte match, string? name) => new() { EntityType = type, MatchType = match, Match = name };

    private static async Task<IEnumerable<double>> FindAsync(TestClient client, short version, bool strict, params DescribeClientQuotasRequest.ComponentData[] filter)
    {
        DescribeClientQuotasRequest request = new() { Components = [.. filter], Strict = strict };
        DescribeClientQuotasResponse response = await client.AskAsync<DescribeClientQuotasRequest, DescribeClientQuotasResponse>(request, version);
        return response.Entries!.Select(entry => Assert.Single(entry.Values).Value).Order();
    }

    private static Task<DescribeUserScramCredentialsResponse> DescribeAsync(TestClient client, short version, params string[] users) =>
        client.AskAsync<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse>(
            new() { Users = users.Length == 0 ? null : [.. users.Select(user => new DescribeUserScramCredentialsRequest.UserName { Name = user })] }, version);
}
