using System.Text.Json;
using Compat.Client.Admin;
using Compat.Wire;
using static Compat.Web.Tests.Console.Groups.ConsumerScene;

namespace Compat.Web.Tests.Console.Groups;

/// <summary>A consumer fails on one record, and leaves all three partitions of its topic waiting.</summary>
public sealed class CrashCauseTests
{
    private const string Topic = "jobs";

    [Fact]
    public Task No_crash_loop_blames_a_valid_record() => TestSeeds.RunAsync(quick: 4, all: 100, async seed =>
    {
        var random = new Random(seed);
        await using ConsumerScene scene = await StartAsync();
        int[] ends = [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => random.Next(1, 5))];
        await scene.Fixture.CreateTopicAsync(Topic, ends.Length);
        for (int partition = 0; partition < ends.Length; partition++)
        {
            await scene.Fixture.ProduceAsync(Topic, partition, [.. Enumerable.Repeat("x", ends[partition])]);
        }

        int badPartition = random.Next(ends.Length);
        var application = new FailingApplication(scene, random, ends, (badPartition, random.Next(ends[badPartition])));
        JsonElement page = default;
        for (int run = 0; run < 14; run++)
        {
            await application.RunAsync();
            page = await scene.ReadPageAsync();
            if (page.GetProperty("problem") is { ValueKind: JsonValueKind.Object } problem && problem.Show("action") != "-")
            {
                Assert.EndsWith($"skip={application.Bad.Offset}&topic=jobs&partition={badPartition}", problem.GetProperty("action").Show("link"));
            }
        }

        Assert.Contains($"{badPartition}", page.ShowAll("stuckAt", "partition"));
    });

    [Fact]
    public async Task The_only_waiting_record_is_named()
    {
        await using ConsumerScene scene = await StartWithRecordsAsync();
        await CrashAsync(scene, (0, 10), (1, 9), (2, 10));

        await CrashRepeatedlyAsync(scene);

        JsonElement problem = (await scene.ReadPageAsync()).GetProperty("problem");
        Assert.StartsWith("jobs 1@9 is the only record that waits", problem.Show("remedy"));
        Assert.EndsWith("skip=9&topic=jobs&partition=1", problem.GetProperty("action").Show("link"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task With_several_waiting_records_the_finding_says_that_it_cannot_tell(bool hasCommits)
    {
        await using ConsumerScene scene = await StartWithRecordsAsync();
        if (hasCommits)
        {
            await CommitAllAsync(scene, 0);
        }

        await CrashRepeatedlyAsync(scene);
        JsonElement page = await scene.ReadPageAsync();

        JsonElement problem = page.GetProperty("problem");
        Assert.EndsWith("without committing jobs 0@0, jobs 1@0, jobs 2@0.", problem.Show("message"));
        Assert.Matches("cannot tell which record it fails on", problem.Show("remedy"));
        Assert.Equal("-", problem.Show("action"));
        Assert.Equal(["0", "1", "2"], page.ShowAll("stuckAt", "partition"));
    }

    [Fact]
    public async Task After_a_skip_the_partitions_that_waited_are_not_blamed()
    {
        await using ConsumerScene scene = await StartWithRecordsAsync();
        await CrashAsync(scene, (1, 7));
        await CrashRepeatedlyAsync(scene);
        Assert.Equal(3, (await scene.ReadPageAsync()).GetProperty("stuckAt").GetArrayLength());
        for (int run = 0; run < 6; run++)
        {
            await CrashAsync(scene);
        }

        await scene.Http.JsonAsync("POST", $"{Page}/skip", new { topic = Topic, partition = 1, offset = 7 });

        Assert.Empty((await scene.ReadPageAsync()).ShowAll("stuckAt", "partition"));
        Assert.NotEqual("rebalance-loop", CodeOf(await scene.ReadPageAsync()));
    }

    [Fact]
    public async Task Between_two_runs_the_page_has_the_partitions_without_a_commit()
    {
        await using ConsumerScene scene = await StartWithRecordsAsync();
        await CrashAsync(scene, (1, 7));

        JsonElement page = await scene.ReadPageAsync();

        Assert.Equal("0", page.Show("memberCount"));
        Assert.Equal(["0 - 10", "1 7 10", "2 - 10"], page.ShowAll("partitions", "partition", "offset", "end"));
    }

    private static string CodeOf(JsonElement page) => page.Show("problem") == "-" ? "" : page.GetProperty("problem").Show("code");

    private static async Task<ConsumerScene> StartWithRecordsAsync()
    {
        ConsumerScene scene = await StartAsync();
        await scene.Fixture.CreateTopicAsync(Topic, partitions: 3);
        for (int partition = 0; partition < 3; partition++)
        {
            await scene.Fixture.ProduceAsync(Topic, partition, [.. Enumerable.Repeat("x", 10)]);
        }

        return scene;
    }

    /// <summary>One request for all partitions, as an automatic commit is.</summary>
    private static async Task CommitAllAsync(ConsumerScene scene, long offset)
    {
        var offsets = Enumerable.Range(0, 3).ToDictionary(index => new TopicPartition(Topic, index), _ => offset);
        await scene.Fixture.Client.CommitOffsetsAsync("billing", offsets);
        scene.Clock.Advance(TimeSpan.FromSeconds(1));
    }

    private static async Task CrashRepeatedlyAsync(ConsumerScene scene)
    {
        for (int run = 0; run < 3; run++)
        {
            await CrashAsync(scene);
        }
    }

    /// <summary>A member fetches all partitions, as libraries do ahead of the application, and is lost after its commits.</summary>
    private static async Task CrashAsync(ConsumerScene scene, params (int Partition, long Offset)[] commits)
    {
        var member = new TestMember(scene.Fixture, "billing", "worker") { SessionMs = 20_000 };
        await member.HoldAsync(Topic, 0, 1, 2);
        for (int partition = 0; partition < 3; partition++)
        {
            await member.FetchAsync(Topic, 0, partition: partition);
        }

        scene.Clock.Advance(TimeSpan.FromMilliseconds(100));
        foreach ((int partition, long offset) in commits)
        {
            await member.CommitAsync(Topic, partition, offset);
        }

        scene.Clock.Advance(TimeSpan.FromSeconds(21));
        await scene.Http.UntilAsync(Page, group => group.Show("memberCount") == "0");
        scene.Clock.Advance(TimeSpan.FromMilliseconds(100));
    }

    /// <summary>Takes its partitions in a random order and ends at one record. The seed chooses its protocol and when it commits.</summary>
    private sealed class FailingApplication(ConsumerScene scene, Random random, int[] ends, (int Partition, int Offset) bad)
    {
        private readonly int[] _committed = new int[ends.Length];
        private readonly bool _isClassic = random.Next(2) == 0;
        private readonly bool _closes = random.Next(2) == 0;
        private readonly double _commitChance = random.Next(2) == 0 ? 1 : 0.3;
        private int _runs;

        public (int Partition, int Offset) Bad => bad;

        public async Task RunAsync()
        {
            int[] all = [.. Enumerable.Range(0, ends.Length)];
            var member = new TestMember(scene.Fixture, "billing", $"worker{_runs++}") { SessionMs = 20_000 };
            await (_isClassic ? member.HoldAsync(Topic, all) : member.BeatAsync(Topic));
            foreach (int partition in all)
            {
                await member.FetchAsync(Topic, _committed[partition], partition: partition);
            }

            int[] positions = [.. _committed];
            for (int partition = Next(); (partition, positions[partition]) != bad; partition = Next())
            {
                positions[partition]++;
                scene.Clock.Advance(TimeSpan.FromMilliseconds(100));
                if (random.NextDouble() < _commitChance)
                {
                    await member.CommitAsync(Topic, partition, positions[partition]);
                    _committed[partition] = positions[partition];
                }
            }

            // A group without any commit that closes properly counts as a cache loader.
            if (_closes && _committed.Sum() > 0)
            {
                await member.LeaveAsync();
            }

            scene.Clock.Advance(TimeSpan.FromSeconds(21));
            await scene.Http.UntilAsync(Page, group => group.Show("memberCount") == "0");
            scene.Clock.Advance(TimeSpan.FromMilliseconds(100));

            int Next() => random.GetItems(Array.FindAll(all, each => positions[each] < ends[each]), 1)[0];
        }
    }
}
