using Compat.Brokers.Clients;
using Compat.Operations.States;
using Compat.Seeding.Sources;

namespace Compat.Seeding.Saving;

/// <summary>The result of a save or a restore.</summary>
/// <param name="Summary">What the state has.</param>
/// <param name="Warnings">Lines for the user.</param>
public sealed record StateReport(string Summary, IReadOnlyList<string> Warnings)
{
    /// <summary>Whether a restore leaves out a part of the file. The first warnings name it.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Adds a list to the summary, unless it is empty.</summary>
    internal StateReport Mention(string subject, IReadOnlyCollection<string> names) =>
        names.Count == 0 ? this : this with { Summary = $"{Summary} ({subject} {SeedText.List(names, max: 10)})" };

    internal static StateReport Of(SavedState state, IEnumerable<string> warnings)
    {
        string topics = Wording.Count(state.Topics.Count, "topic");
        string partitions = Wording.Count(state.Topics.Sum(topic => topic.Partitions.Count), "partition");
        return new StateReport($"{topics}, {partitions} and {Wording.Count(state.Groups.Count, "group")}", [.. warnings]);
    }
}
