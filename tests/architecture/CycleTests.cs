namespace Compat.Architecture.Tests;

/// <summary>One rule for every project of src: folders with the same parent do not depend on each other.</summary>
public class CycleTests
{
    public static TheoryData<string> Projects => Layers.Projects;

    [Theory]
    [MemberData(nameof(Projects))]
    public void No_folders_form_a_cycle(string project) =>
        Rule.Holds(
            FolderGraph.Cycles(Repository.FilesUnder($"src/{project}", ".cs").Select(path => (path, File.ReadAllText(Repository.PathOf(path))))),
            "These folders depend on each other. Move the code to the higher folder, or let the lower one declare what it needs.");

    [Theory]
    [InlineData("using P.A;\nnamespace P.C;\ninternal class C(A a);", true)]
    [InlineData("namespace P.C;\ninternal class C { const int N = P.A.A.N; }", true)]
    [InlineData("using P.A;\nnamespace P.C;\ninternal class C { int N => Next().Twice(); }", true)]
    [InlineData("using P.A;\nnamespace P.C;\ninternal class C { string N => $\"{A.N}\"; }", true)]
    [InlineData("namespace P.C;\ninternal class C { int A => 1; }", false)]
    [InlineData("using P.A;\nnamespace P.C;\n// A\ninternal class C { string N => \"A\"; }", false)]
    public void A_cycle_through_three_folders_is_found(string last, bool isCycle)
    {
        (string, string)[] files =
        [
            ("P/Deep/A/A.cs", "using P.B;\nnamespace P.A;\npublic static class A { public static int Twice(this B b) => 2; }"),
            ("P/Deep/B/Inner/B.cs", "using P.C;\nnamespace P.B;\npublic readonly record struct B(C C);"),
            ("P/Deep/C/C.cs", last),
        ];

        Assert.Equal(isCycle ? 3 : 0, FolderGraph.Cycles(files).Count());
    }
}
