using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>
/// Enabled features that no live broker supports, for example after the last Apache Kafka broker has left. A broker without them could never register, so its
/// registration turns them off.
/// </summary>
/// <param name="Names">The features to turn off.</param>
/// <param name="IsRetriable">True if the broker must retry, because the brokers with these features are only assumed to be alive.</param>
internal sealed record AbandonedFeatures(string[] Names, bool IsRetriable)
{
    /// <summary>The records that turn them off.</summary>
    public IReadOnlyList<MetadataRecord> Records =>
        [.. Names.Select(name => FeatureCatalog.ToRecord(name, 0))];

    /// <summary>Finds the features that block a registration and that neither this controller nor another live broker supports.</summary>
    public static AbandonedFeatures Of(ControllerTurn turn, BrokerRegistrationRequest request)
    {
        FeaturesImage features = turn.Image.Features;
        string[] lacking =
        [
            .. features.Finalized.Keys.Where(name => !FeatureCatalog.Supported.ContainsKey(name) && !Has(request, name, features.LevelOf(name))),
        ];
        BrokerSession[] holders =
        [
            .. turn.Image.Cluster.Brokers.Values
                .Where(broker => broker.Id != request.BrokerId
                    && lacking.Any(name => broker.Features.GetValueOrDefault(name)?.Contains(features.LevelOf(name)) == true))
                .Select(broker => turn.Sessions.Of(broker.Id, broker.Epoch)).OfType<BrokerSession>(),
        ];
        return new AbandonedFeatures(
            holders.Length == 0 ? lacking : [],
            IsRetriable: holders.Length > 0 && holders.All(session => session.IsAssumedAlive));
    }

    /// <summary>The notice for administrators.</summary>
    public string Describe(int brokerId) =>
        $"Turned off for the whole cluster, because broker {brokerId} registers without them and no broker that has them is alive: {string.Join(", ", Names)}. "
        + "Clients that need them are refused; kafka-features upgrade turns them on again once every broker has them.";

    private static bool Has(BrokerRegistrationRequest request, string feature, short level) => request.Features.Any(each =>
        each.Name == feature && new VersionRange(each.MinSupportedVersion, each.MaxSupportedVersion).Contains(level));
}
