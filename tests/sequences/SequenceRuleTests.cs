namespace Compat.Sequences.Tests;

public class SequenceRuleTests
{
    private static readonly Sequence[] Recorded = SequenceFiles.Read(SequenceFiles.KafkaFolder);

    [Fact]
    public void The_plans_have_every_recorded_kind_of_step_with_valid_arguments() => Assert.All(Family.All, family =>
    {
        Step[] planned = [.. Enumerable.Range(1, 10).SelectMany(seed => family.Plan(seed, 150).Steps)];
        var recorded = Recorded.Where(sequence => sequence.Family == family.Name).SelectMany(sequence => sequence.Steps);

        Assert.Empty(recorded.Select(step => step.Name).Except(planned.Select(step => step.Name)));
        Assert.All(planned, step => family.Bind(step));
    });

    // Version 0.6.0 moved the start without an expired record, which made consumers skip keys.
    [Theory]
    [InlineData("[]", -2, true)]
    [InlineData("[]", -1, false)]
    [InlineData("""[[5,"k","0",-1]]""", -1, false)]
    public void A_later_log_start_is_tolerated_only_if_a_record_has_expired(string ourRecords, int hour, bool passes)
    {
        Step compact = new("clean", Json.Parse("""{"settings":{"cleanup.policy":"compact"}}"""));
        Step expire = new("clean", Json.Parse("""{"settings":{"cleanup.policy":"delete","retention.ms":5400000}}"""));
        Json kafka = Json.Parse($$"""{"start":0,"end":6,"records":[[5,"k","0",{{hour}}]]}""");
        Json ours = Json.Parse($$"""{"start":5,"end":6,"records":{{ourRecords}}}""");

        Assert.Equal(passes, new Difference(new("cleanup", 1, [compact, expire], [kafka, kafka]), 1, ours).Passes);
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(2, false)]
    public void An_earlier_log_start_is_tolerated_only_where_a_deletion_has_put_it(int ourStart, bool passes)
    {
        Step compact = new("clean", Json.Parse("""{"settings":{"cleanup.policy":"compact"}}"""));
        Json[] kafka = [Json.Of(new { Start = 3, End = 6 }), Json.Of(new { Start = 5, End = 6 })];

        Assert.Equal(passes, new Difference(new("cleanup", 1, [Step.Of("trim"), compact], kafka), 1, Json.Of(new { Start = ourStart, End = 6 })).Passes);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void A_tolerated_difference_that_ends_a_sequence_passes_only_at_its_last_step(int index, bool passes)
    {
        Step step = Step.Of("advance", new { member = "m" });
        Json failure = Json.Of(new { Error = ErrorCode.UnknownServerError });

        Difference difference = new(new("consumer", 1, [step, step], [failure, failure]), index, Json.Of(new { Error = ErrorCode.None }));

        Assert.NotNull(difference.Tolerance);
        Assert.Equal(passes, difference.Passes);
    }

    [Fact]
    public void A_recording_omits_an_unsteady_query_and_ends_before_another_unsteady_step()
    {
        Sequence plan = new("log", 1, [Step.Of("create"), Step.Of("fetch"), Step.Of("produce"), Step.Of("retry"), Step.Of("consume")], []);

        Sequence agreed = SequenceRecorder.Agreed(plan, Json.Parse("[1,2,3,4,5]").Items, Json.Parse("[1,0,3,0,5]").Items);

        Assert.Equal(["create", "produce"], agreed.Steps.Select(step => step.Name));
        Assert.Equal("[1,3]", Json.Of(agreed.Answers).ToString());
    }
}
