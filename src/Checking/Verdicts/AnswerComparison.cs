using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Setup;

namespace Compat.Checking.Verdicts;

/// <summary>An input that got only other answers than without faults.</summary>
internal sealed record ChangedAnswer(Input Input, string Evidence);

/// <summary>Compares the content of outputs. Only fields that depend on nothing but the sample count.</summary>
internal static class AnswerComparison
{
    private const int MaxValueLength = 80;

    public static List<ChangedAnswer> InOutputs(History run, Baseline baseline) =>
        [.. baseline.Places.SelectMany(place => InPlace(run, baseline, place)).DistinctBy(change => change.Input)];

    /// <summary>A repeated request does not count, because a service may refuse one that has taken effect.</summary>
    public static IEnumerable<ChangedAnswer> InResponses(History run) => run.Inputs
        .Where(input => input is { IsRefused: true, Attempts: 1 })
        .Select(input => new ChangedAnswer(input, $"The request {input.Response}, and was accepted without faults."));

    private static IEnumerable<ChangedAnswer> InPlace(History run, Baseline baseline, string place)
    {
        List<Answered> usual = AnswersIn(baseline.History, baseline, place);
        ILookup<int, Answered> copies = usual.ToLookup(each => each.Input.Sample);
        List<Answered> actual = AnswersIn(run, baseline, place).FindAll(each => copies.Contains(each.Input.Sample));
        foreach (string name in usual.SelectMany(each => each.Fields, (_, values) => values.Key).Distinct().Where(IsStable))
        {
            List<Answered> changed = actual.FindAll(each => Expected(each, name).Except(each.Fields[name]).Any());

            // A field that differs before the fault belongs to the run, as a process id does.
            if (changed.Exists(each => each.Input.Number < InputPlan.WarmUp))
            {
                continue;
            }

            foreach (Answered each in changed)
            {
                yield return new ChangedAnswer(
                    each.Input, $"In {place}, {name} has {Show(each.Fields[name])}, and had {Show(Expected(each, name))} without faults.");
            }
        }

        IEnumerable<string> Expected(Answered answered, string name) => copies[answered.Input.Sample].First().Fields[name];

        // Without copies, only a field that all samples share is known to be stable.
        bool IsStable(string name) => copies.Count < usual.Count ? copies.All(sample => Agree([.. sample], name)) : Agree(usual, name);
    }

    private static bool Agree(List<Answered> answers, string name) =>
        answers.TrueForAll(each => each.Fields[name].ToHashSet().SetEquals(answers[0].Fields[name]));

    private static List<Answered> AnswersIn(History history, Baseline baseline, string place)
    {
        var counts = new OutputCounts(history);
        return
        [
            .. from input in history.Inputs
               let outputs = counts.SightingsOf(input, place).ToList()
               where outputs.Count >= Math.Max(1, baseline.Fewest(input, place)) && outputs.TrueForAll(seen => seen.Answer is not null)
               select new Answered(input, outputs.SelectMany(seen => seen.Answer!.Fields).ToLookup(each => each.Name, each => each.Value)),
        ];
    }

    private static string Show(IEnumerable<string> values) => Wording.Shorten(Wording.List(values), MaxValueLength);

    private sealed record Answered(Input Input, ILookup<string, string> Fields);
}
