namespace Compat.Testing.Tests;

/// <summary>
/// The samples run by the command of their README. In the configuration of these tests, the broker is built already.
/// A sample restores the broker's projects, so the gate does not run it while the release is being built.
/// </summary>
[Trait("Needs", "Release")]
public class SampleTests
{
    [Theory]
    [InlineData("orders")]
    public async Task The_tests_of_a_sample_pass(string sample)
    {
        string output = await ChildProcess.DotnetAsync(Path.Combine(Paths.Repository, "samples", sample), ["test", "--configuration", "Release", "--nologo"]);

        Assert.True(output.Contains("Passed!", StringComparison.Ordinal), output);
    }
}
