using Compat.Platform.Processes;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Sources;

/// <summary>Reads the values that a broker starts with as their authors intend: lists that end with a comma, and paths with quotes or <c>~</c>.</summary>
internal static class SettingValues
{
    /// <summary>The assignment with the intended value.</summary>
    /// <param name="assignment">What the user wrote.</param>
    /// <param name="paths">Expands paths; null leaves them as they are.</param>
    /// <param name="warnings">Gets a line if a path stays literal.</param>
    public static ConfigAssignment Interpret(ConfigAssignment assignment, UserPaths? paths, List<string>? warnings = null)
    {
        if (SettingNames.Find(assignment.Name) is not { } definition)
        {
            return assignment;
        }

        bool isList = definition.Type == ConfigType.List;
        string value = isList ? ConfigText.WithoutTrailingCommas(assignment.Value) : assignment.Value;
        if (paths is null || !definition.IsPath)
        {
            return assignment with { Value = value };
        }

        string[] literal = isList ? ConfigText.SplitList(value) : [value.Trim()];
        string[] intended = [.. (isList ? ConfigText.SplitLoosely(UserPaths.Unquote(value.Trim())) : literal).Select(paths.Expand)];

        // Earlier releases took such a path literally, and their data must stay in use.
        if (literal.Except(intended).FirstOrDefault(paths.Exists) is { } existing)
        {
            warnings?.Add($"{assignment.Name} ({assignment.Origin}) is taken literally, because {Path.GetFullPath(existing)} exists; move it to use {string.Join(',', intended)}");
            return assignment with { Value = value };
        }

        return assignment with { Value = string.Join(',', intended) };
    }
}
