using Compat.Brokers.Configuration.Listeners;

namespace Compat.Brokers.Health;

/// <summary>Every listener takes connections and answers requests.</summary>
/// <param name="listeners">The listeners with the ports they are bound to.</param>
/// <param name="isBroker">Whether they are a broker's listeners, and not a controller's.</param>
internal sealed class ListenersCheck(Func<IReadOnlyList<ListenerEndpoint>> listeners, bool isBroker = true) : IHealthCheck
{
    /// <inheritdoc/>
    public string Name => "listeners";

    /// <inheritdoc/>
    public async ValueTask<string?> CheckAsync(CancellationToken cancellation)
    {
        IReadOnlyList<ListenerEndpoint> bound = listeners();
        if (bound.Count == 0)
        {
            return "none is open";
        }

        string?[] problems = await Task.WhenAll(bound.Select(listener => KafkaProbe.TryAsync(listener, cancellation, isBroker)));
        return problems.FirstOrDefault(problem => problem is not null);
    }
}
