namespace Compat.Simulation;

internal static class Unreached
{
    public static IReadOnlyDictionary<string, string> Reasons { get; } = new Dictionary<string, string>();
}
