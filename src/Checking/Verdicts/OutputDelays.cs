using Compat.Checking.Histories;
using Compat.Checking.Setup;

namespace Compat.Checking.Verdicts;

/// <summary>Measures how late outputs are. Waits count from the last progress, so the time behind other inputs must not count.</summary>
internal static class OutputDelays
{
    public static TimeSpan WithoutQueueing(History history) =>
        Durations.Longest(history.Sightings.GroupBy(seen => seen.Place).SelectMany(place => DelaysOf(place, history.Inputs)));

    private static IEnumerable<TimeSpan> DelaysOf(IEnumerable<Sighting> outputs, IReadOnlyList<Input> inputs)
    {
        var byNumber = inputs.ToDictionary(input => input.Number);
        Dictionary<Input, TimeSpan> firstOutputs = [];
        TimeSpan previous = TimeSpan.Zero;
        foreach (Sighting seen in outputs.Where(seen => byNumber.ContainsKey(seen.Input)).OrderBy(seen => seen.At))
        {
            // An input has left the queue once a later one of its partition has an output.
            Input input = byNumber[seen.Input];
            TimeSpan dequeued = firstOutputs.Where(other => input.Precedes(other.Key)).Select(other => other.Value).Append(previous).Min();
            yield return seen.At - Durations.Longest(input.SentAt, dequeued);
            firstOutputs.TryAdd(input, seen.At);
            previous = seen.At;
        }
    }
}
