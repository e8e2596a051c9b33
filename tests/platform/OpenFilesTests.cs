using System.Diagnostics;
using System.Globalization;
using Compat.Platform.Processes;

namespace Compat.Platform.Tests;

public class OpenFilesTests
{
    /// <summary>Docker and systemd give a process little and allow it more. The runtime asks for more by itself only when it is not compiled in.</summary>
    [Fact]
    public async Task A_lowered_limit_is_raised_to_what_is_allowed()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "prlimit(1) is Linux's");
        Programs.Require("prlimit");
        int allowed = OpenFiles.RaiseLimit();
        Assert.SkipUnless(allowed > 4000, $"only {allowed} files are allowed here");
        int lowered = allowed - 1000;
        using Process prlimit = Process.Start("prlimit", ["--pid", Environment.ProcessId.ToString(CultureInfo.InvariantCulture), $"--nofile={lowered}:"]);
        await prlimit.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(lowered, OpenFiles.Limit);

        Assert.Equal(allowed, OpenFiles.RaiseLimit());
        Assert.Equal(allowed, OpenFiles.Limit);
    }
}
