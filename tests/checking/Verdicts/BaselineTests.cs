using Compat.Checking.Histories;
using Compat.Checking.Scenarios;
using Compat.Checking.Verdicts;
using static Compat.Checking.Tests.Planted;

namespace Compat.Checking.Tests.Verdicts;

public sealed class BaselineTests
{
    [Fact]
    public void Learned_outputs_exclude_dead_letters_changelogs_and_topics_that_the_application_reads()
    {
        History history = Complete.AlsoIn("orders.DLT", 0).AlsoIn("store-changelog", 0).AlsoIn("by-key", 0).AlsoIn("deadlines", 0);
        Assert.Equal(
            ["deadlines", "invoices"], new Baseline(history with { Client = Planted.Client with { Reads = ["by-key"] } }, Options).Places);
    }

    [Theory]
    [InlineData(1, 30)]
    [InlineData(55, 110)]
    public void Settling_time_is_twice_the_slowest_output_and_at_least_30_seconds(int delay, int settle)
    {
        History history = Complete with { Sightings = [new(0, "invoices", 0, 0, TimeSpan.FromSeconds(delay))] };
        Assert.Equal(settle, new Baseline(history, Options).Settle.TotalSeconds);
    }

    [Fact]
    public void Commit_interval_is_the_longest_gap_between_commits()
    {
        History history = Complete with { Steps = [Commit(25, 0), Commit(55, 1), Commit(56, 2)] };
        Assert.Equal(30, new Baseline(history, Options).CommitInterval.TotalSeconds);

        static Step Commit(int second, int offset) => new(TimeSpan.FromSeconds(second), StepKind.Commit, "", new(0, offset, offset + 1));
    }

    [Fact]
    public void Sample_whose_copies_only_sometimes_have_an_output_prevents_a_verdict() =>
        Assert.Contains("sample record 2 had 0 to 1 outputs", new Baseline(Outputs(0, 1, 2), Options).FindProblem());

    [Fact]
    public void Wrong_output_topic_is_explained_with_the_right_one() =>
        Assert.Contains("ids appeared in invoices", new Baseline(Complete, Options with { Outputs = ["bills"] }).FindProblem());

    [Fact]
    public void Answers_in_the_input_topic_count_with_the_advised_option()
    {
        History history = Outputs().AlsoIn("orders", 0, 1, 2, 3);
        Assert.Contains("use --output orders.", new Baseline(history, Options).FindProblem());
        Assert.Null(new Baseline(history, Options with { Outputs = ["orders"] }).FindProblem());
    }

    [Fact]
    public void Ignored_topic_is_not_advised_as_an_output()
    {
        string? problem = new Baseline(Complete, Options with { IgnoredTopics = ["invoices"] }).FindProblem();
        Assert.Contains("remove --ignore-topic invoices", problem);
        Assert.DoesNotContain("--output", problem);
    }

    [Fact]
    public void Service_is_not_advised_to_ignore_its_only_topic()
    {
        History history = Complete.AlsoIn(History.Results, 0, 1, 2, 3);
        var options = Options with { Send = "call", Results = "query" };
        Assert.Empty(new Baseline(history, options).IgnoreAdvice("invoices"));
        Assert.NotEmpty(new Baseline(history.AlsoIn("log", 0, 1, 2, 3), options).IgnoreAdvice("log"));
    }

    [Fact]
    public void Outputs_without_ids_are_explained_with_the_topics_in_use() =>
        Assert.Contains("read orders and wrote invoices", new Baseline(Outputs(), Options).FindProblem());

    [Fact]
    public void Faults_also_hit_topics_that_the_ids_only_pass_through()
    {
        History history = Complete.AlsoIn("by-key", 0, 2).AlsoIn("store-changelog", 0, 2).AlsoIn("orders.DLT", 1, 3);
        Assert.Equal(["invoices", "by-key"], new Baseline(history, Options with { Outputs = ["invoices"] }).Targets);
    }

    [Theory]
    [InlineData(1, false, "1")]
    [InlineData(2, false, "1,2")]
    [InlineData(9, false, "1,2,3,9")]
    [InlineData(9, true, "1")]
    public void Faults_hit_the_first_outputs_of_an_input_and_its_last(int outputs, bool sharesRecords, string positions)
    {
        List<Input> inputs = [.. Enumerable.Range(0, Options.Count).Select(number => new Input(number, 0, 0, number))];
        IEnumerable<Sighting> sightings =
            from input in inputs
            from offset in Enumerable.Range(sharesRecords ? 0 : input.Number * outputs, outputs)
            select new Sighting(input.Number, "invoices", 0, offset, TimeSpan.Zero);
        var baseline = new Baseline(Complete with { Inputs = inputs, Sightings = [.. sightings] }, Options);

        List<OutputTarget> targets = Scenario.All.Single(each => each.Name == "output-refused").TargetsFor(baseline);

        Assert.Equal(positions, string.Join(',', targets.Select(target => target.Position)));
    }

    [Fact]
    public void State_that_the_inputs_do_not_change_prevents_a_verdict()
    {
        Assert.Contains("did not change", new Baseline(Outputs(), Options with { State = "query" }).FindProblem());
        Assert.Null(new Baseline(Outputs() with { StateChanges = 1 }, Options with { State = "query" }).FindProblem());
    }

    [Theory]
    [InlineData("billing", "kill-after-commit")]
    [InlineData(null, "kill-after-input")]
    public void Application_without_output_topics_still_meets_a_crash(string? group, string scenario)
    {
        var baseline = new Baseline(Outputs() with { Client = new() { Group = group } }, Options);
        Assert.All(Scenario.All.Single(each => each.Name == scenario).Needs, need => Assert.True(need.IsMet(baseline, Options)));
    }

    [Fact]
    public void Service_that_writes_only_rows_gets_no_verdict()
    {
        var baseline = new Baseline(Outputs().AlsoIn(History.Results, 0, 1, 2, 3), Options with { Send = "call", Results = "query" });
        Assert.Contains("No id of a request appeared in a topic", baseline.FindProblem());
    }

    [Fact]
    public void Only_an_order_that_batching_cannot_explain_suggests_a_worker_pool()
    {
        History swapped = Outputs(0, 2, 1, 3);
        History batched = swapped with { Sightings = [.. swapped.Sightings.Select(seen => seen with { Partition = seen.Input % 2 })] };
        Assert.True(new Baseline(swapped, Options).MayHaveWorkerPool());
        Assert.False(new Baseline(batched, Options).MayHaveWorkerPool());
    }

    [Fact]
    public void Duplicate_in_a_log_topic_names_the_option_that_excludes_the_topic()
    {
        History usual = Complete.AlsoIn(History.Results, 0, 1, 2, 3);
        History repeated = usual.AlsoIn("invoices", 1);
        var options = Options with { Results = "query", IsExactlyOnce = true };
        Assert.Contains("--ignore-topic invoices", Assert.Single(repeated.Judged(baseline: usual, options: options)).Evidence);

        options = options with { IgnoredTopics = ["invoices"] };
        Assert.Empty(repeated.Judged(baseline: usual, options: options));
        Assert.Empty(new Baseline(usual, options).Targets);
    }

    [Fact]
    public void Regular_records_of_a_sink_count_beside_its_rows()
    {
        History history = Complete.AlsoIn(History.Results, 0, 1, 2, 3).AlsoIn("summaries", 3);
        Assert.Equal(["invoices", History.Results], new Baseline(history, Options with { Results = "query" }).Places);
    }
}
