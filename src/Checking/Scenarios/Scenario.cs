using Compat.Checking.Running;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;
using Compat.Client.Admin;
using Compat.Platform.Processes;

namespace Compat.Checking.Scenarios;

/// <summary>One kind of failure: its fault, what it needs, and how its findings are read.</summary>
internal sealed record Scenario(string Name, string Description, Func<FaultRun, Task> Fault, params Need[] Needs)
{
    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("restart", $"{ProcessTree.StopRequestName} during the work", Faults.RestartAsync, Need.Work)
        {
            Reading = new() { Loss = Cause.CommitAtStop, Duplicate = Cause.NoCommitAtStop, WarnsOf = Verdict.Duplicated },
        },
        new("kill-before-output", "a crash before an output is written", Faults.KillBeforeOutputAsync, Need.Producer),
        new("kill-after-commit", "crashes directly after commits", Faults.KillAfterCommitAsync, Need.Commits),
        new("kill-before-commit", "a crash before a commit takes effect", Faults.KillBeforeCommitAsync, Need.Commits),
        new("response-lost", "an output is written, but its response is lost", Faults.LoseResponseAsync, Need.Producer)
        {
            Reading = new() { Loss = Cause.UncheckedDelivery, Duplicate = Cause.NoIdempotence, WarnsOf = Verdict.Duplicated },
        },
        new("output-retried", "an output fails with a temporary error", Faults.FailTemporarilyAsync, Need.Producer)
        {
            Reading = new() { Loss = Cause.UncheckedDelivery, WarnsOf = Verdict.Reordered },
        },
        new("output-refused", "an output fails with an error that clients do not retry", Faults.RefuseAsync, Need.Producer)
        {
            Reading = new() { Loss = Cause.UncheckedDelivery },
        },
        new("rebalance", "another member joins the group and leaves", Faults.RebalanceAsync, Need.Membership),
        new("evicted", "the member is removed just before its commit", Faults.EvictAsync, Need.Membership, Need.Commits),
        new("poison", "invalid records among the valid ones", Faults.PoisonAsync)
        {
            Reading = new() { Loss = Cause.SkippedWithPoison },
        },
        new("outage", "the application's database is unavailable", Faults.OutageAsync, Need.OutageCommand)
        {
            Reading = new() { Loss = Cause.SwallowedError },
        },
        new("leader-failover", "one of three brokers dies during the work", Faults.FailOverAsync, Need.Work)
        {
            Brokers = 3,
            Reading = new() { Loss = Cause.WeakAcks, Duplicate = Cause.NoIdempotence },
        },
        new("aborted-input", "inputs are aborted and then sent again", Faults.AbortInputsAsync, Need.OwnIsolation)
        {
            Reading = new() { Duplicate = Cause.ReadUncommitted },
        },
    ];

    public int Brokers { get; init; } = 1;

    public Reading Reading { get; init; } = new();
}

/// <summary>A condition without which a scenario is skipped.</summary>
internal sealed record Need(string SkipReason, Func<Baseline, CheckOptions, bool> IsMet)
{
    public static readonly Need Producer = new("there is no output topic", (baseline, _) => baseline.HasOutputTopic);
    public static readonly Need Commits = new("the application commits no offsets", (baseline, _) => baseline.Client.Group is not null);
    public static readonly Need Membership = new("the application joins no group", (baseline, _) => baseline.Client.GroupType is not null);
    public static readonly Need OutageCommand = new("it needs --outage", (_, options) => options.Outage is not null);

    public static readonly Need Work = new(
        "the application neither produces nor commits", (baseline, _) => baseline.HasOutputTopic || baseline.Client.Group is not null);

    public static readonly Need OwnIsolation = new(
        "a share group's isolation level is a setting of the cluster", (baseline, _) => baseline.Client.GroupType != GroupView.Share);
}
