using System.Net;
using System.Text.Json;
using Compat.Client.Producing;
using Compat.Web.Tests.Console.Groups;
using Compat.Wire;

namespace Compat.Web.Tests.Console.Trace;

public sealed class TraceTests
{
    [Fact]
    public async Task A_trace_has_the_rights_of_its_caller()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(ConsoleFixture.Secure);
        await using var producer = new Producer(fixture.Client, new ProducerOptions { TransactionalId = "secret-writer" });
        foreach (string topic in (string[])["open", "listed", "secret"])
        {
            await fixture.CreateTopicAsync(topic);
            await producer.ProduceAsync(new ProducerRecord(topic, "7"u8.ToArray(), "v"u8.ToArray()));
        }

        await producer.CommitAsync();
        await fixture.AllowAsync("alice", AclOperation.Read, AclResourceType.Topic, "open");
        await fixture.AllowAsync("alice", AclOperation.Describe, AclResourceType.Topic, "listed");
        ConsoleHttp alice = fixture.HttpOf("alice");

        JsonElement all = await fixture.Http.JsonAsync("topics/open/records/0/0/trace");
        JsonElement own = await alice.JsonAsync("topics/open/records/0/0/trace");

        Assert.Equal(["secret-writer", "secret-writer", "secret-writer"], all.GetProperty("hops").EnumerateArray().Select(hop => hop.Show("transactionalId")));
        Assert.Equal("open", Assert.Single(own.GetProperty("hops").EnumerateArray()).Show("topic"));
        Assert.Equal("listed cannot be read: the user lacks the right Read on it", Assert.Single(own.GetProperty("gaps").EnumerateArray()).GetString());
        Assert.DoesNotContain("secret", own.ToString());
        Assert.Equal(HttpStatusCode.Forbidden, (await alice.AskAsync("GET", "topics/listed/records/0/0/trace")).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await alice.AskAsync("GET", "topics/open/records/1/0/trace")).Status);
        Assert.Empty((await alice.JsonAsync("topics/open/records/0/9/trace")).GetProperty("hops").EnumerateArray());
    }
}
