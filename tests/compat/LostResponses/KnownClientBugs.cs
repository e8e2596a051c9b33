using System.Text.RegularExpressions;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>A client's bug, which excuses some findings in some cells. Many depend on a race, so a cell may also pass without them.</summary>
/// <param name="Cells">A regular expression for the start of the cells' names.</param>
/// <param name="Findings">A regular expression for the start of the findings.</param>
/// <param name="Description">What the client does.</param>
/// <param name="Reference">The issue, or the place in the client's source.</param>
internal sealed record KnownClientBug(string Cells, string Findings, string Description, string Reference)
{
    public bool AppliesTo(TableCell cell) => Regex.IsMatch(cell.Name, $"^({Cells})");

    public bool Explains(TableCell cell, string finding) => AppliesTo(cell) && Regex.IsMatch(finding, $"^({Findings})");
}

/// <summary>The expected rows of the table.</summary>
internal static class KnownClientBugs
{
    private const string AnyFault = "(LostResponse|LateResponse|ClosedConnection|LateRequest)";
    private const string Manual = "docs/reference/COMPATIBILITY.md#after-lost-or-late-responses";

    public static IReadOnlyList<KnownClientBug> All { get; } =
    [
        new(
            "kafkajs/(concurrent-sends|forgotten-producer)/Produce.later/(Lost|Late)Response",
            "Duplicate|LostWrite",
            "It takes back the sequence numbers of a failed request, and a concurrent send reuses them.",
            "createProducerRequests in kafkajs's producer/sendMessages.js"),
        new(
            "kafkajs/(concurrent-sends|forgotten-producer)/",
            "Reordered",
            "Concurrent sends get their sequence numbers in the order in which they acquire a lock.",
            "createProducerRequests in kafkajs's producer/sendMessages.js"),
        new(
            $"kafkajs/transactions/(AddOffsetsToTxn|TxnOffsetCommit|EndTxn|EndTxn.abort)/{AnyFault}",
            "FailedCall: kafkajs failed to end",
            "It does not retry these requests after a network error.",
            "kafkajs's producer/eosManager/index.js"),
        new(
            $"kafkajs/(producing|transactions|rebalance)/(Metadata|InitProducerId|FindCoordinator|FindCoordinator.group)/{AnyFault}",
            "FailedCall",
            "It does not retry the requests of its start after a network error.",
            "initProducerId in kafkajs's producer/eosManager/index.js, and findGroupCoordinator in cluster/index.js"),
        new(
            $"kafkajs/rebalance/FindCoordinator/{AnyFault}",
            "Stall in stage Start: expected that the group reads",
            "The consumer stops if no broker answers its first FindCoordinator.",
            "findGroupCoordinatorMetadata in kafkajs's cluster/index.js"),
        new(
            $"kafkajs/rebalance/SyncGroup.again/{AnyFault}",
            "Stall in stage PeerJoins: expected that 2 members divide",
            "After a failed SyncGroup, it continues with its old partitions in the new generation.",
            "scheduleFetchManager in kafkajs's consumer/runner.js"),
        new(
            $"sarama/producing/InitProducerId/{AnyFault}",
            "Stall in stage Start: expected that a send returns",
            "Version 1.22 panics if no broker answers InitProducerId, because it drops the error.",
            "InitProducerID in sarama's client.go"),
        new(
            "(dotnet|kafkajs)/transactions/InitProducerId/LateRequest",
            "FailedCall: .*(fenced|old epoch)",
            "The first InitProducerId names no epoch, so a late copy fences its own producer.",
            Manual),
        new(
            "dotnet/changed-topics/JoinGroup.restart/LateRequest",
            "FailedCall: .*Static consumer fenced",
            "The first JoinGroup of a static member names no member id, so a late copy replaces its own member.",
            "KIP-345"),
        new(
            "dotnet/transactions/EndTxn.abort/LateRequest",
            "LostWrite",
            "In the older transaction protocol, a late EndTxn ends the next transaction.",
            "KAFKA-17754"),
    ];
}
