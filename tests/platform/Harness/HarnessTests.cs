using System.Collections.Concurrent;
using Xunit.Sdk;

namespace Compat.Platform.Tests.Harness;

/// <summary>The guarantees of the code in tests/shared.</summary>
public class HarnessTests
{
    public HarnessTests() => Programs.RequireShell("sh");

    [Fact]
    public async Task A_child_has_a_temporary_data_home()
    {
        (_, string home, _) = (await ChildProcess.RunAsync("sh", ["-c", "echo \"$COMPAT_DATA_HOME\""]))!.Value;

        Assert.StartsWith(Path.Combine(Path.GetTempPath(), "compat-test-home-"), home, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_fails_with_the_log_when_a_watched_process_exits()
    {
        ConcurrentQueue<string> lines = [];
        using ChildProcess process = ChildProcess.Start("sh", ["-c", "echo starting; echo broken >&2; exit 7"], lines.Enqueue).Watch(lines);

        FailException failure = await Assert.ThrowsAsync<FailException>(() => Wait.UntilAsync(() => false, "a start line"));

        Assert.EndsWith("exited with 7; its log:\nbroken\nstarting", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_sees_the_last_output_of_a_watched_process()
    {
        using ChildProcess process = ChildProcess.Start("sh", ["-c", "echo done >&2"]).Watch();

        await Wait.UntilAsync(() => process.ErrorText == "done", "the last line");
    }

    [Fact]
    public async Task A_wait_continues_after_the_test_kills_a_watched_process()
    {
        using ChildProcess process = ChildProcess.Start("sh", ["-c", "read line"]).Watch();
        int polls = 0;

        process.Kill();

        await Wait.UntilAsync(() => ++polls > 3, "further polls");
    }
}
