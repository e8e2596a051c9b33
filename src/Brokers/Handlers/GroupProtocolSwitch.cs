using Compat.Replication.Metadata;

namespace Compat.Brokers.Handlers;

/// <summary>Whether the cluster enables a group protocol with broker-side assignment (KIP-848, KIP-1071).</summary>
/// <param name="protocol">Its name in group.coordinator.rebalance.protocols.</param>
/// <param name="isConfigured">Whether that setting includes it.</param>
/// <param name="feature">The feature that enables it.</param>
/// <param name="image">The metadata.</param>
internal sealed class GroupProtocolSwitch(string protocol, bool isConfigured, string feature, Func<MetadataImage> image)
{
    private const short FirstLevel = 1;

    /// <summary>Why it is disabled and how to enable it; null if it is enabled.</summary>
    public string? DisabledReason =>
        !isConfigured ? $"group.coordinator.rebalance.protocols does not name {protocol}"
        : image().Features.LevelOf(feature) < FirstLevel
            ? $"{feature} is 0 in this cluster, and kafka-features upgrade --feature {feature}={FirstLevel} raises it"
        : null;
}
