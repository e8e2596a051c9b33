using System.Net;
using System.Text.Json;
using Compat.Brokers.Faults;
using Compat.Web.Tests.Console.Clients;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Web.Tests.Console.Faults;

/// <summary>Faults are listed, added and ended from any broker, and their victims are named.</summary>
public class FaultRouteTests
{
    private const string Enabled = "faults.enable=true";

    [Fact]
    public async Task Without_the_setting_every_route_is_refused()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync();
        foreach ((string method, string path) in new[] { ("GET", "faults"), ("POST", "faults"), ("DELETE", "faults"), ("DELETE", "faults/1") })
        {
            (HttpStatusCode status, JsonElement json) = await cluster.Http.AskAsync(method, path);
            Assert.Equal((HttpStatusCode.Forbidden, "faults.enable"), (status, json.At("setting")));
        }
    }

    [Fact]
    public async Task The_console_and_the_metrics_port_have_one_list_and_a_dry_run_changes_nothing()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(Enabled, "metrics.port=0", "metrics.host=127.0.0.1");
        using var port = new ConsoleHttp($"http://127.0.0.1:{cluster.Brokers[0].MetricsPort}");
        const string fault = """{"api":"Produce","topic":"orders","answer":"NOT_LEADER_OR_FOLLOWER","times":2}""";
        Assert.Equal(
            "The fault answers 2 Produce requests for orders with NOT_LEADER_OR_FOLLOWER. There is no such topic yet.",
            (await cluster.Http.JsonAsync("POST", "faults?dryRun=true", fault)).At("plan"));
        Assert.Equal("1", (await cluster.Http.JsonAsync("POST", "faults", fault)).At("id"));
        Assert.Equal("2", (await port.JsonAsync("POST", "/faults", """{"hold":true}""")).At("id"));
        await cluster.Http.JsonAsync("DELETE", "faults?dryRun=true");

        (JsonElement ofPort, JsonElement ofConsole) = (await port.JsonAsync("/faults"), await cluster.Http.JsonAsync("faults"));
        Assert.Equal((2, 2), (ofPort.GetArrayLength(), ofConsole.GetArrayLength()));
        Assert.All(ofPort[0].EnumerateObject(), member => Assert.Equal(member.Value.ToString(), ofConsole[0].At(member.Name)));
        await cluster.Http.JsonAsync("DELETE", "faults/2");
        Assert.Equal(1, (await port.JsonAsync("/faults")).GetArrayLength());
        Assert.Equal(HttpStatusCode.NotFound, (await cluster.Http.AskAsync("DELETE", "faults/2")).Status);

        foreach (string bad in (string[])["", "[]", "{", """{"answer":"NO"}""", """{"answer":"NOT_CONTROLLER"}""", """{"hold":true,"drop":true}""", """{"hold":true,"broker":9}""",
            """{"hold":true,"times":0}""", """{"hold":true,"probability":1e999}""", """{"hold":true,"topic":"\ud800"}""",
            """{"hold":true,"api":"Produce,Fetch"}""", """{"hold":true,"api":"+1"}"""])
        {
            Assert.Equal((bad, HttpStatusCode.BadRequest), (bad, (await cluster.Http.AskAsync("POST", "faults", bad)).Status));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_fault_holds_a_request_on_another_broker_until_it_is_ended(bool isOneList)
    {
        FaultList? shared = isOneList ? new FaultList { IsOfCluster = true } : null;
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(2, [Enabled], options => options with { Faults = shared });
        await cluster.Http.JsonAsync("POST", "faults", """{"api":"Heartbeat","close":true,"broker":2}""");
        Assert.Equal("2", (await cluster.Http.JsonAsync("POST", "faults", """{"api":"Metadata","client":"app","hold":true}""")).At("id"));
        using RawClient client = await RawClient.ConnectAsync(cluster, "app", broker: 1);
        await client.SendAsync(new MetadataRequest(), 4);

        await cluster.Http.UntilAsync("clients/app", "wait.fault", "2");
        JsonElement[] faults = [.. (await cluster.HttpOf(broker: 1).JsonAsync("faults")).EnumerateArray()];
        Assert.Equal(["1 0", "2 1"], faults.Select(fault => $"{fault.At("id")} {fault.At("hits")}").Order());
        await cluster.Http.JsonAsync("DELETE", "faults/2");
        await client.ReceiveAsync<MetadataResponse>(4);
        Assert.StartsWith("Injected fault 2 held the request for", (await cluster.Http.UntilAsync("requests?client=app", "requests.0.fault", "2")).At("requests.0.message"), StringComparison.Ordinal);
        Assert.Equal(1, (await cluster.Http.JsonAsync("faults")).GetArrayLength());
    }

    [Fact]
    public async Task The_overview_names_each_kind_of_fault_and_its_victim()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(Enabled);
        await cluster.CreateTopicAsync("orders");
        (string Effect, string Words)[] kinds =
        [
            ("\"answer\":\"NOT_ENOUGH_REPLICAS\"", "with NOT_ENOUGH_REPLICAS"), ("\"delayMs\":600000", "by 10 min"), ("\"drop\":true", "drops"), ("\"close\":true", "closes the connection"),
            ("\"loseAnswer\":true", "loses the response"), ("\"cutAnswer\":5", "cuts the response"), ("\"hold\":true", "holds"),
        ];
        for (int index = 0; index < kinds.Length; index++)
        {
            await cluster.Http.JsonAsync("POST", "faults", $$"""{"api":"Produce","times":1,{{kinds[index].Effect}}}""");
            using RawClient client = await RawClient.ConnectAsync(cluster, $"victim-{index}");
            await client.SendAsync(RawClient.Produce("orders"), 8);
            await Eventually.True(async () => (await cluster.Http.JsonAsync("overview?limit=20")).GetProperty("problems").EnumerateArray().Select(each => each.At("message")!).Any(line =>
                line.Contains(kinds[index].Words, StringComparison.Ordinal) && line.Contains($"hit victim-{index} (", StringComparison.Ordinal) && line.Contains("Produce to orders", StringComparison.Ordinal)));
            await cluster.Http.UntilAsync($"clients/victim-{index}", kinds[index].Words is "by 10 min" or "drops" or "holds" ? "wait.fault" : "requests.0.fault", $"{index + 1}");
            client.Dispose();
            await cluster.Http.UntilAsync($"clients/victim-{index}", "requests.0.failed", "True");
        }
    }

    [Fact]
    public async Task The_metrics_port_is_no_way_around_logins_even_for_an_anonymous_super_user()
    {
        await using var cluster = await ConsoleFixture.StartAsync(
            [.. ConsoleFixture.Secure, Enabled, "metrics.port=0", "metrics.host=127.0.0.1"]);
        using var port = new ConsoleHttp($"http://127.0.0.1:{cluster.Brokers[0].MetricsPort}");
        const string fault = """{"api":"Produce","topic":"payroll","drop":true}""";
        await cluster.Http.JsonAsync("POST", "faults", fault);

        Assert.Equal(HttpStatusCode.Forbidden, (await port.AskAsync("GET", "/faults")).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await port.AskAsync("POST", "/faults", fault)).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await port.AskAsync("DELETE", "/faults")).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await port.AskAsync("DELETE", "/faults/1")).Status);
    }

    [Theory]
    [InlineData("admin", HttpStatusCode.Forbidden)]
    [InlineData("ANONYMOUS", HttpStatusCode.OK)]
    public async Task Without_logins_the_metrics_port_has_the_rights_of_the_anonymous_user(string superUser, HttpStatusCode status)
    {
        const string Acls = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(
            Acls, $"super.users=User:{superUser}", Enabled, "metrics.port=0", "metrics.host=127.0.0.1");
        using var port = new ConsoleHttp($"http://127.0.0.1:{cluster.Brokers[0].MetricsPort}");

        Assert.Equal(status, (await port.AskAsync("DELETE", "/faults")).Status);
    }

    [Fact]
    public async Task Reading_needs_Describe_and_a_change_needs_Alter_on_the_cluster()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync([.. ConsoleFixture.Secure, Enabled]);
        await cluster.Http.JsonAsync("POST", "faults", """{"api":"Produce","topic":"payroll","drop":true}""");
        await cluster.Http.JsonAsync("POST", "faults", """{"api":"Fetch","drop":true}""");
        ConsoleHttp bob = cluster.HttpOf("bob");
        Assert.Equal(HttpStatusCode.Forbidden, (await bob.AskAsync("GET", "faults")).Status);
        await cluster.AllowAsync("bob", AclOperation.Describe, AclResourceType.Cluster);
        Assert.Equal("Fetch", Assert.Single((await bob.JsonAsync("faults")).EnumerateArray()).At("api"));
        Assert.Equal(HttpStatusCode.Forbidden, (await bob.AskAsync("POST", "faults?dryRun=true", """{"drop":true}""")).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await bob.AskAsync("DELETE", "faults")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await cluster.Http.AskAsync("GET", "parts/faults")).Status);
    }
}
