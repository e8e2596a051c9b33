using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Compat.Wire.Generator.Tests;

/// <summary>A handler that implements versions 0 to 2 compiles only as long as its page has no later stable version.</summary>
public class RaisedVersionTests
{
    private const string Handler = """
        namespace Compat.Wire;

        public readonly struct ServedVersions<TRequest, TResponse>;

        public static class LendHandler
        {
            public static object Versions => Messages.LendRequest.UpToV2;
        }
        """;

    [Theory]
    [InlineData("0-2", "")]
    [InlineData("0-3", "latest unstable")]
    public void A_handler_of_all_stable_versions_compiles(string versions, string stability) => Assert.Empty(ErrorsOfHandler(versions, stability));

    [Fact]
    public void A_new_version_fails_the_build_and_says_what_to_do() => Assert.Contains(
        "07.Lend.kapi has version 3. Implement it in the handler, then name UpToV3.",
        Assert.Single(ErrorsOfHandler("0-3")).GetMessage(null),
        StringComparison.Ordinal);

    [Fact]
    public void Several_new_versions_fail_the_build() =>
        Assert.Contains("UpToV2", Assert.Single(ErrorsOfHandler("0-4")).GetMessage(null), StringComparison.Ordinal);

    // Only the handler's file is checked. The codecs need src/Wire, which this project does not reference.
    private static IEnumerable<Diagnostic> ErrorsOfHandler(string versions, string stability = "")
    {
        GeneratorRun run = new(("07.Lend.kapi", $"api 7 Lend on broker\nrequest {versions} {stability}\nresponse {versions}\n"));
        SyntaxTree handler = CSharpSyntaxTree.ParseText(Handler);
        CSharpCompilation compilation = CSharpCompilation.Create(
            "Handlers",
            [handler, CSharpSyntaxTree.ParseText(run.Source("07.Lend.g.cs"))],
            [MetadataReference.CreateFromFile(typeof(object).Assembly.Location)]);
        return compilation.GetSemanticModel(handler).GetDiagnostics().Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error);
    }
}
