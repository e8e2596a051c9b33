using System.Net;
using System.Net.Http.Json;
using System.Text;
using Compat.Brokers.Faults;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Web.Console.Api;
using Compat.Web.Console.Hosting;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Web.Tests.Console.Hosting;

/// <summary>Sends a valid request to every route of every area. Protected names begin with "covert", and protected contents of records with "hush".</summary>
public class EveryRouteTests
{
    private const string Topic = "covert-topic";
    private const string Shared = "shared";

    private static readonly string[] Names = ["covert-topic", "covert-group", "covert-transaction", "covert-client", "covert_field"];

    /// <summary>The bodies of the changes that need one. The test fails for a new route until the administrator's request to it is valid.</summary>
    private static readonly Dictionary<string, string> Bodies = new()
    {
        ["POST topics"] = """{"name":"new"}""",
        ["POST topics/{topic}/clone"] = """{"name":"new"}""",
        ["PATCH topics/{topic}"] = """{"settings":{"retention.ms":"1000"}}""",
        ["POST topics/{topic}/records"] = """{"value":"new","valueFormat":"text"}""",
        ["POST groups/{group}/offsets"] = """{"to":"earliest"}""",
        ["POST groups/{group}/skip"] = """{"topic":"covert-topic","partition":0,"offset":1}""",
        ["POST schemas/{subject}"] = """{"schema":"{\"type\":\"record\",\"name\":\"R\",\"fields\":[]}"}""",
        ["POST faults"] = """{"api":"Fetch","drop":true}""",
    };

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Needs", "Time")]
    public async Task A_caller_reads_and_changes_only_what_its_Kafka_client_could(int brokers)
    {
        await using ConsoleFixture kafka = await StartAsync(brokers);
        List<ConsoleRoute> routes = RoutesOf(kafka, forBrokers: false);
        string before = await DescribeAsync(kafka);

        // The administrator goes first. That proves the requests valid, and fills the caches that all callers share.
        string seen = "";
        foreach (ConsoleRoute route in routes)
        {
            seen += await ExpectAsync(kafka.Http, route, "dryRun=true", status => status == 200);
        }

        Assert.All([.. Names, "hush"], name => Assert.Contains(name, seen, StringComparison.Ordinal));

        ConsoleHttp anonymous = kafka.HttpOf(user: null);
        ConsoleHttp foreign = kafka.HttpOf();
        foreign.DefaultRequestHeaders.Add("Origin", "https://other.example.com");
        ConsoleHttp rebound = kafka.HttpOf();
        rebound.DefaultRequestHeaders.Host = "other.example.com";
        foreach (ConsoleRoute route in routes)
        {
            await ExpectAsync(anonymous, route, "", status => status == 401, "covert");
            await ExpectAsync(foreign, route, "", status => status == 403, "covert");
            await ExpectAsync(rebound, route, "", status => status == 421, "covert");
        }

        foreach (ConsoleRoute route in RoutesOf(kafka, forBrokers: true))
        {
            await ExpectAsync(kafka.Http, route, "", status => status is 404 or 405);
        }

        // A user without ACLs cannot even tell an existing name from another.
        ConsoleHttp bob = kafka.HttpOf("bob", brokers - 1);
        await WalkAsync(bob, routes, Topic, "covert", "hush");
        foreach (ConsoleRoute route in routes)
        {
            Assert.Equal((route.Pattern, (await SendAsync(bob, route, "", "absent")).Status), (route.Pattern, (await SendAsync(bob, route, "", "covert")).Status));
        }

        // The covert group, transaction and client also use the topic that alice reads.
        await kafka.AllowAsync("alice", AclOperation.Read, AclResourceType.Topic, Shared);
        await WalkAsync(kafka.HttpOf("alice", brokers - 1), routes, Shared, "covert", "hush");

        foreach (AclResourceType type in (AclResourceType[])[AclResourceType.Topic, AclResourceType.Group, AclResourceType.TransactionalId, AclResourceType.Cluster])
        {
            await kafka.AllowAsync("bob", AclOperation.Describe, type, type == AclResourceType.Cluster ? "kafka-cluster" : "*");
        }

        await WalkAsync(bob, routes, Topic, "hush", "987654321");
        Assert.Equal(before, await DescribeAsync(kafka));
    }

    [Fact]
    public async Task A_read_only_console_refuses_every_change_and_its_reads_change_nothing()
    {
        await using ConsoleFixture kafka = await StartAsync(1, "console.access=read", "metrics.port=0", "metrics.host=localhost");
        string before = await DescribeAsync(kafka);

        foreach (ConsoleRoute route in RoutesOf(kafka, forBrokers: false))
        {
            await ExpectAsync(kafka.Http, route, "", status => status == (route.Method == "GET" ? 200 : 403));
            Assert.NotEqual(500, (await SendAsync(kafka.Http, route, "", "absent")).Status);
        }

        Assert.Equal(before, await DescribeAsync(kafka));
    }

    /// <summary>Every change is refused, and no response has a forbidden word that the request did not have.</summary>
    private static async Task WalkAsync(ConsoleHttp http, List<ConsoleRoute> routes, string topic, params string[] forbidden)
    {
        foreach (ConsoleRoute route in routes)
        {
            foreach (string query in (string[])["", "dryRun=true", $"topic={topic}", "group=covert-group", "client=covert-client", "q=topic"])
            {
                (int status, string text) = await SendAsync(http, route, query, "covert", topic);
                Assert.True(route.Method == "GET" ? status is 200 or 403 or 404 : status == 403, $"{route.Method} {route.Pattern}?{query}: {status} {text}");
                Assert.All(forbidden, word => Assert.False(text.Contains(word, StringComparison.Ordinal), $"{route.Method} {route.Pattern}?{query}: {text}"));
            }
        }
    }

    private static async Task<string> ExpectAsync(ConsoleHttp http, ConsoleRoute route, string query, Func<int, bool> isExpected, string? forbidden = null)
    {
        (int status, string text) = await SendAsync(http, route, query, "covert");
        Assert.True(isExpected(status) && (forbidden is null || !text.Contains(forbidden, StringComparison.Ordinal)), $"{route.Method} {route.Pattern}: {status} {text}");
        return text;
    }

    /// <summary>The response, without the names that the request has.</summary>
    private static async Task<(int Status, string Text)> SendAsync(ConsoleHttp http, ConsoleRoute route, string query, string prefix, string? topic = null)
    {
        string path = string.Join('/', route.Segments.Select(segment => segment switch
        {
            "{topic}" => topic ?? $"{prefix}-topic",
            "{subject}" => $"{prefix}-topic-value",
            "{group}" => $"{prefix}-group",
            "{client}" => $"{prefix}-client",
            "{id}" => route.Segments[0] == "transactions" ? $"{prefix}-transaction" : "1",
            "{language}" => "python",
            _ => segment.StartsWith('{') ? "0" : segment,
        })) + $"?{query}";
        using var request = new HttpRequestMessage(new HttpMethod(route.Method), path)
        {
            Content = route.Method == "GET" ? null : new StringContent(Bodies.GetValueOrDefault($"{route.Method} {route.Pattern}", "{}"), Encoding.UTF8, "application/json"),
        };
        using HttpResponseMessage response = await http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        return ((int)response.StatusCode, Names.Where(path.Contains).Aggregate(text, (rest, name) => rest.Replace(name, "NAME", StringComparison.Ordinal)));
    }

    private static List<ConsoleRoute> RoutesOf(ConsoleFixture kafka, bool forBrokers) =>
        RouteList.Create(kafka.Brokers[0].Parts.Console).All.Where(route => route.IsForBrokers == forBrokers).ToList();

    private static async Task<ConsoleFixture> StartAsync(int brokers, params string[] settings)
    {
        ConsoleFixture kafka = await ConsoleFixture.StartAsync(brokers,
        [
            .. ConsoleFixture.Secure, "faults.enable=true", "schema.registry.listeners=http://localhost:0", "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1", .. settings,
        ]);
        KafkaClient client = kafka.ClientOf(clientId: "covert-client");
        await client.CreateTopicAsync(Topic, 1, settings: new Dictionary<string, string> { ["segment.ms"] = "987654321" });
        await kafka.CreateTopicAsync(Shared);
        await using (var plain = new Producer(client, new ProducerOptions()))
        {
            await plain.ProduceAsync(new ProducerRecord(Topic, Bytes("hush-key"), Bytes("hush-value")) { Headers = [new RecordHeader("hush-name", Bytes("hush-header"))] });
            await plain.ProduceAsync(new ProducerRecord(Topic, null, Bytes("hush-letter"))
            {
                Headers = [Cause("topic", Shared), Cause("partition", "0"), Cause("offset", "0"), Cause("group", "covert-group"), Cause("message", "hush-reason")],
            });
        }

        // The transaction stays open.
        var producer = new Producer(client, new ProducerOptions { TransactionalId = "covert-transaction", TransactionTimeout = TimeSpan.FromMinutes(10) });
        await producer.ProduceAsync(new ProducerRecord(Shared, Bytes("key"), Bytes("value")) { Headers = [new RecordHeader("name", Bytes("header"))] });
        await producer.ProduceAsync(new ProducerRecord(Topic, null, Bytes("hush-open")));
        await client.CommitOffsetsAsync("covert-group", new Dictionary<TopicPartition, long> { [new(Topic, 0)] = 1, [new(Shared, 0)] = 1 });

        using ConsoleHttp registry = new ConsoleHttp(kafka.Brokers[0].RegistryUrls[0]).As("admin", "admin-pw");
        using HttpResponseMessage registered = await registry.PostAsJsonAsync(
            $"/subjects/{Topic}-value/versions", new { schema = """{"type":"record","name":"R","fields":[{"name":"covert_field","type":"int"}]}""" });
        Assert.Equal(HttpStatusCode.OK, registered.StatusCode);
        await Eventually.True(() => kafka.Brokers.All(broker => broker.Parts.Console.HasSchemas));
        kafka.Brokers[0].Faults!.Add(new Fault { Api = ApiKey.ShareFetch, Topic = Topic, Effect = FaultEffect.Drop });
        return kafka;

        static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

        static RecordHeader Cause(string name, string value) => new($"__dlq.errors.{name}", Bytes(value));
    }

    /// <summary>The state that the routes can change. Commits, transactions and schemas are records too.</summary>
    private static async Task<string> DescribeAsync(ConsoleFixture kafka)
    {
        DescribeConfigsResponse settings = await kafka.Client.SendAsync(Destination.Any, new DescribeConfigsRequest
        {
            Resources = [new() { ResourceType = 2, ResourceName = Topic, ConfigurationKeys = ["retention.ms"] }],
        });
        IEnumerable<string> logs = kafka.Brokers.SelectMany(broker => broker.Parts.Partitions.All).Where(partition => partition.IsSureToLead)
            .Select(partition => $"{partition.Log.TopicPartition} {partition.Log.LogStartOffset} {partition.Log.LogEndOffset}");
        return $"{string.Join(", ", logs.Order())}; {settings.Results[0].Configs[0].Value}; {string.Join(", ", kafka.Brokers.Select(broker => broker.Faults!.All.Count))}";
    }
}
