using Compat.Tools.Producing;

namespace Compat.Tools.Tests;

/// <summary>A simulated load of 300 records a second on three partitions. Each has a member that commits at its own times.</summary>
public sealed class LoadVerdictTests
{
    private const int PollsPerSecond = 4;
    private const int PartitionRate = 100;

    private static readonly LoadPlan Plan = new() { Rate = 3 * PartitionRate, Duration = 30, Group = "billing" };

    [Theory]
    [InlineData(1000, 1, false, "")]
    [InlineData(1000, 5, false, "")]
    [InlineData(85, 5, true, "lag-grew")]
    [InlineData(30, 5, true, "not-caught-up lag-grew")]
    public void The_verdict_follows_the_speed_and_not_the_commit_interval(int speed, int commitSeconds, bool grew, string failures)
    {
        LoadReport report = Simulate(Plan, commitSeconds, (_, now) => speed * now);

        Assert.Equal(failures, CodesOf(report));
        Assert.Equal(grew, report.ToJson()["lagGrew"]);
        Assert.Empty(report.Warnings());
        Assert.InRange((double)report.ToJson()["committedRate"]! / (3 * Math.Min(speed, PartitionRate)), 0.85, 1.15);
    }

    [Fact]
    public void A_given_limit_accepts_a_backlog_with_a_warning()
    {
        LoadReport report = Simulate(Plan with { MaxCatchUp = 100 }, 5, (_, now) => 30 * now);

        Assert.Empty(report.Failures());
        Assert.Contains("does not sustain 300", Assert.Single(report.Warnings()));
    }

    [Fact]
    public void A_stuck_partition_is_named()
    {
        LoadReport report = Simulate(Plan, 5, (partition, now) => partition == 1 ? 0 : 1000 * now);

        Assert.EndsWith("A lag of 3000 remains in partition 1.", report.Failures().First().Message);
        Assert.Equal(1, report.ToJson()["slowestPartition"]);
        Assert.True((bool?)report.ToJson()["lagGrew"]);
    }

    [Fact]
    public void One_pause_is_no_growth() =>
        Assert.Empty(Simulate(Plan, 1, (_, now) => PartitionRate * (now is > 27 and < 29 ? 27 : now)).Failures());

    [Fact]
    public void A_group_that_stops_is_not_called_steady() =>
        Assert.Null(Simulate(Plan, 1, (_, now) => PartitionRate * Math.Min(now, 10)).ToJson()["lagGrew"]);

    [Fact]
    public void Deleted_records_are_no_progress_and_two_commits_give_no_rate()
    {
        var progress = new GroupProgress([new(0, end: 10, committed: 4)]);
        progress.Observe(1, [new(0, Target: 50, Committed: 12, LogStart: 40)], endedAt: null);
        progress.Observe(2, [new(0, Target: 50, Committed: 50, LogStart: 40)], endedAt: 1);

        Assert.Equal("records-deleted", CodesOf(new LoadReport(Plan with { Rate = 40 }, new("orders", 40, 1), progress)));
        Assert.Equal(6, progress.InitialLag);
        Assert.Null(progress.Commits.FindRate());
    }

    [Theory]
    [InlineData(9000, 31, "")]
    [InlineData(9000, 32, "sender-too-slow")]
    [InlineData(3, 0.2, "")]
    public void The_sender_must_reach_its_rate(int records, double seconds, string failures) =>
        Assert.Equal(failures, CodesOf(new LoadReport(Plan, new("orders", records, seconds), group: null)));

    [Fact]
    public void A_long_wait_can_still_fail_on_growth() =>
        Assert.Equal("lag-grew", CodesOf(Simulate(Plan with { MaxCatchUp = 100, FailsOnGrowth = true }, 5, (_, now) => 30 * now)));

    [Theory]
    [InlineData("small deficit", 1)]
    [InlineData("tiny deficit", 1)]
    [InlineData("late slowdown", 1)]
    [InlineData("late pause", 1)]
    [InlineData("rare commits", 50)]
    public void A_pass_that_cannot_judge_the_rate_warns(string behavior, int commitSeconds)
    {
        LoadReport report = Simulate(Plan, commitSeconds, (_, now) => behavior switch
        {
            "small deficit" => 96.5 * now,
            "tiny deficit" => 98.5 * now,
            "late slowdown" when now > 23 => 2300 + (30 * (now - 23)),
            "late pause" when now is > 20 and < 45 => 2000,
            _ => PartitionRate * now,
        });

        Assert.Empty(report.Failures());
        Assert.Null(report.ToJson()["lagGrew"]);
        Assert.Contains("does not show that group billing sustains 300", Assert.Single(report.Warnings()));
    }

    [Theory]
    [InlineData(600, 0L, false)]
    [InlineData(310, 0L, false)]
    [InlineData(600, null, false)]
    [InlineData(200, 0L, true)]
    public void A_backlog_that_is_read_partition_by_partition_is_growth_only_if_it_rises(int speed, long? committed, bool grew)
    {
        const int Backlog = 5000;
        var progress = new GroupProgress([new(0, Backlog, committed), new(1, Backlog, committed), new(2, Backlog, committed)]);
        for (int now = 1; now <= 20; now++)
        {
            long done = speed * (now - (now % 5));
            long target = Backlog + (PartitionRate * now);
            progress.Observe(now, Enumerable.Range(0, 3).Select(index => new PartitionPoll(index, target, OffsetOf(index))), endedAt: null);

            long? OffsetOf(int index) => done > index * Backlog ? Math.Min(Backlog, done - (index * Backlog)) : committed;
        }

        Assert.Equal(grew, progress.Commits.FindGrowth(progress.Backlog) == true);
    }

    [Fact]
    public void A_shrinking_backlog_counts_in_a_partition_that_has_not_committed_yet()
    {
        var progress = new GroupProgress([new(0, 1000, 0), new(1, 1000, 0)]);
        for (int now = 1; now <= 3; now++)
        {
            progress.Observe(now, [new(0, 1000 + now, 300 * now), new(1, 1000 + now, 100 * (now - 1))], endedAt: null);
        }

        Assert.False(progress.Commits.FindGrowth(progress.Backlog));
    }

    private static string CodesOf(LoadReport report) => string.Join(' ', report.Failures().Select(failure => failure.Code));

    private static LoadReport Simulate(LoadPlan plan, int commitSeconds, Func<int, double, double> processed)
    {
        double end = plan.Duration!.Value;
        long[] commits = new long[3];
        var progress = new GroupProgress([new(0, 0, 0), new(1, 0, 0), new(2, 0, 0)]);
        for (int poll = 1; progress.CatchUpSeconds is null && poll <= (end + plan.CatchUpLimit) * PollsPerSecond; poll++)
        {
            double now = (double)poll / PollsPerSecond;
            long target = (long)(PartitionRate * Math.Min(now, end));
            foreach (int partition in Enumerable.Range(0, 3).Where(index => (poll + (7 * index)) % (commitSeconds * PollsPerSecond) == 0))
            {
                commits[partition] = Math.Min(target, (long)processed(partition, now));
            }

            progress.Observe(now, commits.Select((offset, index) => new PartitionPoll(index, target, offset)), now >= end ? end : null);
        }

        return new LoadReport(plan, new SentLoad("orders", plan.PlannedRecords!.Value, end), progress);
    }
}
