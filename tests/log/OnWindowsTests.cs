using Compat.Log.Tests.Model;
using Compat.Log.Tests.Moving;

namespace Compat.Log.Tests;

// Most log tests run once, under the stricter file rules of Windows. A move renames directories with open files, which takes other steps on
// Windows and can be interrupted at other points. So these tests run under both sets of rules.
#pragma warning disable SA1402 // One line each.

public class MoveOnWindowsTests : MoveTests
{
    protected bool IsWindows { get; } = TestPlatform.Windows();

    [Fact]
    public void The_platform_reaches_the_tests() => Assert.True(TestPlatform.IsWindows);
}

public class InterruptedMoveOnWindowsTests : InterruptedMoveTests
{
    protected bool IsWindows { get; } = TestPlatform.Windows();
}

public class CrashWhileMovingOnWindowsTests : CrashWhileMovingTests
{
    protected bool IsWindows { get; } = TestPlatform.Windows();
}

public class CrashWhileMovingInWindowsFolderTests : CrashWhileMovingTests
{
    protected override bool IsWindowsFolder => true;
}
