using System.Globalization;
using Compat.Brokers.Faults;

namespace Compat.Brokers.Clients;

/// <summary>A fault in words.</summary>
public static class FaultText
{
    /// <summary>The predicate of a sentence about the fault, such as <c>answers 2 Produce requests for orders with NOT_LEADER_OR_FOLLOWER</c>.</summary>
    public static string Describe(Fault fault)
    {
        return FaultEffectText.Of(fault.Effect).Present(fault, Requests(fault))
            + (fault.Probability < 1 ? $", with a probability of {(fault.Probability * 100).ToString("0.###", CultureInfo.InvariantCulture)} %" : "")
            + (fault.After > 0 ? $", after sparing {fault.After}" : "");
    }

    private static string Requests(Fault fault)
    {
        string noun = fault.IsForRegistry ? "schema registry request" : fault.Api is { } api ? $"{api} request" : "request";
        return (fault.Times is { } times ? Wording.Count(times, noun) : $"every {noun}")
            + (fault.Topic is null ? "" : $" for {fault.Topic}")
            + (fault.Partitions is null ? "" : $" in partition{(fault.Partitions.Count == 1 ? "" : "s")} {string.Join(", ", fault.Partitions)}")
            + (fault.Subject is null ? "" : $" for the subject {fault.Subject}")
            + (fault.ClientId is null ? "" : $" from {fault.ClientId}")
            + (fault.Broker is { } broker ? $" on broker {broker}" : "");
    }
}
