namespace Compat.Testing.Tests;

/// <summary>The package in a test project for .NET 8. Net8.props makes one of the tests beside this file.</summary>
public class PackageTests
{
    [Fact]
    [Trait("Needs", "Packages")]
    public async Task It_works_on_NET_8()
    {
        // The page's form does not depend on the runtime. The recipe for typed views is quick, so it runs here.
        await RunAsync("-class-", typeof(Recipes.PageTests).FullName!, "-trait-", "Needs=Time");
    }

    [Fact]
    [Trait("Needs", "Release")]
    public Task Its_slow_tests_pass_on_NET_8() => RunAsync("-trait", "Needs=Time");

    private static async Task RunAsync(params string[] filter)
    {
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable("COMPAT_PACKAGES")))
        {
            Assert.Skip("COMPAT_PACKAGES does not name a folder that release.cs filled");
        }

        // Another package of the same version may have been installed before.
        string installed = Path.Combine(Paths.SourceFolder(), "../../artifacts/net8/packages/compat.testing");
        if (Directory.Exists(installed))
        {
            Directory.Delete(installed, recursive: true);
        }

        string output = await ChildProcess.DotnetAsync(Paths.SourceFolder(), ["run", "--configuration", "Release", "--property:ForNet8=true", "--", .. filter]);

        Assert.Matches("Total: [1-9][0-9]*, Errors: 0, Failed: 0", output);
    }
}
