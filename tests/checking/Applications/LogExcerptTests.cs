using Compat.Checking.Applications;

namespace Compat.Checking.Tests.Applications;

public sealed class LogExcerptTests
{
    private const string Start = "[compat check, 0 s] The application was started.\n";
    private const string Stop = "[compat check, 9 s] The application was sent SIGTERM.\n";

    [Fact]
    public void Cause_is_shown_instead_of_stack_frames_and_the_shutdown()
    {
        string log = $"{Start}{Lines("INFO")}Caused by: no type\n{Lines("ERROR")}{Lines("\tat")}{Stop}{Lines("Caused by: closing")}";
        List<string> lines = LogExcerpt.Of(log);
        Assert.Equal(10, lines.Count);
        Assert.Equal("Caused by: no type", lines[0]);
        Assert.All(lines.Skip(1), line => Assert.StartsWith("ERROR", line));
    }

    [Fact]
    public void Repeated_message_appears_once_and_without_colors() => Assert.Equal(
        ["bad order chk0a1b2c3d4e5f at 9"], LogExcerpt.Of("\e[31mbad\e[0m order chk0a1b2c3d4e5f at 9\nbad order chkff1b2c3d4e50 at 10\n"));

    [Fact]
    public void Instance_after_a_restart_is_shown() => Assert.Contains("port in use", LogExcerpt.Of($"{Start}{Stop}{Start}port in use\n"));

    private static string Lines(string start) => string.Concat("ghijklmnopqrstuvwxyz".Select(letter => $"{start} {letter}\n"));
}
