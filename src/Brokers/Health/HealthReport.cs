using System.Text;

namespace Compat.Brokers.Health;

/// <summary>One condition for serving clients.</summary>
/// <param name="Name">Its name in the report.</param>
/// <param name="RunAsync">Returns null if the condition holds, and otherwise the problem in one line.</param>
internal sealed record HealthCheck(string Name, Func<CancellationToken, ValueTask<string?>> RunAsync);

/// <summary>The results of the health checks.</summary>
/// <param name="IsHealthy">Whether every check passed.</param>
/// <param name="Text">One line for each check.</param>
public sealed record HealthReport(bool IsHealthy, string Text)
{
    /// <summary>Runs all checks in parallel, each for a limited time.</summary>
    internal static async Task<HealthReport> MakeAsync(IReadOnlyList<HealthCheck> checks, TimeSpan limit, TimeProvider time, CancellationToken cancellation)
    {
        string?[] problems = await Task.WhenAll(checks.Select(check => RunAsync(check, limit, time, cancellation)));
        StringBuilder text = new();
        for (int i = 0; i < checks.Count; i++)
        {
            text.Append(problems[i] is { } problem ? $"FAIL {checks[i].Name}: {problem}\n" : $"ok   {checks[i].Name}\n");
        }

        return new HealthReport(problems.All(problem => problem is null), text.ToString());
    }

    /// <summary>Runs one check for a limited time and returns its problem.</summary>
    internal static async Task<string?> RunAsync(HealthCheck check, TimeSpan limit, TimeProvider time, CancellationToken cancellation)
    {
        using CancellationTokenSource timeout = new(limit, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            return await check.RunAsync(either.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return $"no answer within {limit.TotalSeconds:0.#} s";
        }
    }
}
