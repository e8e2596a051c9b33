using System.Net;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Client.Producing;
using Compat.Web.Console.Api;
using Compat.Wire;

namespace Compat.Web.Tests.Console.Hosting;

public class ConsoleClusterTests
{
    [Fact]
    public async Task A_route_runs_on_every_broker_as_the_same_user_and_names_a_broker_that_is_down()
    {
        await using ConsoleFixture kafka = await TestRoutes.StartAsync(3, ConsoleFixture.Secure, AddRoutes);
        ConsoleHttp alice = kafka.HttpOf("alice");
        int[] ids = [.. kafka.Brokers.Select(broker => broker.Config.Node.NodeId)];

        Assert.Equal(ids.Select(id => $"{id} alice"), await AskAllAsync());
        Assert.Equal(HttpStatusCode.NotFound, (await alice.AskAsync("GET", "here")).Status);
        Assert.Equal(ids[2], (await alice.JsonAsync($"at/{ids[2]}")).GetProperty("broker").GetInt32());

        await kafka.Brokers[2].EndAsync(isWholeCluster: true);

        Assert.StartsWith($"Broker {ids[2]} ", (await AskAllAsync()).Last(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await alice.AskAsync("GET", $"at/{ids[2]}")).Status);

        async Task<IEnumerable<string?>> AskAllAsync() => (await alice.JsonAsync("everywhere")).GetProperty("replies").EnumerateArray().Select(reply => reply.GetString());
    }

    [Fact]
    public async Task The_client_of_a_route_has_the_rights_of_its_user_on_every_broker()
    {
        await using ConsoleFixture kafka = await TestRoutes.StartAsync(3, ConsoleFixture.Secure, AddRoutes);
        ConsoleHttp alice = kafka.HttpOf("alice");
        Assert.Equal(HttpStatusCode.Forbidden, (await alice.AskAsync("POST", "unchecked/orders")).Status);

        await kafka.AllowAsync("alice", AclOperation.Create, AclResourceType.Topic, "orders");
        await alice.JsonAsync("POST", "unchecked/orders");
        await kafka.AllowAsync("alice", AclOperation.Write, AclResourceType.Topic, "orders");
        await kafka.AllowAsync("bob", AclOperation.Describe, AclResourceType.Topic, "orders");

        for (int partition = 0; partition < 3; partition++)
        {
            Assert.Equal(HttpStatusCode.Forbidden, (await kafka.HttpOf("bob").AskAsync("POST", $"unchecked/orders/{partition}")).Status);
            Assert.Equal(0, (await alice.JsonAsync("POST", $"unchecked/orders/{partition}")).GetProperty("offset").GetInt64());
        }
    }

    [Fact]
    public async Task A_name_that_is_too_long_to_pass_to_another_broker_is_refused()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(2);

        // Each of these characters takes three bytes when the console encodes it.
        (HttpStatusCode status, JsonElement json) = await kafka.Http.AskAsync("GET", $"clients/{new string('!', 12_000)}");

        Assert.True(status == HttpStatusCode.BadRequest, $"{status} {json}");
    }

    [Fact]
    public void A_long_name_in_an_error_is_cut_between_characters() =>
        Assert.Equal($"\"{new string('a', 299)}...\"", ConsoleException.Quote($"{new string('a', 299)}\U0001F600"));

    private static void AddRoutes(RouteTable routes)
    {
        routes.Get("here", call => call.ReplyWithAsync($"{call.Host.NodeId} {call.Caller.Principal.Name}")).IsForBrokers = true;
        routes.Get("at/{broker}", call => call.PathNumber("broker") is var id && id != call.Host.NodeId
            ? call.ForwardAsync((int)id)
            : call.ReplyWithAsync(new { broker = call.Host.NodeId }));
        routes.Get("everywhere", async call =>
        {
            BrokerReply[] replies = await call.AskAllAsync("here", timeoutMs: 30_000);
            await call.ReplyWithAsync(new { replies = replies.Select(reply => reply.Problem ?? reply.Read(TestRoutes.TypeOf<string>())) });
        });
        routes.Post("unchecked/{topic}", async call =>
        {
            await call.Client.CreateTopicAsync(call.Path("topic"), 3);
            await call.ReplyPlanAsync("Created.");
        });
        routes.Post("unchecked/{topic}/{partition}", async call =>
        {
            await using var producer = new Producer(call.Client, new ProducerOptions());
            Delivery sent = await producer.ProduceAsync(new ProducerRecord(call.Path("topic"), null, new byte[900_000]) { Partition = (int)call.PathNumber("partition") });
            await (sent.Error is { } error ? throw error : call.ReplyWithAsync(new { offset = sent.Offset }));
        });
    }
}
