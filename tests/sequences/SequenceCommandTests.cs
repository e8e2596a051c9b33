namespace Compat.Sequences.Tests;

public class SequenceCommandTests
{
    [Fact]
    public async Task A_broker_that_refuses_a_second_member_fails_the_replay()
    {
        SystemFeatures.RequireSignals();
        var seeds = SequenceFiles.Read(SequenceFiles.KafkaFolder).Where(sequence => sequence.Family == "classic").Select(sequence => sequence.Seed).ToList();

        string report = await RunAsync(1, "replay", "classic", "--seeds", $"{seeds[0]}-{seeds[2]}", "--override", "group.max.size=1");

        Assert.Matches("(?s)FAILED: classic seed .*replayed: .*GROUP_MAX_SIZE_REACHED", report);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task A_new_recording_of_Compat_replays()
    {
        SystemFeatures.RequireSignals();
        using TemporaryDirectory folder = new();

        await RunAsync(0, "record", "--seeds", "1", "--steps", "20", "--recordings", folder.Path);

        Sequence[] recorded = SequenceFiles.Read(folder.Path);
        Assert.Equal(Family.All.Count, recorded.Length);
        Assert.All(recorded, sequence => Assert.Contains(sequence.Answers, answer => answer.IsObject));
    }

    [Theory]
    [InlineData("replay log --seeds 999999", 2, "has no sequence")]
    [InlineData("replay logs", 2, "no family 'logs'")]
    [InlineData("record --seeds 9-1", 2, "not a range")]
    [InlineData("record --kafka", 2, "needs a value")]
    [InlineData("record --kafka missing", 1, "kafka-server-start.sh does not exist")]
    public async Task A_command_that_would_compare_nothing_fails(string line, int exitCode, string message) =>
        Assert.Contains(message, await RunAsync(exitCode, line.Split(' ')), StringComparison.Ordinal);

    private static async Task<string> RunAsync(int expectedExitCode, params string[] arguments)
    {
        using StringWriter output = new();
        int exitCode = await SequenceCommand.RunAsync(arguments, output);
        Assert.True(exitCode == expectedExitCode, $"exit code {exitCode}: {output}");
        return output.ToString();
    }
}
