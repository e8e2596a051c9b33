using Compat.Tools.Producing;

namespace Compat.Tools.Tests;

/// <summary>A simulated load of 100 records a second for 30 seconds.</summary>
public sealed class OutputVerdictTests
{
    private static readonly LoadPlan Plan = new() { Rate = 100, Duration = 30, Outputs = ["invoices"], MaxP99 = 0.2 };

    [Theory]
    [InlineData(30, 2, "")]
    [InlineData(31, 2, "p99-exceeded")]
    [InlineData(31, 0.2, "")]
    [InlineData(31, 0.2001, "p99-exceeded")]
    public void One_output_in_a_hundred_may_exceed_the_limit(int slow, double seconds, string failures)
    {
        OutputReport report = Simulate(Plan, input => input < slow ? seconds : 0.05);

        Assert.Equal(failures, CodesOf(report));
        Assert.Equal(50.0, report.ToJson()["p50Ms"]);
    }

    [Theory]
    [InlineData(null, "outputs-missing")]
    [InlineData(0.99, "outputs-missing")]
    [InlineData(1.0, "")]
    public void Missing_outputs_fail_above_the_accepted_share(double? percent, string failures) =>
        Assert.Equal(failures, CodesOf(Simulate(Plan with { MaxMissing = percent }, input => input % 100 == 0 ? null : 0.05)));

    [Fact]
    public void A_service_at_half_the_rate_shows_its_own_rate_and_a_rising_latency()
    {
        OutputReport report = Simulate(Plan, input => input / 100.0);

        string[] rows = GroupSetup.Rows(string.Join('\n', report.Lines()));
        Assert.Equal(50.0, report.ToJson()["rate"]);
        Assert.Equal("0 s 400 0 1990 3950 3990", rows[5]);
        Assert.Equal("28 s 200 0 29000 30000 30000", rows[^1]);
    }

    [Fact]
    public void A_paced_pass_without_a_latency_limit_warns() =>
        Assert.Contains("rate was not judged", Assert.Single(Simulate(Plan with { MaxP99 = null }, _ => 0.05).Warnings()));

    [Fact]
    public void A_backlog_that_passes_as_filtered_gets_a_warning()
    {
        OutputReport report = Simulate(Plan with { MaxMissing = 50, MaxP99 = 60 }, input => input < 2000 ? input / 50.0 : null);

        Assert.Contains("may be a backlog", Assert.Single(report.Warnings()));
    }

    [Fact]
    public void A_service_that_stops_does_not_pass_silently_as_a_filter()
    {
        LoadPlan plan = Plan with { MaxMissing = 50 };

        Assert.Contains("last 1000 inputs", Assert.Single(Simulate(plan, input => input < 2000 ? 0.05 : null).Warnings()));
        Assert.Empty(Simulate(plan, input => input % 300 < 200 ? 0.05 : null).Warnings());
    }

    [Fact]
    public void A_slow_reader_and_an_open_transaction_are_named()
    {
        var ledger = new OutputLedger(window: 1) { ReaderDelaySeconds = 2, BlockedPartition = "invoices-0" };
        ledger.AddInput(0);

        var report = new OutputReport(Plan, ledger, 1);

        Assert.Contains("read outputs up to 2", Assert.Single(report.Warnings()));
        Assert.Contains("open transaction hides records in invoices-0", Assert.Single(report.Failures()).Message);
    }

    [Theory]
    [InlineData(true, 2, "")]
    [InlineData(false, 3, "outputs-missing outputs-untracked")]
    public void An_output_from_before_the_window_answers_no_other_input(bool wasAnswered, int missing, string failures)
    {
        var ledger = new OutputLedger(window: 2);
        ledger.AddInput(0);
        ledger.AddOutput("out", wasAnswered ? [0] : [], 0);
        ledger.AddInput(1);
        ledger.AddInput(2);

        ledger.AddOutput("out", [0], 2);

        Assert.Equal(missing, ledger.Missing);
        Assert.Equal(failures, CodesOf(new OutputReport(Plan with { MaxMissing = 99 }, ledger, 3)));
    }

    private static string CodesOf(OutputReport report) => string.Join(' ', report.Failures().Select(failure => failure.Code));

    private static OutputReport Simulate(LoadPlan plan, Func<int, double?> latencyOf)
    {
        var ledger = new OutputLedger(window: 100);
        for (int input = 0; input < plan.PlannedRecords; input++)
        {
            double scheduledAt = input / plan.Rate!.Value;
            ledger.AddInput(scheduledAt);
            if (latencyOf(input) is { } latency)
            {
                ledger.AddOutput("out", [input], scheduledAt + latency);
            }
        }

        return new OutputReport(plan, ledger, plan.Duration!.Value);
    }
}
