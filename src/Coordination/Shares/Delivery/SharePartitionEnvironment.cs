using Compat.Log.Timing;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Shares.Delivery;

/// <summary>What the share partitions of a broker have in common.</summary>
/// <param name="States">Where their state is kept.</param>
/// <param name="LimitsOf">What a group may do, by its id.</param>
/// <param name="Deadlines">When locks end.</param>
/// <param name="DeadLetters">Where records go that are given up.</param>
/// <param name="Time">The clocks.</param>
/// <param name="Logger">Logs what fails where nobody waits for it.</param>
public sealed record SharePartitionEnvironment(
    IShareStates States, Func<string, DeliveryLimits> LimitsOf, DeadlineQueue Deadlines, IDeadLetters DeadLetters, TimeProvider Time, ILogger Logger)
{
    /// <summary>The outcomes of finished records. They outlive a partition's service, which ends with the group's last member.</summary>
    internal DeliveryJournals Journals { get; } = new();
}
