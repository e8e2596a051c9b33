using Compat.Brokers.Configuration.Listeners;

namespace Compat.Brokers.Health;

/// <summary>Checks that every listener accepts connections and answers requests.</summary>
internal static class ListenersCheck
{
    /// <summary>Returns the first problem, or null. <paramref name="isBroker"/> is false for a controller's listeners.</summary>
    public static async ValueTask<string?> RunAsync(IReadOnlyList<ListenerEndpoint> bound, bool isBroker, CancellationToken cancellation)
    {
        string?[] problems = await Task.WhenAll(bound.Select(listener => KafkaProbe.TryAsync(listener, cancellation, isBroker)));
        return bound.Count == 0 ? "none is open" : problems.FirstOrDefault(problem => problem is not null);
    }
}
