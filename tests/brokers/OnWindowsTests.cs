using Compat.Brokers.Tests.Groups;
using Compat.Brokers.Tests.Handlers;
using Compat.Brokers.Tests.Hosting;
using Compat.Log.Tests;

namespace Compat.Brokers.Tests;

// The tests in which a broker renames or deletes files run again under the file rules of Windows.
#pragma warning disable SA1402 // One line each.

public class TopicAdministrationOnWindowsTests : TopicAdministrationTests
{
    protected bool IsWindows { get; } = TestPlatform.Windows();

    [Fact]
    public void The_platform_reaches_the_tests() => Assert.True(TestPlatform.IsWindows);
}

public class CompactionOnWindowsTests : CompactionTests
{
    protected bool IsWindows { get; } = TestPlatform.Windows();
}

public class KafkaDirectoryOnWindowsTests : KafkaDirectoryTests
{
    protected bool IsWindows { get; } = TestPlatform.Windows();
}
