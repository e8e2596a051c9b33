using System.Net;
using System.Text.Json;
using Compat.Brokers.Clients;
using Compat.Brokers.Requests;
using Compat.Wire;
using Compat.Wire.Messages;
using ConnectionInfo = Compat.Brokers.Transport.ConnectionInfo;

namespace Compat.Web.Tests.Console.Clients;

/// <summary>The broker records requests before anybody looks, within its limits, and shows each caller only its share.</summary>
public class RequestListTests
{
    [Fact]
    public async Task An_error_of_one_partition_is_kept_with_its_setting_after_the_client_has_gone()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync("message.max.bytes=2000");
        await cluster.CreateTopicAsync("orders", 2);
        using (RawClient client = await RawClient.ConnectAsync(cluster, "checkout"))
        {
            ProduceRequest request = RawClient.Produce("orders", records: 3);
            request.TopicData[0].PartitionData.AddRange(RawClient.Produce("orders", 1, bytes: 3000).TopicData[0].PartitionData);
            await client.AskAsync(request, 8);
            await client.AskAsync(request, 8);
        }

        JsonElement shown = await cluster.Http.UntilAsync("clients/checkout", "open", "False");
        Assert.Equal(("6", "2", "tooLarge"), (shown.At("written"), shown.At("failures"), shown.At("trouble.reason")));
        JsonElement failure = Assert.Single((await cluster.Http.JsonAsync("requests?failed=true&client=checkout&topic=orders")).GetProperty("requests").EnumerateArray());
        Assert.Equal(("MESSAGE_TOO_LARGE", "max.message.bytes", "[1]", "2"), (failure.At("error"), failure.At("setting"), failure.At("partitions"), failure.At("count")));
        Assert.Contains("max.message.bytes=2000", failure.At("message"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Failures_without_a_response_are_recorded()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync();
        using RawClient silent = await RawClient.ConnectAsync(cluster, "silent"), tls = await RawClient.ConnectAsync(cluster, "");
        await silent.SendAsync(RawClient.Produce("missing", acks: 0), 8);
        JsonElement shown = await cluster.Http.UntilAsync("clients/silent", "open", "False");
        Assert.Equal(("UNKNOWN_TOPIC_OR_PARTITION", "missing", null), (shown.At("requests.0.error"), shown.At("requests.0.topic"), shown.At("requests.1")));

        await tls.Stream.WriteAsync(new byte[] { 0x16, 3, 1, 2, 0 });
        shown = await cluster.Http.UntilAsync("requests?failed=true&q=Connection", "requests.0.reason", "tls");
        Assert.Equal("security.protocol", shown.At("requests.0.setting"));
    }

    [Fact]
    public async Task An_unknown_topic_is_a_trouble_until_it_exists()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync("auto.create.topics.enable=false");
        using RawClient client = await RawClient.ConnectAsync(cluster, "typo");
        await client.AskAsync(new MetadataRequest { Topics = [new() { Name = "ordres" }] }, 4);
        await cluster.Http.UntilAsync("clients/typo", "trouble.setting", "auto.create.topics.enable");
        await cluster.CreateTopicAsync("ordres");
        Assert.Null((await cluster.Http.JsonAsync("clients/typo")).At("trouble"));
    }

    [Fact]
    public async Task Records_are_counted_also_when_a_limit_cuts_the_responses()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync();
        await cluster.CreateTopicAsync("orders");
        using RawClient client = await RawClient.ConnectAsync(cluster, "app");
        for (int batch = 0; batch < 3; batch++)
        {
            await client.AskAsync(RawClient.Produce("orders", records: 10), 8);
        }

        await client.AskAsync(RawClient.Fetch("orders", 0, maxBytes: 1), 11);
        await client.AskAsync(RawClient.Fetch("orders", 10), 11);
        await cluster.Http.UntilAsync("clients/app", "read", "30");
        await client.AskAsync(RawClient.Fetch("orders", 30, waitMs: 0), 11);
        JsonElement shown = await cluster.Http.UntilAsync("clients/app", "requestCount", "6");
        Assert.Equal(("30", "30"), (shown.At("topics.0.written"), shown.At("topics.0.read")));
        Assert.Equal(["Fetch orders 3", "Produce orders 3"], shown.GetProperty("requests").EnumerateArray().Select(each => $"{each.At("api")} {each.At("topic")} {each.At("count")}").Order());
    }

    [Fact]
    public async Task A_noisy_client_displaces_its_own_failures_and_closed_connections_are_limited()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync("auto.create.topics.enable=false");
        using RawClient quiet = await RawClient.ConnectAsync(cluster, "quiet"), noisy = await RawClient.ConnectAsync(cluster, new string('n', 30_000));
        await quiet.AskAsync(new MetadataRequest { Topics = [new() { Name = "rare" }] }, 4);
        for (int request = 0; request < RequestRecorder.MaxFailures / 4; request++)
        {
            await noisy.AskAsync(new MetadataRequest { Topics = [.. Enumerable.Range(0, 100).Select(topic => new MetadataRequest.MetadataRequestTopic { Name = $"t{request}-{topic}" })] }, 4);
        }

        JsonElement failures = await cluster.Http.JsonAsync("requests?failed=true");
        Assert.Equal(($"{RequestRecorder.MaxFailures}", ClientIdentity.MaxTextLength), (failures.At("total"), failures.At("requests.0.clientId")!.Length));
        Assert.Equal("rare", (await cluster.Http.JsonAsync("requests?failed=true&client=quiet")).At("requests.0.topic"));

        for (int index = 0; index < RequestRecorder.MaxClosed + 20; index++)
        {
            using RawClient brief = await RawClient.ConnectAsync(cluster, $"brief-{index}");
            await brief.AskAsync(new MetadataRequest(), 4);
        }

        await cluster.Http.UntilAsync("clients?q=brief", "total", $"{RequestRecorder.MaxClosed}");
    }

    [Fact]
    public async Task A_plain_success_allocates_nothing()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync();
        RequestRecorder recorder = cluster.Brokers[0].Clients.Recorder;
        var address = new IPEndPoint(IPAddress.Loopback, 1);
        var request = new RequestContext(new ConnectionInfo(1, "PLAINTEXT", address, address), ApiKey.Produce, 8, 1, "app") { Request = RawClient.Produce("orders"), ReceivedAt = long.MaxValue / 2 };
        request.Complete(new ProduceResponse { Responses = [new() { Name = "orders", PartitionResponses = [new()] }] });
        long before = 0;
        for (int round = 0; round < 100; round++)
        {
            before = round == 1 ? GC.GetAllocatedBytesForCurrentThread() : before;
            ConnectionActivity.Of(request).CountWritten("orders", 1, request.ReceivedAt);
            recorder.OnAnswered(request);
        }

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    [Fact]
    public async Task A_caller_sees_only_the_clients_and_names_that_its_rights_cover()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(2, ConsoleFixture.Secure);
        await cluster.CreateTopicAsync("payroll", 2);
        int leader = cluster.Brokers[0].Parts.Image.Topics.Partition(new TopicPartition("payroll", 0))!.Leader - 1;
        using RawClient admin = await (await RawClient.ConnectAsync(cluster, "hr", leader)).LogInAsync("admin"),
            alice = await (await RawClient.ConnectAsync(cluster, "app", 1)).LogInAsync("alice"),
            stranger = await (await RawClient.ConnectAsync(cluster, "stranger")).LogInAsync("alice", "wrong");
        await Eventually.True(async () => (await admin.AskAsync(RawClient.Produce("payroll"), 8)).FindErrors() is null);
        await admin.AskAsync(RawClient.Produce("payroll", partition: 7), 8);
        await admin.AskAsync(new MetadataRequest(), 4);
        await admin.SendAsync(RawClient.Fetch("payroll", 1), 11);
        await alice.AskAsync(RawClient.Produce("orders"), 8);
        await cluster.Http.UntilAsync("clients/hr", "wait.topic", "payroll");
        Assert.Equal("SASL_AUTHENTICATION_FAILED", (await cluster.Http.UntilAsync("clients/stranger", "trouble.reason", "login")).At("requests.0.error"));

        JsonElement own = await cluster.HttpOf("alice").UntilAsync("clients", "clients.0.trouble.reason", "denied");
        Assert.Equal(("1", "User:alice lacks the right Write on topic orders. An ACL must allow it."), (own.At("total"), own.At("clients.0.trouble.message")));
        Assert.Equal("0", (await cluster.HttpOf("bob").JsonAsync("requests")).At("total"));
        Assert.Equal(HttpStatusCode.NotFound, (await cluster.HttpOf("bob").AskAsync("GET", "clients/hr")).Status);

        await cluster.AllowAsync("bob", AclOperation.Describe, AclResourceType.Cluster);
        foreach (ConsoleHttp bob in (ConsoleHttp[])[cluster.HttpOf("bob"), cluster.HttpOf("bob", 1)])
        {
            foreach (string address in (string[])["clients", "clients/hr", "requests"])
            {
                string json = (await bob.JsonAsync(address)).ToString();
                Assert.Contains("\"hr\"", json, StringComparison.Ordinal);
                Assert.DoesNotContain("payroll", json, StringComparison.Ordinal);
            }

            Assert.Equal("0", (await bob.JsonAsync("clients?topic=payroll")).At("total"));
            Assert.Equal("0", (await bob.JsonAsync("clients?q=payroll")).At("total"));
        }
    }
}
