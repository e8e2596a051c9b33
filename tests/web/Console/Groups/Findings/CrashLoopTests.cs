using System.Net;
using System.Text.Json;
using Compat.Client.Admin;
using Confluent.Kafka;
using static Compat.Web.Tests.Console.Groups.ConsumerScene;

namespace Compat.Web.Tests.Console.Groups;

[Trait("Needs", "Time")]
public sealed class CrashLoopTests
{
    private const string Skip = Page + "/skip";

    [Theory]
    [InlineData(1, GroupProtocol.Classic, 7, "outage")]
    [InlineData(1, GroupProtocol.Classic, 0, "warning")]
    [InlineData(3, GroupProtocol.Classic, 7, "outage")]
    [InlineData(3, GroupProtocol.Consumer, 7, "outage")]
    public async Task A_crash_loop_names_its_position_and_a_skip_ends_it(int brokers, GroupProtocol protocol, long offset, string severity)
    {
        await using ConsumerScene scene = await StartAsync(brokers);
        if (offset == 0)
        {
            // A group without any commit would look like a cache loader.
            await scene.Fixture.CreateTopicAsync("refunds");
            await new TestMember(scene.Fixture, "billing", "worker").CommitAsync("refunds", 0, 0);
        }

        for (int run = 0; run < 4; run++)
        {
            await scene.RunUntilAsync(offset, protocol);
        }

        for (int broker = 0; broker < brokers; broker++)
        {
            JsonElement problem = await scene.ProblemAsync("crash-loop", broker);
            Assert.Matches($"billing: worker stopped [34] times .* orders 0@{offset}", problem.Show("message"));
            Assert.Equal(severity, problem.Show("severity"));
            Assert.Equal("-", problem.Show("action"));
        }

        const string WhyPath = "topics/orders/records/0/9/why?group=billing";
        JsonElement why = await scene.Http.UntilAsync(WhyPath, json => json.Show("reason") == "crash-loop");
        Assert.Equal($"{offset}", why.Show("behind"));

        // The next attempt holds the partition, and another broker than the coordinator gets the request.
        using IConsumer<Ignore, string> attempt = scene.Subscribe(protocol);
        await BlockAsync(() => Read(attempt));
        int coordinator = (await scene.ReadPageAsync()).GetProperty("coordinator").GetInt32();
        ConsoleHttp http = scene.Fixture.HttpOf(broker: coordinator % brokers);
        var record = new { topic = "orders", partition = 0, offset };
        await http.JsonAsync("POST", Skip + "?dryRun=true", record);

        // The page lacks the record or the lag if another broker's part is late.
        JsonElement before = await http.UntilAsync(Page, group => group.GetProperty("stuckAt").GetArrayLength() > 0);
        Assert.Equal($"1 {offset}", $"{before.Show("memberCount")} {before.ShowAll("stuckAt", "offset").Single()}");
        await http.JsonAsync("POST", Skip, record);

        JsonElement after = await http.UntilAsync(Page, group => group.Show("lag") != "-");
        Assert.Equal($"{19 - offset} -", after.Show("lag", "problem"));
        Assert.Equal(HttpStatusCode.Conflict, (await http.AskAsync("POST", Skip, record)).Status);
    }

    [Fact]
    public async Task A_loader_that_closes_without_ever_committing_gets_only_a_hint()
    {
        await using ConsumerScene scene = await StartAsync();
        for (int run = 0; run < 5; run++)
        {
            await scene.RunUntilAsync(0);
        }

        Assert.Equal("hint -", (await scene.ProblemAsync("no-commits")).Show("severity", "action"));
        Assert.Empty((await scene.ReadPageAsync()).ShowAll("stuckAt", "offset"));
    }

    [Fact]
    public async Task A_skip_succeeds_while_the_consumer_restarts_without_a_pause()
    {
        await using ConsumerScene scene = await StartAsync(initialDelayMs: 300);
        Task supervisor = Eventually.True(async () =>
        {
            try
            {
                await scene.RunUntilAsync(7);
            }
            catch (KafkaException e) when (e.Error.Code == ErrorCode.UnknownMemberId)
            {
                // The skip removed this member after its assignment, so its commit fails and the application restarts.
                return false;
            }

            return (await scene.ReadPageAsync()).Show("lag") == "0";
        });
        await scene.ProblemAsync("crash-loop");

        await scene.Http.JsonAsync("POST", Skip, new { topic = "orders", partition = 0, offset = 7 });

        await supervisor;
        await scene.AssertHealthyAsync();
    }

    [Fact]
    public async Task A_skip_removes_the_members_of_a_streams_group_and_needs_the_rights_of_a_reset()
    {
        await using var fixture = await ConsoleFixture.StartAsync([.. ConsoleFixture.Secure, "group.streams.initial.rebalance.delay.ms=0"]);
        await fixture.CreateTopicAsync("orders");
        await fixture.ProduceAsync("orders", 0, "a", "b");
        await new TestMember(fixture, "billing", "thread").JoinStreamsAsync("orders");
        await fixture.AllowAsync("alice", Wire.AclOperation.Read, Wire.AclResourceType.Group, "billing");
        var record = new { topic = "orders", partition = 0, offset = 0 };

        Assert.Equal(HttpStatusCode.Forbidden, (await fixture.HttpOf("alice").AskAsync("POST", Skip, record)).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await fixture.Http.AskAsync("POST", Skip, record with { partition = 1 })).Status);
        Assert.Equal(HttpStatusCode.Conflict, (await fixture.Http.AskAsync("POST", Skip, record with { offset = 1 })).Status);
        Assert.Equal("1 -", (await fixture.Http.JsonAsync(Page)).Show("memberCount", "lag"));
        await fixture.Http.JsonAsync("POST", Skip, record);
        Assert.Equal("0 1", (await fixture.Http.JsonAsync(Page)).Show("memberCount", "lag"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_skip_keeps_the_start_of_a_partition_without_a_commit_or_warns(long start)
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(GroupAnswers.NoDelay);
        await fixture.CreateTopicAsync("orders", 4);
        await fixture.ProduceAsync("orders", 0, "a", "b", "c");
        await fixture.ProduceAsync("orders", 1, "poison");
        var member = new TestMember(fixture, "billing", "worker");
        await member.HoldAsync("orders", 0, 1, 2, 3);
        await member.FetchAsync("orders", start);
        await member.CommitAsync("orders", 3, 0);

        JsonElement done = await fixture.Http.JsonAsync("POST", Skip, new { topic = "orders", partition = 1, offset = 0 });

        Assert.Matches($"orders 0@{start}. Warning: the group has no offset in orders 2. .*auto.offset.reset", done.Show("plan"));
        var offsets = await fixture.Client.CommittedOffsetsAsync("billing");
        Assert.Equal([(0, start), (1, 1L), (3, 0L)], offsets.Select(each => (each.Key.Partition, each.Value)).Order());
    }

    [Theory]
    [InlineData(7L, 7L)]
    [InlineData(2L, 4L, 6L, 8L, 10L)]
    public async Task One_restart_or_restarts_with_progress_are_no_crash_loop(params long[] stops)
    {
        await using ConsumerScene scene = await StartAsync();
        foreach (long offset in stops)
        {
            await scene.RunUntilAsync(offset);
        }

        await scene.AssertHealthyAsync();
    }

    [Theory]
    [InlineData(3, 3, false)]
    [InlineData(4, 1, true)]
    [InlineData(10, 10, true)]
    public async Task Commits_in_another_partition_delay_the_finding_of_a_crash_loop(int runs, int runsWithCommit, bool isLoop)
    {
        await using ConsumerScene scene = await StartAsync();
        await scene.Fixture.CreateTopicAsync("jobs", partitions: 2);
        var member = new TestMember(scene.Fixture, "billing", "job");
        await member.CommitAsync("jobs", 0, 0);
        await scene.Fixture.ProduceAsync("jobs", 1, [.. Enumerable.Repeat("x", runsWithCommit)]);
        await scene.Fixture.ProduceAsync("jobs", 0, "waits");
        for (int run = 1; run <= runs; run++)
        {
            await member.HoldAsync("jobs", 0, 1);
            scene.Clock.Advance(TimeSpan.FromSeconds(1));
            if (run <= runsWithCommit)
            {
                await member.CommitAsync("jobs", 1, run);
            }

            await member.LeaveAsync();
        }

        string[] expected = isLoop ? ["0 0"] : [];
        Assert.Equal(expected, (await scene.ReadPageAsync()).ShowAll("stuckAt", "partition", "offset"));
    }

    [Fact]
    public async Task Runs_that_ended_before_the_record_arrived_are_no_crash_loop()
    {
        await using ConsumerScene scene = await StartAsync();
        await scene.RunUntilAsync(-1);
        for (int run = 0; run < 4; run++)
        {
            await scene.VisitAsync();
        }

        await scene.Fixture.ProduceAsync("orders", 0, "new");

        await scene.AssertHealthyAsync();
    }
}
