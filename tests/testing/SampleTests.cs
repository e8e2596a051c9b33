using Compat.Testing.Tests.Recipes;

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

    [Fact]
    public async Task The_tests_of_the_sample_and_the_README_fail_for_broken_twins()
    {
        using var directory = new TemporaryDirectory();
        string copy = directory.Path;
        CopyWithTwins(copy);
        await ChildProcess.DotnetAsync(copy, ["build", "--configuration", "Release", "--nologo"]);

        await Task.WhenAll(
        [
            RunAsync(copy, "Correct.OrderTests.*", twin: "", "Total: 1, Errors: 0, Failed: 0"),
            RunAsync(copy, "Broken.OrderTests.*", twin: "", "without idempotence"),
            .. SampleTwin.All.Select(twin => RunAsync(copy, $"Orders.Tests.OrdersTests.{twin.Test}", twin.Test, twin.Cause)),
        ]);
    }

    private static void CopyWithTwins(string copy)
    {
        string sample = Path.Combine(Paths.Repository, "samples", "orders");
        foreach (string folder in new[] { "", "Orders", "Orders.Tests" })
        {
            Directory.CreateDirectory(Path.Combine(copy, folder));
            foreach (FileInfo file in new DirectoryInfo(Path.Combine(sample, folder)).GetFiles())
            {
                string text = File.ReadAllText(file.FullName).Replace("../../../src", Path.Combine(Paths.Repository, "src"), StringComparison.Ordinal);
                text = SampleTwin.All.Where(twin => twin.File == file.Name).Aggregate(text, (source, twin) => twin.ApplyTo(source));
                File.WriteAllText(Path.Combine(copy, folder, file.Name), text);
            }
        }

        string tests = Path.Combine(copy, "Orders.Tests");
        Assert.Equal(SampleTwin.All.Length, File.ReadLines(Path.Combine(tests, "OrdersTests.cs")).Count(line => line.Trim() == "[Fact]"));
        string printed = string.Join('\n', PageTests.CodeOf("src/Testing/README.md"));
        string broken = printed.Replace("EnableIdempotence = true", "EnableIdempotence = false", StringComparison.Ordinal);
        File.WriteAllText(Path.Combine(tests, "Correct.cs"), $"namespace Correct;\n{printed}");
        File.WriteAllText(Path.Combine(tests, "Broken.cs"), $"namespace Broken;\n{broken}");
    }

    private static async Task RunAsync(string copy, string method, string twin, string expected)
    {
        string tests = Path.Combine(copy, "Orders.Tests", "bin", "Release", "net10.0", "Orders.Tests.dll");
        var result = await ChildProcess.RunAsync("dotnet", [tests, "-method", method, "-noColor"], new Dictionary<string, string> { [SampleTwin.Variable] = twin });

        Assert.True(result?.Output.Contains(expected, StringComparison.Ordinal), $"{method} should print '{expected}': {result}");
    }
}
