using System.Text.Json;
using System.Text.Json.Nodes;
using Compat.Brokers.Clients;
using Compat.Web.Console.Clients;

namespace Compat.Web.Tests.Console.Clients;

/// <summary>Brokers of different releases exchange this JSON.</summary>
public sealed class ClientJsonTests
{
    private const string AllMembers = """
        {"connections":[{IDENTITY,"port":5,"broker":2,"listener":"L","openedAt":1,"closedAt":2,"lastRequestAt":3,"lastFetchAt":4,
          "lastHeartbeatAt":5,"requestCount":6,"failures":7,"group":"g","memberId":"m","transactionalId":"x","readsCommitted":true,
          "progress":3,"advertised":"a:1","topics":[{"name":"t","written":1,"read":2,"lastWriteAt":3,"lastReadAt":4,"lastFetchAt":5,
          "positions":[{"partition":1,"offset":9007199254740993,"fetchedAt":3,"firstOffset":4}]}],"wait":{"reason":"fault",
          "message":"m","setting":"s","api":"Fetch","topic":"t","group":"g","waitedMs":1,"leftMs":0,"fault":2,"routine":false}}],
         "requests":[{IDENTITY,"broker":2,"api":"Fetch","version":4,"topic":"t","partitions":[1],"group":"g","count":2,"firstAt":3,
          "lastAt":4,"durationMs":1.5,"failed":true,"error":"E","reason":"fault","message":"m","setting":"s","fault":2}]}
        """;

    private const string FewestMembers = """
        {"connections":[{IDENTITY,"port":0,"broker":0,"listener":"L","openedAt":0,"requestCount":0,"failures":0,"readsCommitted":false,
          "progress":0,"topics":[{"name":"t","written":0,"read":0,"positions":[]}],
          "wait":{"reason":"records","message":"m","waitedMs":0,"routine":true}}],
         "requests":[{IDENTITY,"broker":0,"api":"Fetch","version":0,"partitions":[],"count":1,"firstAt":0,"lastAt":0,"durationMs":0,
          "failed":false}]}
        """;

    private static readonly ClientIdentity Client = new("c", "s", "h", "u");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reports_in_the_released_JSON_are_read_and_written_unchanged(bool hasOptionalMembers)
    {
        string identity = $""" "client":"{Client.Id}","clientId":"c","software":"s","host":"h","user":"u" """;
        string released = (hasOptionalMembers ? AllMembers : FewestMembers).Replace("IDENTITY", identity, StringComparison.Ordinal);

        ClientsPart part = JsonSerializer.Deserialize(released, ClientJson.Default.ClientsPart)!;
        string written = JsonSerializer.Serialize(part, ClientJson.Default.ClientsPart);

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(released), JsonNode.Parse(written)), written);
    }

    [Fact]
    public void RequestReport_omits_the_detail_that_may_quote_the_request()
    {
        var report = new RequestReport(Client) { Api = "AlterConfigs", Detail = "secret" };

        Assert.DoesNotContain("secret", JsonSerializer.Serialize(report, ClientJson.Default.RequestReport), StringComparison.Ordinal);
    }
}
