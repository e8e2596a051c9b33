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
