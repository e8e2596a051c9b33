using System.Net;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Wire;

namespace Compat.Web.Tests.Console.Groups;

public sealed class GroupPageTests
{
    [Fact]
    public async Task A_classic_rebalance_names_the_member_that_it_waits_for()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(GroupAnswers.NoDelay);
        await fixture.CreateTopicAsync("orders", 2);
        await fixture.ProduceAsync("orders", 0, "a", "b", "c");
        TestMember first = new(fixture, "billing", "one"), second = new(fixture, "billing", "two");
        await first.JoinAsync("orders");
        Assert.Matches(@"waits for one \(:\d+\) to send the assignment, for at most 3 min", (await fixture.Http.JsonAsync("groups/billing")).Show("rebalance"));

        // A leader may assign partitions that do not exist.
        await first.AssignAsync("orders", 0, 7, -1);
        await first.CommitAsync("orders", 0, 1);
        JsonElement group = await fixture.Http.JsonAsync("groups/billing");
        Assert.Equal("classic Stable 2 - range", group.Show("type", "state", "lag", "rebalance", "assignor"));
        Assert.Equal(["0 1 3 2 1 reading", "1 - 0 - 0 no-holder"], group.ShowAll("partitions", "partition", "offset", "end", "lag", "holderCount", "status"));
        Assert.Equal(2, group.GetProperty("history")[0][1].GetInt32());

        Task joining = second.JoinAsync("orders");
        group = await fixture.Http.UntilAsync("groups/billing", json => json.Show("state") == "PreparingRebalance");
        Assert.Matches(@"waits for one \(:\d+\) to rejoin", group.Show("rebalance"));
        await first.JoinAsync("orders");
        await joining;
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_member_whose_connections_closed_blocks_its_partitions_until_its_session_ends(int brokers)
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(brokers, GroupAnswers.NoDelay);
        await fixture.CreateTopicAsync("orders");
        await fixture.ProduceAsync("orders", 0, "a");
        var member = new TestMember(fixture, "billing", "worker");
        await member.HoldAsync("orders", 0);
        await member.FetchAsync("orders", 0);
        for (int broker = 0; broker < brokers; broker++)
        {
            await fixture.HttpOf(broker: broker)
                .UntilAsync("groups/billing", json => json.ShowAll("members", "lastFetch") is [not "-"], isNew: true);
        }

        await member.Client.DisposeAsync();

        for (int broker = 0; broker < brokers; broker++)
        {
            ConsoleHttp http = fixture.HttpOf(broker: broker);
            JsonElement group = await http.UntilAsync("groups/billing", json => json.ShowAll("partitions", "status") is ["disconnected"]);
            Assert.Equal(group.ShowAll("members", "sessionEnds"), group.ShowAll("partitions", "blockedUntil"));
            Assert.InRange(group.GetProperty("partitions")[0].GetProperty("blockedUntil").GetInt64() - group.GetProperty("now").GetInt64(), 100_000, 300_100);
            Assert.Equal("holder-lost", (await http.JsonAsync("topics/orders/records/0/0/why?group=billing")).Show("reason"));
        }
    }

    [Fact]
    public async Task A_group_without_members_lists_all_partitions_of_its_topics()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync();
        await fixture.CreateTopicAsync("orders", 2);
        await fixture.ProduceAsync("orders", 0, "a", "b");
        await fixture.ProduceAsync("orders", 1, "c");
        await fixture.Client.CommitOffsetsAsync("billing", new Dictionary<TopicPartition, long> { [new("orders", 0)] = 1 });

        JsonElement group = await fixture.Http.JsonAsync("groups/billing");

        Assert.Equal(["0 1 2", "1 - 1"], group.ShowAll("partitions", "partition", "offset", "end"));
    }

    [Fact]
    public async Task A_consumer_group_shows_the_old_holder_and_the_next_one()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync("group.consumer.assignment.interval.ms=0");
        await fixture.CreateTopicAsync("orders", 2);
        TestMember first = new(fixture, "billing", "one"), second = new(fixture, "billing", "two");
        await first.BeatAsync("orders");
        await first.BeatAsync("orders", 0, 1);
        await second.BeatAsync("orders");
        await first.BeatAsync("orders", 0, 1);

        JsonElement group = await fixture.Http.JsonAsync("groups/billing");
        Assert.Equal("consumer Reconciling", group.Show("type", "state"));
        Assert.Matches(@"waits for one \(:\d+\) to give up partitions, for at most 3 min", group.Show("rebalance"));
        Assert.Equal(["""["one"] -""", """["one"] two"""], group.ShowAll("partitions", "holders", "next").Order());
    }

    [Fact]
    public async Task A_streams_member_holds_the_inputs_of_its_tasks()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync("group.streams.initial.rebalance.delay.ms=0");
        await fixture.CreateTopicAsync("orders", 2);
        await new TestMember(fixture, "app", "thread").JoinStreamsAsync("orders");

        JsonElement group = await fixture.Http.JsonAsync("groups/app");
        Assert.Equal("streams", group.Show("type"));
        Assert.Equal(["""orders 0 ["thread"]""", """orders 1 ["thread"]"""], group.ShowAll("partitions", "topic", "partition", "holders"));
    }

    [Fact]
    public async Task The_list_has_the_groups_of_all_brokers_sorted_filtered_and_in_pages()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(3);
        await fixture.CreateTopicAsync("orders");
        await fixture.CreateTopicAsync("other");
        await fixture.ProduceAsync("orders", 0, [.. Enumerable.Repeat("x", 10)]);
        for (int number = 0; number < 10; number++)
        {
            await fixture.Client.CommitOffsetsAsync($"a/b {number}", new Dictionary<TopicPartition, long> { [new(number < 9 ? "orders" : "other", 0)] = number });
        }

        ConsoleHttp http = fixture.HttpOf(broker: 2);
        await http.UntilAsync("groups?limit=1", json => json.ShowAll("groups", "lag") is ["10"]);
        JsonElement page = await http.JsonAsync("groups?sort=lag&topic=orders&limit=2");
        Assert.Equal(["a/b 8 2", "a/b 7 3"], page.ShowAll("groups", "id", "lag"));
        Assert.Equal("9 2", page.Show("total", "after"));
        Assert.Equal(["a/b 0"], (await http.JsonAsync("groups?sort=lag&topic=orders&after=8")).ShowAll("groups", "id"));
        Assert.Equal(["a/b 9 0"], (await http.JsonAsync("groups?q=B%209")).ShowAll("groups", "id", "lag"));
        Assert.Equal("a/b 3 7", (await http.JsonAsync("groups/a%2Fb%203")).Show("id", "lag"));
        Assert.Equal(HttpStatusCode.BadRequest, (await http.AskAsync("GET", "groups?sort=colour")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await http.AskAsync("GET", "groups/none")).Status);
    }

    [Fact]
    public async Task A_group_whose_coordinator_is_down_is_unavailable_and_not_unknown()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(3, "offsets.topic.replication.factor=1", "offsets.topic.num.partitions=3");
        await fixture.CreateTopicAsync("orders");
        await new TestMember(fixture, "billing", "one").CommitAsync("orders", 0, 0);
        await fixture.WaitForGroupCoordinatorsAsync();
        int coordinator = (await fixture.Http.UntilAsync("groups/billing", _ => true, isNew: true)).GetProperty("coordinator").GetInt32();
        int stopped = fixture.Brokers.FindIndex(broker => broker.Config.Node.NodeId == coordinator);
        ConsoleHttp http = fixture.HttpOf(broker: (stopped + 1) % 3);

        await fixture.Brokers[stopped].EndAsync(isWholeCluster: false);

        (HttpStatusCode status, JsonElement error) = await http.AskAsync("GET", "groups/billing");
        Assert.Equal((HttpStatusCode.ServiceUnavailable, "COORDINATOR_NOT_AVAILABLE"), (status, error.Show("error")));
        Assert.Contains($"The groups of broker {coordinator} are missing", (await http.JsonAsync("groups")).Show("unanswered"));
    }

    [Fact]
    [Trait("Needs", "Time")]
    public async Task Without_a_quorum_the_groups_are_unknown_and_not_absent()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(3);
        await Task.WhenAll(fixture.Brokers.Skip(1).Select(broker => broker.EndAsync(isWholeCluster: true).AsTask()));
        await fixture.Http.UntilAsync("", json => json.GetProperty("isolated").GetBoolean());

        Assert.Contains("lost the controller quorum", (await fixture.Http.JsonAsync("groups")).Show("unanswered"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await fixture.Http.AskAsync("GET", "groups/billing")).Status);
    }

    [Fact]
    public async Task Moving_offsets_is_offered_only_with_the_right_to_read_one_of_the_topics()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(ConsoleFixture.Secure);
        await fixture.CreateTopicAsync("orders");
        await new TestMember(fixture, "billing", "one").CommitAsync("orders", 0, 0);
        await fixture.AllowAsync("alice", AclOperation.Read, AclResourceType.Group, "billing");
        ConsoleHttp alice = fixture.HttpOf("alice");
        Assert.Equal("False", (await alice.JsonAsync("groups/billing")).Show("mayMove"));

        await fixture.AllowAsync("alice", AclOperation.Describe, AclResourceType.Topic, "orders");
        await fixture.AllowAsync("alice", AclOperation.Read, AclResourceType.Topic, "other");
        Assert.Equal("False", (await alice.JsonAsync("groups/billing")).Show("mayMove"));

        await fixture.AllowAsync("alice", AclOperation.Read, AclResourceType.Topic, "orders");
        Assert.Equal("True", (await alice.JsonAsync("groups/billing")).Show("mayMove"));
    }

    [Fact]
    public async Task A_caller_sees_only_the_groups_and_topics_that_it_may_describe()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync([.. ConsoleFixture.Secure, GroupAnswers.NoDelay]);
        await fixture.CreateTopicAsync("orders");
        await fixture.CreateTopicAsync("secret");
        await fixture.ProduceAsync("orders", 0, "a");
        await fixture.ProduceAsync("secret", 0, "a", "b");
        var member = new TestMember(fixture, "billing", "one");
        await member.CommitAsync("orders", 0, 0);
        await member.CommitAsync("secret", 0, 0);
        await member.HoldAsync("secret", 0);
        await new TestMember(fixture, "hidden", "two").CommitAsync("orders", 0, 0);
        await fixture.AllowAsync("alice", AclOperation.Describe, AclResourceType.Group, "billing");
        await fixture.AllowAsync("alice", AclOperation.Read, AclResourceType.Topic, "orders");
        ConsoleHttp alice = fixture.HttpOf("alice");

        Assert.Equal(["billing 3", "hidden 1"], (await fixture.Http.JsonAsync("groups")).ShowAll("groups", "id", "lag"));
        Assert.Equal(["billing 1"], (await alice.JsonAsync("groups")).ShowAll("groups", "id", "lag"));
        Assert.Equal("1 [] False", (await alice.JsonAsync("groups/billing")).Show("lag", "history", "mayMove"));
        foreach (string path in (string[])["groups", "groups/billing", "topics/orders/records/0/0/why"])
        {
            Assert.DoesNotMatch("secret|hidden", (await alice.JsonAsync(path)).ToString());
        }

        foreach (string request in (string[])[
            "GET groups/hidden", "GET groups/none", "GET groups?topic=secret", "GET topics/secret/records/0/0/why", "GET topics/orders/records/0/0/why?group=hidden",
            "POST groups/billing/offsets?dryRun=true", "DELETE groups/billing?dryRun=true"])
        {
            Assert.Equal((request, HttpStatusCode.Forbidden), (request, (await alice.AskAsync(request.Split(' ')[0], request.Split(' ')[1], new { to = "latest" })).Status));
        }
    }
}
