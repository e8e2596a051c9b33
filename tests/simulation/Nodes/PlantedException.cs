using Compat.Brokers.Hosting;
using Compat.Brokers.Requests;
using Compat.Replication.Brokers;
using Compat.Wire;

namespace Compat.Simulation.Nodes;

/// <summary>Throws once in a broker. A retry hides that from the clients, so only the check of logged exceptions can detect it.</summary>
internal sealed class PlantedException(ApiKey api) : IRequestInterceptor
{
    private bool _hasThrown;

    public static PlantedException? Of(Mutant mutant) => mutant switch
    {
        Mutant.ThrowingHeartbeat => new(ApiKey.BrokerHeartbeat),
        Mutant.ThrowingProduce => new(ApiKey.Produce),
        Mutant.ThrowingOffsetCommit => new(ApiKey.OffsetCommit),
        _ => null,
    };

    /// <summary>Plants the exception in the heartbeat loop, which reads the cordoned directories for each request.</summary>
    public void OnReady(Broker broker) => typeof(BrokerLifecycle).GetProperty(nameof(BrokerLifecycle.CordonedDirectories))!.SetValue(
        broker.Parts.Lifecycle,
        IEnumerable<Uuid> () =>
        {
            ThrowOnce(ApiKey.BrokerHeartbeat);
            return [];
        });

    public InterceptedRequest? Intercept(ArrivingRequest arrival)
    {
        ThrowOnce(arrival.Handler.Key);
        return null;
    }

    private void ThrowOnce(ApiKey current)
    {
        if (current == api && !_hasThrown)
        {
            _hasThrown = true;
            throw new NullReferenceException($"Planted in {api}.");
        }
    }
}
