using System.Diagnostics;
using Compat.Testing.Tests.Clients;

namespace Compat.Testing.Tests.Recipes;

/// <summary>A defect that a recipe must find, and what its failure must say.</summary>
internal sealed record FaultyTwin(Defect Defect, string Cause);

/// <summary>The result of one run. Its problem is null if a correct application passed, or if a twin failed for its cause.</summary>
internal sealed record Verdict(string Test, string Circumstances, TimeSpan Duration, string? Problem)
{
    public bool IsWrong => Problem is not null;

    public override string ToString() => $"{Test} ({Circumstances}): {Problem}";
}

/// <summary>A test of the guide, and the defects that it must find.</summary>
internal sealed record Recipe(Func<TestKafka, Shop, Task> Test, FaultyTwin[] Twins, int Brokers = 1, bool StopsShop = false)
{
    public string Name => Test.Method.Name.Replace("Async", "", StringComparison.Ordinal);

    /// <summary>Runs on a new cluster, against the correct application or a twin.</summary>
    public async Task<Verdict> RunAsync(ShopStyle style, FaultyTwin? twin = null)
    {
        var watch = Stopwatch.StartNew();
        Exception? failure = await Record.ExceptionAsync(() => GuideRecipes.RunAsync(Test, twin?.Defect ?? Defect.None, Brokers, style));
        if (twin is null)
        {
            return new Verdict(Name, style.ToString(), watch.Elapsed, failure?.ToString());
        }

        bool isFound = failure is not null && failure.Message.Contains(twin.Cause, StringComparison.Ordinal);
        string? problem = isFound ? null : $"It should fail with '{twin.Cause}'. {failure?.ToString() ?? "It passed."}";
        return new Verdict($"{Name}, {twin.Defect}", style.ToString(), watch.Elapsed, problem);
    }
}
