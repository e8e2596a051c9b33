using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Scenarios;

/// <summary>The output that a run's fault hits.</summary>
/// <param name="Place">Its place; null for any.</param>
/// <param name="Position">Its position among one input's outputs in that place, from 1.</param>
internal sealed record OutputTarget(string? Place, int Position = 1)
{
    // Each position costs a run. Longer series usually come from one loop, perhaps with a closing event.
    private const int LeadingPositions = 3;

    /// <summary>The first outputs of an input in a place, and its last.</summary>
    public static IEnumerable<OutputTarget> SeriesIn(string place, Baseline baseline)
    {
        // How often an id recurs in shared records, such as snapshots, depends on later inputs.
        ILookup<int, Sighting> own = baseline.History.Sightings.Where(seen => seen.Place == place)
            .GroupBy(seen => (seen.Partition, seen.Offset))
            .Where(record => record.Count() == 1)
            .Select(record => record.Single())
            .ToLookup(seen => seen.Input);

        // Only these inputs are sent while a fault waits for its request.
        IReadOnlyList<Input> inputs = baseline.History.Inputs;
        IEnumerable<Input> exposed = inputs.Skip(InputPlan.WarmUp).Take(InputPlan.MainOf(inputs.Count) - InputPlan.Wave);
        int last = exposed.Select(input => Math.Min(own[input.Number].Count(), baseline.Fewest(input, place))).Append(1).Max();
        return Enumerable.Range(1, Math.Min(last, LeadingPositions)).Union([last]).Select(position => new OutputTarget(place, position));
    }
}
