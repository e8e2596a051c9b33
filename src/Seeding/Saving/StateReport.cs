using Compat.Brokers.Clients;
using Compat.Operations.States;

namespace Compat.Seeding.Saving;

/// <summary>The result of a save or a restore.</summary>
/// <param name="Summary">What the state has.</param>
/// <param name="Warnings">Lines for the user.</param>
public sealed record StateReport(string Summary, IReadOnlyList<string> Warnings)
{
    internal static StateReport Of(SavedState state, IEnumerable<string> warnings)
    {
        string topics = Wording.Count(state.Topics.Count, "topic");
        string partitions = Wording.Count(state.Topics.Sum(topic => topic.Partitions.Count), "partition");
        return new StateReport($"{topics}, {partitions} and {Wording.Count(state.Groups.Count, "group")}", [.. warnings]);
    }
}
