using System.Text.RegularExpressions;

namespace Compat.Server.Tests.Released.Behavior;

/// <summary>What every change of released behavior needs: a mark, and a test that shows the harm of the former result.</summary>
internal static class Justification
{
    private static readonly Lazy<string[]> TestFiles = new(() =>
        Directory.GetFiles(Path.Combine(Paths.Repository, "tests"), "*Tests*.cs", SearchOption.AllDirectories));

    /// <summary>Null if the mark is valid and the test exists.</summary>
    public static string? FindProblem(string mark, string test)
    {
        if (mark is not ("corrected" or "security"))
        {
            return $"the mark must be corrected or security, not \"{mark}\"";
        }

        // The comparison itself passes with any declared result.
        if (test.Split('.') is not [var type, var method] || type is nameof(ReleasedBehaviorTests) or nameof(BehaviorRulesTests))
        {
            return $"\"{test}\" must be the CLASS.METHOD of a test that shows the former harm";
        }

        var declaration = new Regex($@"\]\s+public (async )?(void|Task) {Regex.Escape(method)}\(");
        bool exists = TestFiles.Value.Any(path => Path.GetFileName(path).Split('.')[0] == type && declaration.IsMatch(File.ReadAllText(path)));
        return exists ? null : $"the test {test} does not exist";
    }
}
