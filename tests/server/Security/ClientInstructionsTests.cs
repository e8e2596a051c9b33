using System.Diagnostics;
using Compat.Platform.Shells;
using Compat.Server.Secure;
using Compat.Text;

namespace Compat.Server.Tests.Security;

/// <summary>What <c>--secure</c> prints is pasted into shells, files and programs.</summary>
public class ClientInstructionsTests
{
    private const string Authority = "/Users/ann/Library/Application Support/compat/certificates/ca.pem";

    [Theory]
    [InlineData("alice")]
    [InlineData("o'brien $HOME `id` \"x\" \\ *")]
    public async Task A_shell_hands_the_words_over_as_they_are(string user)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "There is no sh.");
        string command = Find("librdkafka: ", user)["kcat".Length..];
        using Process shell = Process.Start(new ProcessStartInfo("sh", ["-c", $"printf '%s\\n' {command}"]) { RedirectStandardOutput = true })!;
        string[] words = (await shell.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken)).Split('\n');

        Assert.Contains($"ssl.ca.location={Authority}", words);
        Assert.Contains($"sasl.username={user}", words);
    }

    [Theory]
    [InlineData("alice", "alice")]
    [InlineData("Jürgen \"x\" \\", "Jürgen \\\"x\\\" \\\\")]
    public void Java_reads_the_properties_as_they_are(string user, string quoted)
    {
        string text = Find("Java, in client.properties:\n", user);
        Dictionary<string, string> read = JavaProperties.Read(text).ToDictionary(entry => entry.Name, entry => entry.Value);

        Assert.True(text.All(char.IsAscii));
        Assert.Equal(Authority, read["ssl.truststore.location"]);
        Assert.Equal("localhost:9092", read["bootstrap.servers"]);
        Assert.EndsWith($" required username=\"{quoted}\" password=\"PASSWORD\";", read["sasl.jaas.config"], StringComparison.Ordinal);
    }

    [Fact]
    public void The_kcat_command_quotes_an_IPv6_address() => Assert.Contains(
        new ClientInstructions("[::1]:9092", "ca.pem", "alice", ShellQuoting.ForSh).All,
        text => text.Contains("kcat -L -b '[::1]:9092' -X", StringComparison.Ordinal));

    [Fact]
    public void Windows_has_backslashes_in_its_paths()
    {
        string[] all = [.. new ClientInstructions("localhost:9092", @"C:\Users\Ann Lee\ca.pem", "alice", ShellQuoting.ForWindows).All];

        Assert.Contains(all, text => text.EndsWith(@"ssl.truststore.location=C:\\Users\\Ann Lee\\ca.pem", StringComparison.Ordinal));
        Assert.Contains(all, text => text.Contains(@" -X ""ssl.ca.location=C:\Users\Ann Lee\ca.pem"" ", StringComparison.Ordinal));
        Assert.Contains(all, text => text.Contains(@"ssl_cafile='C:\\Users\\Ann Lee\\ca.pem'", StringComparison.Ordinal));
        Assert.All(
            ["C#", "JavaScript", "Go"],
            language => Assert.Contains(@"""C:\\Users\\Ann Lee\\ca.pem""", all.Single(text => text.StartsWith(language, StringComparison.Ordinal)), StringComparison.Ordinal));
    }

    private static string Find(string beginning, string user) =>
        new ClientInstructions("localhost:9092", Authority, user, ShellQuoting.ForSh).All.Single(text => text.StartsWith(beginning, StringComparison.Ordinal))[beginning.Length..];
}
