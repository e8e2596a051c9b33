using System.Diagnostics;
using System.Text.Json;
using Compat.Load.CommandLine;
using Compat.Load.Measure;
using Compat.Load.Model;
using Compat.Load.Report;
using Spectre.Console;

namespace Compat.Load.Tests;

public class FiguresTests
{
    [Fact]
    public void The_median_is_the_middle_and_of_an_even_number_the_mean_of_the_middle_two()
    {
        Assert.Equal(3, Median.Of([9, 1, 3]));
        Assert.Equal(2.5, Median.Of([4, 1, 2, 3]));
        Assert.Throws<ArgumentException>(() => Median.Of([]));
    }

    [Fact]
    public void A_trend_tells_a_steady_rise_from_saw_teeth()
    {
        Trend flat = new(), rising = new();
        for (var i = 0; i < 300; i++)
        {
            var tooth = i % 10;
            flat.Add(1000 + tooth);
            rising.Add(1000 + tooth + (i / 3.0));
        }

        Assert.InRange(flat.RisePercent(0), -0.1, 0.1);
        Assert.InRange(rising.RisePercent(0), 9, 10);
        Assert.InRange(rising.RisePercent(0.5), 4, 5);
        Assert.InRange(rising.LastThirdToFirst(), 1.06, 1.07);
        Assert.Throws<InvalidOperationException>(() => new Trend().RisePercent(0));
        Assert.Throws<InvalidOperationException>(() => new Trend().LastThirdToFirst());
    }

    [Fact]
    public void A_late_generator_counts_its_lateness_as_latency()
    {
        var pacer = new Pacer(1_000_000);
        var first = pacer.WaitForNext();
        var late = Stopwatch.StartNew();
        while (late.ElapsedMilliseconds < 5)
        {
            // The generator is held up for five milliseconds; the pace goes on without it.
        }

        var second = pacer.WaitForNext();

        Assert.InRange(Stopwatch.GetElapsedTime(first, second), TimeSpan.FromMicroseconds(0.9), TimeSpan.FromMicroseconds(1.1));
    }

    [Fact]
    public void A_step_forgets_its_warm_up_and_keeps_its_failures()
    {
        var step = new Step("acknowledged");
        step.Record(Stopwatch.GetTimestamp(), 10);
        step.Fail("refused");
        step.Reset();
        step.Add(2, 20);

        Assert.Equal((2, 20, 1), (step.Count, step.Bytes, step.Failures));
        Assert.Equal(0, step.Milliseconds(99));
        Assert.Equal("refused", step.LastFailure);
    }

    [Fact]
    public void The_summary_line_is_the_one_scripts_parse()
    {
        var line = PerfTestSummary.Of(Result());

        Assert.Matches(
            @"^1000 records sent, 500\.000000 records/sec \(0\.05 MB/sec\), [\d.]+ ms avg latency, [\d.]+ ms max latency, \d+ ms 50th, \d+ ms 95th, \d+ ms 99th, \d+ ms 99\.9th\.$",
            line);
    }

    [Fact]
    public void The_json_line_is_one_line_that_holds_the_figures()
    {
        var line = JsonLine.Of("ours", Result());

        Assert.DoesNotContain('\n', line);
        using var document = JsonDocument.Parse(line);
        Assert.Equal("ours", document.RootElement.GetProperty("target").GetString());
        Assert.Equal(1000, document.RootElement.GetProperty("steps")[0].GetProperty("count").GetInt64());
        Assert.Equal(500, document.RootElement.GetProperty("steps")[0].GetProperty("ratePerSecond").GetDouble());
    }

    [Fact]
    public async Task Records_that_are_acknowledged_after_the_measured_time_do_not_raise_the_rate()
    {
        var scenario = new BackloggedScenario();
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(TextWriter.Null) });

        var result = await ScenarioRunner.RunAsync(
            scenario, "unused", Options.Parse([]), LoadSimulation.KeepConstant(1, TimeSpan.Zero, TimeSpan.Zero), new LiveLine("slow", console));

        var step = scenario.Steps[0];
        Assert.InRange(result.Count(step), 1, step.Count - BackloggedScenario.Backlog);
        Assert.Equal(result.Count(step) / result.Elapsed.TotalSeconds, result.RatePerSecond(step));
        Assert.StartsWith($"{result.Count(step)} records sent", PerfTestSummary.Of(result), StringComparison.Ordinal);
        using var document = JsonDocument.Parse(JsonLine.Of("slow", result));
        var reported = document.RootElement.GetProperty("steps")[0];
        Assert.Equal(result.Count(step), reported.GetProperty("count").GetInt64());
        Assert.InRange(reported.GetProperty("bytes").GetInt64(), 0, step.Bytes - BackloggedScenario.Backlog);
        Assert.Equal(1, reported.GetProperty("failures").GetInt64());
    }

    private static ScenarioResult Result()
    {
        var scenario = new CountingScenario();
        scenario.Only.Add(1000, 100_000);
        return new ScenarioResult(scenario, TimeSpan.FromSeconds(2), null, null);
    }

    /// <summary>Like a producer with a full queue: most acknowledgements, and one failure, arrive after the stop.</summary>
    private sealed class BackloggedScenario : CountingScenario
    {
        public const long Backlog = 100_000;

        public override async Task RunAsync(LoadContext context, int copy)
        {
            while (!context.Stop.IsCancellationRequested)
            {
                Only.Add(1, 1);
                await Task.Yield();
            }

            Only.Add(Backlog, Backlog);
            Only.Fail("timed out");
        }
    }

    private class CountingScenario : Scenario
    {
        public CountingScenario() => Only = AddStep("acknowledged");

        public Step Only { get; }

        public override string Name => "counting";

        public override string Summary => "";

        public override Task RunAsync(LoadContext context, int copy) => Task.CompletedTask;
    }
}
