using Compat.Checking.Histories;
using Compat.Checking.Verdicts;
using static Compat.Checking.Tests.Planted;

namespace Compat.Checking.Tests.Verdicts;

public sealed class AnswerTests
{
    private const int Inputs = 12;
    private const int AfterFault = 9;

    [Theory]
    [InlineData("""{"payment": {"result": "approved"}}""", """payment.result has "declined", and had "approved" without""")]
    [InlineData("chk0123456789ab|approved", "word 2 has declined, and had approved without")]
    public void Changed_answer_is_a_note_unless_the_user_asks_for_a_failure(string usual, string evidence)
    {
        History baseline = Answering(_ => usual);
        History run = Answering(input => input == AfterFault ? usual.Replace("approved", "declined", StringComparison.Ordinal) : usual);

        Finding finding = Assert.Single(run.Judged(baseline: baseline, options: Options with { IsStrict = true }));
        Assert.Equal(Level.Note, finding.Level);
        Assert.Equal(AfterFault, Assert.Single(finding.Inputs).Number);
        Assert.Contains(evidence, finding.Evidence);
        Assert.Equal(Level.Failure, Assert.Single(run.Judged(baseline: baseline, options: Options with { NeedsSameAnswers = true })).Level);
    }

    [Fact]
    public void Times_counters_and_process_ids_are_not_compared()
    {
        History baseline = Answering(input => $"12:30 {input} pid-7");
        Assert.Empty(Answering(input => input < AfterFault ? $"12:30 {input} pid-8" : "12:31 0 pid-9").Judged(baseline: baseline));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    public void Refusal_counts_only_at_the_first_attempt(int attempts, int changes)
    {
        History run = Complete.Change(1, input => input with { IsRefused = true, Attempts = attempts });
        Assert.Equal(changes, AnswerComparison.InResponses(run).Count());
    }

    private static History Answering(Func<int, string> answer) => Complete with
    {
        Inputs = [.. Enumerable.Range(0, Inputs).Select(input => new Input(input, input % 2, 0, input) { State = InputState.Committed })],
        Sightings = [.. Enumerable.Range(0, Inputs)
            .Select(input => new Sighting(input, "invoices", 0, input, TimeSpan.Zero) { Answer = Answer.Of(answer(input), 1, 0) })],
    };
}
