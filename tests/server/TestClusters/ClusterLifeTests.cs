using System.Text.Json.Nodes;
using Compat.Server.Tests.Hosting;
using Compat.Testing;

namespace Compat.Server.Tests.TestClusters;

[Trait("Needs", "Time")]
public class ClusterLifeTests(ControlApiTests.SharedServer server) : IClassFixture<ControlApiTests.SharedServer>
{
    private readonly ControlClient _client = server.Client;

    [Fact]
    public async Task A_cluster_fails_for_a_missed_fault_and_is_deleted()
    {
        string cluster = await _client.CreateAsync();
        await _client.PostAsync($"{cluster}/add-fault", "{'drop':true}");
        await _client.PostAsync($"{cluster}/add-fault", "{'hold':true,'optional':true}");
        Assert.Contains("drops", await _client.FailAsync(422, $"{cluster}/warnings"));
        await _client.PostAsync($"{cluster}/reset");
        await _client.PostAsync($"{cluster}/add-fault", "{'close':true}");

        await _client.SendAsync(HttpMethod.Delete, cluster, status: 422);

        await _client.SendAsync(HttpMethod.Get, cluster, status: 404);
    }

    [Fact]
    public async Task A_listed_topic_gets_its_seed_records_and_can_be_emptied_and_deleted()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(Path.Combine(folder.Path, "a.jsonl"), """{"value":"x"}""");
        File.WriteAllText(Path.Combine(folder.Path, "b.jsonl"), """{"value":"x"}""");
        string from = folder.Path.Replace('\\', '/');
        string cluster = await _client.CreateAsync($$"""{'from':['{{from}}'],'topics':[{'topic':'a','partitions':3},{'topic':'b'}]}""");

        await _client.PostAsync($"{cluster}/leader", "{'topic':'a','partition':2}");
        await _client.FailAsync(400, $"{cluster}/reset", "{'keep':['misspelt']}");
        await _client.PostAsync($"{cluster}/empty-topic", "{'topic':'b'}");
        await _client.PostAsync($"{cluster}/expect-count", "{'topic':'a','count':1}");
        await _client.PostAsync($"{cluster}/expect-count", "{'topic':'b','count':0}");
        await _client.PostAsync($"{cluster}/delete-topic", "{'topic':'a'}");
        await _client.FailAsync(400, $"{cluster}/delete-topic", "{'topic':'a'}");
        await _client.PostAsync($"{cluster}/send", "{'topic':'a','value':'new'}");
        await _client.PostAsync($"{cluster}/expect-count", "{'topic':'a','count':1}");
    }

    [Theory]
    [InlineData("'settings':{'retention.mss':1}")]
    [InlineData("'replicas':3")]
    public async Task A_wrong_topic_is_refused_also_beside_seed_data(string mistake)
    {
        string body = $$"""{'settings':{'create.topics':'b'},'topics':[{'topic':'a',{{mistake}} }]}""";

        Assert.Contains("Topic a cannot be created", await _client.FailAsync(400, "/clusters", body));
    }

    [Fact]
    public async Task The_console_offers_only_the_listeners_of_clients()
    {
        string cluster = await _client.CreateAsync("{'brokers':2,'settings':{'listeners':'PLAINTEXT://localhost:0'}}");
        JsonNode described = await _client.SendAsync(HttpMethod.Get, cluster);
        using var http = new HttpClient();

        string connect = await http.GetStringAsync($"{described["consoleUrl"]}/api/v1/connect");

        Assert.Single(JsonNode.Parse(connect)!["listeners"]!.AsArray());
    }

    [Fact]
    public async Task A_test_attaches_to_run_which_names_the_settings_without_effect()
    {
        using ServerProcess run = StartInShell("""
            export COMPAT_CONTAINER_HOST=127.0.0.1
            COMPAT_MAX_CLUSTERS=1 exec "$@" run --override log.dirs=/kept --env 'A={bootstap}' -- sh -c 'env; echo ready; read line'
            """);
        await run.UntilAsync(() => run.Output.Contains("ready"), "the variables");
        var variables = run.Output.Where(line => line.StartsWith("COMPAT_", StringComparison.Ordinal))
            .Select(line => line.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);
        await using (AttachedKafka kafka = await AttachedKafka.AttachAsync(variables))
        {
            Assert.Equal(variables["COMPAT_BOOTSTRAP_SERVERS"], kafka.BootstrapServers);
            await kafka.CallAsync("add-fault", new() { ["close"] = true });
            await Assert.ThrowsAsync<KafkaAssertionException>(() => kafka.ResetAsync());
            await CauseAdvisoryWarningAsync(kafka);
            await kafka.ResetAsync();
            kafka.WarningsAsErrors = true;
            await CauseAdvisoryWarningAsync(kafka);
            Assert.Contains("compared as text", (await Assert.ThrowsAsync<KafkaAssertionException>(() => kafka.ResetAsync())).Message);
            using var http = new HttpClient();
            await http.GetStringAsync($"{kafka.SchemaRegistryUrl}/subjects");
            ContainerAddresses addresses = await kafka.ForContainersAsync();
            Assert.StartsWith("127.0.0.1:", addresses.BootstrapServers);
            Assert.Equal("[]", await http.GetStringAsync($"{addresses.SchemaRegistryUrl}/subjects"));
        }

        using var control = new ControlClient(variables["COMPAT_CONTROL_URL"], variables["COMPAT_CONTROL_TOKEN"]);
        Assert.Contains("COMPAT_MAX_CLUSTERS", await control.FailAsync(409, "/clusters"));
        run.Type("\n");
        Assert.Equal(0, await run.ExitAsync());
        string errors = string.Join('\n', run.Errors);
        Assert.Contains("neither reads nor writes log.dirs", errors);
        Assert.Contains("{bootstap} stays", errors);
        Assert.DoesNotContain("no Kafka client", errors);

        static async Task CauseAdvisoryWarningAsync(AttachedKafka kafka)
        {
            await kafka.CallAsync("send", new() { ["topic"] = "orders", ["value"] = new JsonObject { ["id"] = 1 } });
            await kafka.CallAsync("expect-no-record", new() { ["topic"] = "orders", ["value"] = "{}", ["withinMs"] = 0 });
        }
    }

    [Fact]
    public async Task A_client_logs_in_to_three_secure_brokers()
    {
        Programs.Require("kcat");
        using var home = new TemporaryDirectory();
        using ServerProcess run = StartInShell($$"""
            COMPAT_DATA_HOME='{{home.Path}}' exec "$@" run --brokers 3 --secure --user app:secret --env 'CA={ca}' -- sh -c '
                set -- -b $KAFKA_BROKERS -t t -X security.protocol=SASL_SSL -X ssl.ca.location="$CA" \
                    -X sasl.mechanism=SCRAM-SHA-256 -X sasl.username=app -X sasl.password=secret
                echo hello | kcat -P "$@" && kcat -C -c 1 "$@"'
            """);

        Assert.Equal(0, await run.ExitAsync());
        Assert.Equal(["hello"], run.Output);
    }

    [Fact]
    public async Task Nothing_is_left_after_its_launcher_is_killed()
    {
        using ServerProcess launcher = StartInShell("""COMPAT_LAUNCHER_PID=$$ "$@" run sh -c 'sleep 600 & echo $PPID $$ $!; wait'; exit""");
        await launcher.UntilAsync(() => launcher.Output.Count > 0, "the process ids");

        await launcher.SignalAsync("KILL");

        await Wait.UntilAsync(() => !launcher.Output[0].Split(' ').Any(id => Path.Exists($"/proc/{id}/fd/1")), "the end of all processes");
    }

    private static ServerProcess StartInShell(string script)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The test uses bash and /proc.");
        return ServerProcess.StartInShell(script);
    }
}
