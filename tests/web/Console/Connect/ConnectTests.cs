using System.Net;
using System.Text.Json;
using Compat.Web.Console.Connect;
using Compat.Wire;

namespace Compat.Web.Tests.Console.Connect;

/// <summary>The browser tests run the programs. These tests cover what decides their content.</summary>
public class ConnectTests
{
    [Fact]
    public async Task The_programs_have_the_address_of_the_chosen_listener()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync(
            "listeners=PLAINTEXT://localhost:0,DOCKER://localhost:0",
            "advertised.listeners=PLAINTEXT://localhost:0,DOCKER://kafka:29092",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,DOCKER:PLAINTEXT",
            "auto.create.topics.enable=false");

        JsonElement own = await console.Http.JsonAsync("connect?topic=orders");
        Assert.Equal(8, Texts(own).Count(text => text.Contains($"localhost:{console.Brokers[0].Listeners[0].Port}", StringComparison.Ordinal) && text.Contains("orders", StringComparison.Ordinal)));
        Assert.Contains("auto.create.topics.enable", own.GetProperty("notes")[0].GetString(), StringComparison.Ordinal);

        List<string> inDocker = Texts(await console.Http.JsonAsync("connect?listener=DOCKER"));
        Assert.All(inDocker, text => Assert.Contains("kafka:29092", text, StringComparison.Ordinal));
        Assert.Contains(await console.Http.GetStringAsync("connect/python?listener=DOCKER", TestContext.Current.CancellationToken), inDocker);

        Assert.Equal(HttpStatusCode.BadRequest, (await console.Http.AskAsync("GET", "connect?topic=a%22b")).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await console.Http.AskAsync("GET", "connect?mechanism=PLAIN")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await console.Http.AskAsync("GET", "connect?listener=OTHER")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await console.Http.AskAsync("GET", "connect/cobol")).Status);
    }

    [Fact]
    public async Task The_programs_name_the_caller_and_no_password_and_other_listeners_need_a_right()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync(
        [
            .. ConsoleFixture.Secure,
            "listeners=SASL_PLAINTEXT://localhost:0,INSIDE://localhost:0",
            "listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT",
        ]);
        ConsoleHttp alice = console.HttpOf("alice");

        JsonElement access = await alice.JsonAsync("connect");
        Assert.Equal("PLAIN", access.GetProperty("mechanism").GetString());
        Assert.All(Texts(access), text => Assert.True(text.Contains("alice", StringComparison.Ordinal) && text.Contains("KAFKA_PASSWORD", StringComparison.Ordinal), text));
        Assert.DoesNotContain("-pw", access.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("INSIDE", access.ToString(), StringComparison.Ordinal);

        await console.AllowAsync("alice", AclOperation.DescribeConfigs, AclResourceType.Cluster);
        Assert.All(Texts(await alice.JsonAsync("connect?listener=INSIDE")), text => Assert.DoesNotContain("KAFKA_PASSWORD", text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("PLAIN")]
    [InlineData("SCRAM-SHA-256")]
    [InlineData("OAUTHBEARER")]
    public void A_program_reads_the_files_and_exactly_the_variables_that_the_page_names(string? mechanism)
    {
        var access = new ClientSetup("[::1]:9092", "ca.pem", mechanism, User: null) { Certificate = "client.pem" };
        Assert.All(Example.All(access, "t"), example =>
        {
            Assert.Contains("ca.pem", example.Text, StringComparison.Ordinal);
            Assert.Contains("client.pem", example.Text, StringComparison.Ordinal);
            Assert.Equal(example.VariablesFor(access).Order(), System.Text.RegularExpressions.Regex.Matches(example.Text, "KAFKA_[A-Z_]+").Select(match => match.Value).Distinct().Order());
        });
    }

    private static List<string> Texts(JsonElement access) => [.. access.GetProperty("examples").EnumerateArray().Select(example => example.GetProperty("text").GetString()!)];
}
