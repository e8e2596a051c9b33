namespace Compat.Tests;

/// <summary>The processes that must keep running, each with the test or fixture that depends on it.</summary>
internal static class WatchedProcesses
{
    private static readonly Dictionary<ChildProcess, string> Owners = [];

    public static void Add(ChildProcess process)
    {
        // The chaos command starts brokers outside any test.
        if (CurrentScopes() is not [var owner, ..])
        {
            return;
        }

        lock (Owners)
        {
            Owners[process] = owner;
        }
    }

    public static void Remove(ChildProcess process)
    {
        lock (Owners)
        {
            Owners.Remove(process);
        }
    }

    /// <summary>A process of the current test or its fixtures that has exited, if there is one.</summary>
    public static ChildProcess? FindExited()
    {
        lock (Owners)
        {
            return Owners.Keys.FirstOrDefault(process => process.HasExited && CurrentScopes().Contains(Owners[process]));
        }
    }

    // The innermost comes first. A fixture starts before there is a test.
    private static string[] CurrentScopes()
    {
        ITestContext context = TestContext.Current;
        string?[] scopes = [context.Test?.UniqueID, context.TestClass?.UniqueID, context.TestCollection?.UniqueID, context.TestAssembly?.UniqueID];
        return [.. scopes.OfType<string>()];
    }
}
