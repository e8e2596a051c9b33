using static Compat.Checking.Tests.Program.CheckCall;

namespace Compat.Checking.Tests.Program;

[Trait("Needs", "Time")]
public sealed class ProgressTests
{
    [Fact]
    public async Task Missing_output_is_announced_during_its_wait_and_an_interruption_reports_it()
    {
        using var check = new CheckCall();
        string[] options = [.. Only("kill-before-output"), "--settle", "1h", "--junit", check.PathOf("check.xml")];
        ChildProcess process = check.Start([.. options, .. Worker("commits-first")]);
        await Wait.UntilAsync(() => check.Output.Contains("Estimate: about", StringComparison.Ordinal), "the estimate");
        await Wait.UntilAsync(() => check.Output.Contains("missing. Likely cause: Offsets", StringComparison.Ordinal), "the finding");

        process.Interrupt();

        Assert.True(await process.ExitsWithinAsync(Wait.Limit));
        Assert.Equal(130, process.ExitCode);
        check.AssertFinding("kill-before-output", "not-judged", fix: "");
        Assert.Contains("Provisional and not confirmed", File.ReadAllText(check.PathOf("check.xml")));
    }

    [Fact]
    public async Task Fail_fast_skips_the_scenarios_after_a_failure_among_few_inputs()
    {
        using var check = new CheckCall();
        string[] options = [.. Only("kill-before-commit", "poison"), "--fail-fast", "--count", "21", "--exactly-once"];
        await check.RunAsync(1, [.. options, .. Worker()]);
        Assert.Contains("1 of 21 records duplicated", check.Output);
        Assert.Matches("poison +skipped +--fail-fast", check.Output);
    }

    [Fact]
    public async Task Topic_whose_absence_ends_the_application_is_created()
    {
        using var check = new CheckCall();
        await check.RunAsync(0, [.. Only("no-faults"), .. Worker("needs-refunds")]);
        Assert.Contains("--create-topic refunds", check.Output);
    }
}
