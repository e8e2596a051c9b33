using Compat.Checking.Histories;
using Compat.Checking.Reports;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;
using static Compat.Checking.Tests.Planted;

namespace Compat.Checking.Tests.Verdicts;

public sealed class ErrorPathTests
{
    private const string Dead = "orders.dead";

    private static readonly CheckOptions Declared = Options with { DeadLetters = [Dead] };

    /// <summary>The second sample only gets a dead letter.</summary>
    private static History WithUsualLetters => Outputs(0, 2).AlsoIn(Dead, 1, 3);

    [Fact]
    public void Valid_input_needs_its_output_after_a_registry_outage()
    {
        History diverted = Outputs(0, 1, 2).AlsoIn(Dead, 3);
        History rejected = Outputs(0, 1, 2).Change(3, input => input with { State = InputState.Rejected });
        Assert.Equal("DeadLettered Failure", Summary(diverted.Judged("registry-down", options: Declared)));
        Assert.Equal("DeadLettered Failure", Summary(diverted.Judged("registry-down")));
        Assert.Equal("DeadLettered Failure", Summary(rejected.Judged("registry-down")));
        Assert.Equal("Lost Failure", Summary((Outputs(0, 1, 2) with { UnreadableDeadLetters = 1 }).Judged("registry-down")));
        Assert.Equal("DeadLettered Note", Summary(Complete.AlsoIn(Dead, 3).Judged("registry-down", options: Declared)));
        Assert.Empty(WithUsualLetters.Judged("registry-down", WithUsualLetters, Declared));
    }

    [Fact]
    public void Input_in_an_unknown_topic_is_not_judged_because_another_service_may_retry_it() =>
        Assert.Equal("DeadLettered Unknown", Summary(Outputs(0, 1, 2).AlsoIn("later", 3).Judged("registry-down")));

    [Fact]
    public void Input_without_its_usual_dead_letter_is_lost_unless_something_replaces_it()
    {
        History without = Outputs(0, 2).AlsoIn(Dead, 1);
        Assert.Equal("Lost Failure", Summary(without.Judged(baseline: WithUsualLetters)));
        Assert.Empty(without.AlsoIn("other-dlq", 3).Judged(baseline: WithUsualLetters));
        Assert.Empty(without.AlsoIn("invoices", 3).Judged(baseline: WithUsualLetters));
        Assert.Empty(without.Judged(baseline: WithUsualLetters, options: Options with { IgnoredTopics = [Dead] }));
    }

    [Theory]
    [InlineData(1, true, "Lost Failure")]
    [InlineData(1, false, "NotJudged Unknown")]
    [InlineData(2, true, "")]
    public void Dead_letters_of_poison_records_are_counted(int letters, bool isCommitted, string expected)
    {
        History run = isCommitted ? Poisoned(letters) : Poisoned(letters).Uncommitted(3);
        Assert.Equal(expected, Summary(new Judge(run, new Baseline(Complete, Options), new() { OwedLetters = 2 }, Options).Decide()));
    }

    [Fact]
    public void Lost_dead_letters_of_poison_records_are_named_beside_lost_inputs()
    {
        History run = Poisoned(letters: 1) with { Sightings = Outputs(0).Sightings };
        List<Finding> findings = new Judge(run, new Baseline(Complete, Options), new() { OwedLetters = 2 }, Options).Decide();
        Assert.Equal(["1 of 2 records lost", "1 dead letter of poison records lost"], findings.Select(each => TitleOf(each, run)));
    }

    [Fact]
    public void Input_with_both_its_output_and_a_dead_letter_is_noted()
    {
        History both = Complete.AlsoIn(Dead, 3);
        History rejected = Complete.Change(3, input => input with { State = InputState.Rejected });
        Assert.All([both.Judged(options: Declared), both.Judged(), rejected.Judged()], findings =>
        {
            Assert.Equal("DeadLettered Note", Summary(findings));
            Assert.Equal("1 of 4 records both processed and dead-lettered", TitleOf(findings[0], both));
            Assert.Contains("A redrive would repeat the work", findings[0].Evidence);
        });
        Assert.Empty(both.Judged(options: Options with { IgnoredTopics = [Dead] }));
        Assert.Empty(Complete.AlsoIn("log", 3).Judged());
    }

    [Fact]
    public void Dead_letter_beside_a_complete_state_is_noted_unless_the_sample_always_gets_one()
    {
        CheckOptions options = Declared with { State = "query" };
        History usual = Outputs().AlsoIn(Dead, 1, 3) with { State = ["2"] };
        Finding finding = Assert.Single(usual.AlsoIn(Dead, 2).Judged(baseline: usual, options: options));
        Assert.Equal(2, Assert.Single(finding.Inputs).Number);
        Assert.StartsWith("The state is complete", finding.Evidence);
        Assert.Empty(new Judge(usual, new Baseline(usual, options), new(), options).DecideWithoutFaults());
    }

    [Fact]
    public void Output_with_a_dead_letter_without_faults_is_noted_only_in_that_run()
    {
        History usual = Complete.AlsoIn(Dead, 1, 3);
        Assert.Equal("DeadLettered Note", Summary(new Judge(usual, new Baseline(usual, Declared), new(), Declared).DecideWithoutFaults()));
        Assert.Empty(usual.Judged(baseline: usual, options: Declared));
    }

    [Fact]
    public void Dead_letter_after_a_part_of_the_work_is_explained_first()
    {
        History run = Outputs(0, 1, 3).AlsoIn("shipments", 0, 1).AlsoIn(Dead, 2, 3);
        Finding finding = Assert.Single(run.Judged(baseline: Complete.AlsoIn("shipments", 0, 1, 2, 3), options: Declared));
        Assert.Equal([3, 2], finding.Inputs.Select(input => input.Number));
        Assert.Contains("a part of its outputs in invoices", finding.Evidence);
    }

    [Fact]
    public void Dead_letter_of_an_input_that_needs_no_output_is_noted()
    {
        Finding finding = Assert.Single(Outputs(0, 2).AlsoIn(Dead, 3).Judged(baseline: Outputs(0, 2), options: Declared));
        Assert.Equal($"The record is valid, but the application wrote it to {Dead}.", finding.Evidence);
    }

    [Fact]
    public void Run_with_a_needless_dead_letter_outweighs_one_with_a_duplicate_but_not_a_warning()
    {
        int weight = Complete.AlsoIn(Dead, 3).Judged()[0].Weight;
        History duplicate = Outputs(0, 0, 1, 2, 3);
        Assert.InRange(weight, duplicate.Judged()[0].Weight + 1, duplicate.Judged("restart")[0].Weight - 1);
    }

    [Fact]
    public void Advice_names_no_dead_letter_topic_that_is_the_input_or_already_declared()
    {
        History redriver = Complete with { InputTopic = Dead, Client = Planted.Client with { Reads = [Dead] } };
        History retried = (redriver with { Sightings = Outputs(0, 1, 2).Sightings }).AlsoIn(Dead, 3);
        Assert.DoesNotContain("--dead-letters", Assert.Single(retried.Judged(baseline: redriver)).Evidence);

        History stuck = Outputs(0, 1, 2).AlsoIn(Dead, 3).Uncommitted(3);
        Assert.DoesNotContain("--dead-letters", Assert.Single(stuck.Judged("registry-down", options: Declared)).Evidence);
    }

    [Fact]
    public void Repeated_dead_letters_are_not_owed()
    {
        var baseline = new Baseline(Complete, Options);
        Assert.Equal(2, baseline.LettersOwedAfter(Poisoned(letters: 3)));
        Assert.Equal(1, baseline.LettersOwedAfter(Poisoned(letters: 2) with { HasExited = true }));
    }

    [Fact]
    public void Only_dead_letter_topics_and_the_applications_own_retry_topics_are_error_paths()
    {
        ClientFacts client = Planted.Client with { Reads = ["orders", "again"], Writes = ["invoices", "again", "log", Dead] };
        History run = Complete.AlsoIn("again", 0).AlsoIn("log", 0).AlsoIn(Dead, 0, 1) with { Client = client };
        Assert.Equal(
            [new("again", ErrorReason.Failure), new(Dead, ErrorReason.Failure), new ErrorPath(Dead, ErrorReason.Sample)],
            ErrorPath.In(run, new Baseline(WithUsualLetters, Options)));
    }

    private static History Poisoned(int letters) => Outputs(0, 1).Change(2, Spoil).Change(3, Spoil) with
    {
        RecordsWithoutId = new Dictionary<string, int> { [Dead] = letters, ["log"] = 1 },
    };

    private static string TitleOf(Finding finding, History run) => FindingReport.Of(finding, run, library: null).Title;

    private static Input Spoil(Input input) => input with { Poison = "a null value" };

    private static string Summary(List<Finding> findings) => string.Join(", ", findings.Select(each => $"{each.Verdict} {each.Level}"));
}
