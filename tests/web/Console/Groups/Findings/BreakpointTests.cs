using System.Text.Json;
using Confluent.Kafka;
using static Compat.Web.Tests.Console.Groups.ConsumerScene;

namespace Compat.Web.Tests.Console.Groups;

public sealed class BreakpointTests
{
    [Theory]
    [InlineData(true, "consumer's session.timeout.ms")]
    [InlineData(false, "broker's group.consumer.session.timeout.ms")]
    public async Task A_session_that_expires_on_an_open_connection_is_explained_until_the_next_commit(bool isClassic, string setting)
    {
        await using ConsumerScene scene = await StartAsync();
        var member = new TestMember(scene.Fixture, "billing", "worker") { SessionMs = 20_000 };
        await (isClassic ? member.HoldAsync("orders", 0) : member.BeatAsync("orders"));
        await member.CommitAsync("orders", 0, 19);

        scene.Clock.Advance(TimeSpan.FromSeconds(21));

        JsonElement problem = await scene.ProblemAsync("expired-session");
        Assert.Contains("the session of worker expired", problem.Show("message"));
        Assert.Matches($"next commit fails.*{setting}", problem.Show("remedy"));
        scene.Clock.Advance(TimeSpan.FromSeconds(1));
        await new TestMember(scene.Fixture, "billing", "worker").CommitAsync("orders", 0, 20);
        await scene.AssertHealthyAsync();
    }

    [Fact]
    public async Task A_transaction_that_expires_on_an_open_connection_names_its_producer()
    {
        await using ConsumerScene scene = await StartAsync();
        var config = new ProducerConfig { BootstrapServers = scene.Address, ClientId = "shop", TransactionalId = "shop-1" };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).SetLogHandler((_, _) => { }).Build();
        await BlockAsync(() => producer.InitTransactions(Eventually.Patience));
        producer.BeginTransaction();
        await producer.ProduceAsync("orders", new Message<Null, string> { Value = "late" }, TestContext.Current.CancellationToken);

        scene.Clock.Advance(TimeSpan.FromSeconds(61));

        string message = (await scene.ProblemAsync("client")).Show("message");
        Assert.Matches("^shop lost its transaction.*transaction.timeout.ms=60000.*next write or commit fails", message);
    }
}
