using Compat.Log.Timing;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Shares.Delivery;

/// <summary>The services that a broker's share partitions use.</summary>
/// <param name="States">The store of their state.</param>
/// <param name="LimitsOf">The limits of a group, by group id.</param>
/// <param name="Deadlines">The timers for locks and backoffs.</param>
/// <param name="DeadLetters">The destination of undeliverable records.</param>
/// <param name="Time">The clocks.</param>
/// <param name="Logger">Logs failures of background work.</param>
public sealed record SharePartitionEnvironment(
    IShareStates States, Func<string, DeliveryLimits> LimitsOf, DeadlineQueue Deadlines, IDeadLetters DeadLetters, TimeProvider Time, ILogger Logger)
{
    /// <summary>The outcomes of finished records. They outlive a partition's service, which ends with the group's last member.</summary>
    internal DeliveryJournals Journals { get; } = new();
}
