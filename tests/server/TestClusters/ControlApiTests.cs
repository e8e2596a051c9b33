using System.Text.Json.Nodes;
using Compat.Server.Tests.Hosting;

namespace Compat.Server.Tests.TestClusters;

public class ControlApiTests(ControlApiTests.SharedServer server) : IClassFixture<ControlApiTests.SharedServer>
{
    private readonly ControlClient _client = server.Client;

    [Theory]
    [InlineData("{", "not valid JSON")]
    [InlineData("[]", "JSON object")]
    [InlineData("{'broker':3}", "The known ones are: brokers")]
    [InlineData("{'brokers':33}", "from 1 to 32")]
    [InlineData("{'brokers':'many'}", "brokers")]
    [InlineData("{'from':[null]}", "from must not")]
    [InlineData("{'topics':[null]}", "topic")]
    [InlineData("{'release':'1.0'}", "2.8, 3.0")]
    [InlineData("{'settings':{'num.partitons':1}}", "did you mean num.partitions")]
    [InlineData("{'settings':{'num.partitions':[]}}", "must be a string")]
    public async Task A_malformed_cluster_is_refused_with_the_reason(string body, string reason) =>
        Assert.Contains(reason, await _client.FailAsync(400, "/clusters", body));

    [Theory]
    [InlineData("explode", "", 404, "There is no")]
    [InlineData("kill", "", 400, "broker is missing")]
    [InlineData("kill", "{'broker':9}", 400, "There is no broker 9")]
    [InlineData("start", "{'broker':1}", 409, "is running")]
    [InlineData("send", "{'topic':null}", 400, "topic is missing")]
    [InlineData("send", "{'topic':'t','headers':1}", 400, "headers must")]
    [InlineData("send", "{'topic':'t','value':1,'valueSubject':'none'}", 400, "none")]
    [InlineData("register-schema", "{'subject':'s','schema':'{'}", 400, "chema")]
    [InlineData("expect-record", "{'topic':'t','withinMs':-1}", 400, "withinMs")]
    [InlineData("expect-no-record", "{'topic':'t'}", 400, "withinMs")]
    [InlineData("expect-members", "{'group':'g','count':1,'withinMs':0}", 422, "There is no group g")]
    [InlineData("add-fault", "{'api':'Produce'}", 400, "what happens")]
    [InlineData("add-fault", "{'close':true,'broker':9}", 400, "no broker 9")]
    [InlineData("remove-fault", "{'fault':1}", 404, "no fault 1")]
    [InlineData("restore", "", 400, "snapshot or path")]
    [InlineData("advance-clock", "{'ms':9223372036854775807}", 400, "ms must be")]
    public async Task An_impossible_operation_is_refused_with_the_reason(string operation, string body, int status, string reason) =>
        Assert.Contains(reason, await _client.FailAsync(status, $"{await _client.CreateAsync()}/{operation}", body));

    [Fact]
    public async Task A_wrong_method_and_a_large_body_are_refused()
    {
        await _client.SendAsync(HttpMethod.Put, "/clusters", status: 405);
        await _client.FailAsync(413, "/clusters", new string(' ', 17 << 20));
    }

    [Fact]
    public async Task Text_JSON_bytes_and_headers_are_stored_and_matched()
    {
        string cluster = await _client.CreateAsync();
        await _client.PostAsync($"{cluster}/send", "{'topic':'t','key':'é','value':{'id':1,\n'tags':['a']},'headers':{'h':{'base64':'/w=='}}}");
        await _client.PostAsync($"{cluster}/send", "{'topic':'t','key':null,'value':{'base64':'AAAAAAH/'}}");

        JsonNode first = await _client.PostAsync($"{cluster}/expect-record", "{'topic':'t','value':{'id':1.0}}");
        JsonNode second = await _client.PostAsync($"{cluster}/expect-record", "{'topic':'t','value':{'base64':'AAAAAAH/'}}");

        Assert.Equal("é", (string?)first["key"]);
        Assert.Equal("/w==", (string?)first["headers"]![0]!["valueBase64"]);
        Assert.Null(second["keyBase64"]);
        await _client.PostAsync($"{cluster}/expect-no-record", "{'topic':'t','value':{'tags':[]},'withinMs':0}");
        await _client.PostAsync($"{cluster}/expect-no-record", "{'topic':'t','headers':{'h':{'base64':'/g=='}},'withinMs':0}");
        await _client.FailAsync(422, $"{cluster}/expect-no-record", "{'topic':'t','key':'é','withinMs':0}");
    }

    [Fact]
    public async Task A_record_with_a_schema_is_encoded_and_decoded_despite_registry_faults()
    {
        string cluster = await _client.CreateAsync();
        await _client.PostAsync($"{cluster}/add-fault", "{'api':'SchemaRegistry','answer':503,'topic':null}");
        const string Schema = "{'type':'record','name':'Order','fields':[{'name':'id','type':'int'}]}";
        await _client.PostAsync($"{cluster}/register-schema", $"{{'subject':'t-value','schema':{Schema}}}");
        await _client.PostAsync($"{cluster}/send", "{'topic':'t','value':{'id':7},'valueSubject':'t-value'}");

        JsonNode record = await _client.PostAsync($"{cluster}/expect-record", "{'topic':'t','value':{'id':7}}");
        string failure = await _client.FailAsync(422, $"{cluster}/expect-record", "{'topic':'t','value':{'id':8},'withinMs':0}");

        Assert.Equal(Convert.ToBase64String([0, 0, 0, 0, 1, 14]), (string?)record["valueBase64"]);
        Assert.Contains("""value {"id":7}""", failure);
    }

    [Fact]
    public async Task Concurrent_sends_create_their_topic_once_and_a_restore_removes_later_records()
    {
        string cluster = await _client.CreateAsync();
        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => _client.PostAsync($"{cluster}/send", "{'topic':'t'}")));
        JsonNode snapshot = await _client.PostAsync($"{cluster}/snapshot");
        await _client.PostAsync($"{cluster}/send", "{'topic':'t'}");

        await _client.PostAsync($"{cluster}/restore", snapshot.ToJsonString());

        await _client.PostAsync($"{cluster}/expect-count", "{'topic':'t','count':10}");
    }

    [Fact]
    public async Task A_jump_of_the_clock_expires_records_and_a_count_of_0_waits_for_that()
    {
        string cluster = await _client.CreateAsync("{'topics':[{'topic':'t','settings':{'retention.ms':3600000}}]}");
        await _client.PostAsync($"{cluster}/send", "{'topic':'t'}");
        await _client.FailAsync(422, $"{cluster}/expect-count", "{'topic':'t','count':0,'withinMs':0}");

        await _client.PostAsync($"{cluster}/advance-clock", "{'ms':7200000}");

        await _client.PostAsync($"{cluster}/expect-count", "{'topic':'t','count':0}");
    }

    [Fact]
    public async Task A_read_after_the_leader_is_killed_has_all_records()
    {
        string cluster = await _client.CreateAsync("{'brokers':3}");
        await _client.PostAsync($"{cluster}/send", "{'topic':'t','value':'kept'}");
        JsonNode leader = await _client.PostAsync($"{cluster}/leader", "{'topic':'t'}");

        await _client.PostAsync($"{cluster}/kill", leader.ToJsonString());

        Assert.Single((await _client.PostAsync($"{cluster}/read", "{'topic':'t'}"))["records"]!.AsArray());
        await _client.SendAsync(HttpMethod.Delete, cluster);
    }

    [Fact]
    public async Task A_fault_hits_a_client_and_is_reported_while_the_broker_is_down()
    {
        string cluster = await _client.CreateAsync();
        string servers = (string)(await _client.SendAsync(HttpMethod.Get, cluster))["bootstrapServers"]!;
        await _client.PostAsync($"{cluster}/add-fault", "{'api':'Produce','loseAnswer':true,'times':1}");
        await _client.FailAsync(422, $"{cluster}/expect-hits", "{'fault':1,'withinMs':0}");

        using var send = ServerProcess.Start(["send", "-b", servers, "t", "hello"]);
        await send.ExitAsync();

        await _client.PostAsync($"{cluster}/expect-hits", "{'fault':1}");
        await _client.PostAsync($"{cluster}/kill", "{'broker':1}");
        Assert.Matches("(?s)is stopped.*Produce.*LoseAnswer", (string?)(await _client.PostAsync($"{cluster}/report"))["text"]);
        Assert.Contains((await _client.PostAsync($"{cluster}/traffic"))["requests"]!.AsArray(), each => each!["fault"] is not null);
    }

    public sealed class SharedServer : IAsyncLifetime
    {
        private readonly ServerProcess _process = ServerProcess.Start(["test-server"]);

        internal ControlClient Client { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Client = await ControlClient.ConnectAsync(_process);

        public ValueTask DisposeAsync()
        {
            _process.Dispose();
            Client?.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
