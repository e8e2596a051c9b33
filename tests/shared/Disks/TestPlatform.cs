using Compat.Log.Tests.Faults;
using Compat.Platform.Files;

namespace Compat.Log.Tests;

/// <summary>The platform that a test's logs believe to be on. Its own files, as it looks at them and damages them, stay what they are.</summary>
internal static class TestPlatform
{
    private static readonly AsyncLocal<bool> IsWindowsHere = new();

    public static bool IsWindows => IsWindowsHere.Value;

    /// <summary>Has everything of this test that comes later run on Windows.</summary>
    /// <returns>True, so that a field can say it: those of a derived class are set before its base class begins.</returns>
    public static bool Windows()
    {
        IsWindowsHere.Value = true;
        return true;
    }

    /// <summary>The files as the broker has them on this platform. A scanner holds each new one until it was waited for.</summary>
    public static IStorage FilesOn(IStorage storage) => IsWindows ? FilesOnWindows(storage, out _) : storage;

    public static IStorage FilesOnWindows(IStorage storage, out WindowsRules rules)
    {
        rules = new WindowsRules(storage) { ScannerHolds = TimeSpan.FromMilliseconds(3) };
        return new WindowsStorage(rules, rules.Wait);
    }
}
