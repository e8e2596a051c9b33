using static Compat.Checking.Tests.Program.CheckCall;

namespace Compat.Checking.Tests.Program;

[Trait("Needs", "Time")]
public sealed class ExistingRowTests
{
    private const string Prepare = """grep -o '"value":{"id":"[^"]*' | grep -o 'chk.*' >"$TABLE.known" """;

    [Theory]
    [InlineData("""grep -Ff "$TABLE.known" "$TABLE" """, 0, "45 had 1 output in the results")]
    [InlineData("""cat "$TABLE.known" """, 2, "Select only the rows that the application has updated")]
    public async Task Prepared_rows_have_the_ids_of_the_inputs_and_are_no_results_yet(string results, int exitCode, string text)
    {
        using var check = new CheckCall();
        string[] options = ["--env", "TABLE={dir}/rows", "--prepare", Prepare, "--results", results];
        await check.RunAsync(exitCode, [.. Only("no-faults"), .. options, .. Worker()]);
        Assert.Contains(text, check.Output);
    }

    [Fact]
    public async Task Records_that_only_the_preparation_writes_give_no_pass()
    {
        Programs.Require("kcat");
        using var check = new CheckCall();
        string[] options = ["--env", "TABLE={dir}/rows", "--prepare", """kcat -P -b "$KAFKA_BOOTSTRAP_SERVERS" -t created"""];
        await check.RunAsync(2, [.. Only("no-faults"), .. options, .. Worker()]);
        Assert.Contains("All outputs came from --prepare", check.Output);
    }

    [Fact]
    public async Task State_that_another_copy_repairs_gives_no_strict_pass()
    {
        using var check = new CheckCall { Samples = """{"value": {"order": 1}}""" };
        string[] options = ["--env", "TABLE={dir}/rows", "--state", """sort -u "$TABLE" """, "--count", "21"];
        await check.RunAsync(2, [.. Only("kill-after-commit"), .. options, .. Worker("commits-first")]);
        Assert.Matches("kill-after-commit +not-judged .* --state cannot show a loss", check.Output);
    }
}
