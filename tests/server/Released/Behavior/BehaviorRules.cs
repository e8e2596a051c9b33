namespace Compat.Server.Tests.Released.Behavior;

/// <summary>Decides whether an observation keeps the behavior of all releases.</summary>
/// <param name="Releases">Each release's recording, by case.</param>
/// <param name="Corrections">The results that have changed on purpose.</param>
/// <param name="Conflicts">The cases in which no result serves both 0.4.0 and 0.5.0, each with a text that its message must contain.</param>
internal sealed record BehaviorRules(
    Dictionary<Version, Dictionary<string, Observation>> Releases, List<Correction> Corrections, Dictionary<string, string> Conflicts)
{
    /// <summary>The only release that a conflict can overrule. Releases after 0.5.0 must pass this comparison, so they add no conflict.</summary>
    public static readonly Version Overruled = new(0, 4, 0);

    public IEnumerable<string> FindBreaks(string name, Observation actual, Version? since = null)
    {
        Correction? correction = Corrections.Where(each => each.Case == name).MaxBy(each => each.Since);
        if (correction is not null && !actual.Keeps(correction.Result))
        {
            yield return $"Corrections.tsv has: {correction.Result}";
        }

        if (Conflicts.TryGetValue(name, out string? message) && !actual.Messages.Contains(message, StringComparison.Ordinal))
        {
            yield return $"Conflicts.tsv requires a message with: {message}";
        }

        foreach ((Version release, Dictionary<string, Observation> recording) in Releases.OrderBy(each => each.Key).Where(each => each.Key >= since))
        {
            bool isReplaced = release < correction?.Since || (release == Overruled && message is not null);
            if (!isReplaced && Compare(recording.GetValueOrDefault(name), actual) is { } difference)
            {
                yield return $"{release} {difference}";
            }
        }
    }

    /// <summary>Null if a program that relies on the recorded behavior still works.</summary>
    public static string? Compare(Observation? recorded, Observation actual)
    {
        if (recorded is null)
        {
            return "has no recording of this case";
        }

        if (recorded.IsRefusal)
        {
            return null;
        }

        if (!actual.Keeps(recorded.Result))
        {
            return $"had: {recorded.Result}";
        }

        string[] missing = recorded.MembersMissingIn(actual);
        return missing.Length == 0 ? null : $"also had the members: {string.Join(' ', missing)}";
    }
}
