namespace Compat.Testing.Tests;

/// <summary>The package in a test project for .NET 8. Net8.props makes one of the tests beside this file.</summary>
[Trait("Needs", "Packages")]
public class PackageTests
{
    [Fact]
    public async Task It_works_on_NET_8()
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

        // The recipes run there too; how the page shows them does not depend on the runtime.
        string output = await ChildProcess.DotnetAsync(
            Paths.SourceFolder(), ["run", "--configuration", "Release", "--property:ForNet8=true", "--", "-class-", typeof(Recipes.PageTests).FullName!]);

        Assert.Matches("Total: [1-9][0-9]*, Errors: 0, Failed: 0", output);
    }
}
