using Compat.Brokers.Logging;
using Compat.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Compat.Server.Tests.Hosting;

/// <summary>No text in a message or an exception can forge a log line.</summary>
public sealed class LineLoggerTests
{
    private const string Forged = "2026-01-01 00:00:00.000 INFO  Stopped";

    [Theory]
    [InlineData("a\nb\r\nc\td", @"a\nb\r\nc\td")]
    [InlineData("\u001b[2J\0\u007f\u0085", @"\u001B[2J\u0000\u007F\u0085")]
    [InlineData("a\u2028b\u202Ec", @"a\u2028b\u202Ec")]
    [InlineData(@"C:\Jürgen 日本", @"C:\Jürgen 日本")]
    public void Control_characters_in_a_message_are_escaped(string message, string expected) =>
        Assert.EndsWith($" WARN  {expected}", Assert.Single(Log(message, exception: null)), StringComparison.Ordinal);

    [Fact]
    public void Messages_of_an_exception_and_its_causes_are_escaped()
    {
        string[] lines = Log("failed", new InvalidOperationException($"a\n{Forged}", new IOException($"b\n{Forged}")));

        Assert.Equal([$@"System.InvalidOperationException: a\n{Forged}", $@" ---> System.IO.IOException: b\n{Forged}"], lines[1..]);
    }

    [Fact]
    public async Task The_log_is_complete_when_the_process_ends()
    {
        using var directory = new TemporaryDirectory();
        using var output = new StringWriter();
        string[] arguments = ["--override", "unknown=1", "--override", "listeners=PLAINTEXT://127.0.0.1:0", "--override", $"log.dirs={directory.Path}"];
        await File.WriteAllTextAsync(Path.Combine(directory.Path, "meta.properties"), "version=9\n", TestContext.Current.CancellationToken);

        Assert.Equal(1, await BrokerProcess.RunAsync(arguments, output, TextWriter.Null));
        Assert.Contains("Unknown configuration unknown", output.ToString(), StringComparison.Ordinal);
    }

    private static string[] Log(string message, Exception? exception)
    {
        using var output = new StringWriter();
        using var provider = new LineLoggerProvider(TextWriter.Synchronized(output), TimeProvider.System, new LoggerLevels(LogLevel.Information));
        provider.CreateLogger("test").Log(LogLevel.Warning, default, message, exception, (text, _) => text);
        Eventually.Holds(() =>
        {
            provider.Dispose();
            return output.GetStringBuilder().Length > 0;
        });
        return output.ToString().Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);
    }
}
