using Compat.Brokers.Clients;
using Compat.Client.Admin;
using Compat.Coordination.Groups.Common;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>A member has lost its partitions because its application did not poll within max.poll.interval.ms.</summary>
/// <param name="Last">The last such departure.</param>
/// <param name="Count">How many the history has.</param>
internal sealed record PollTimeout(DepartureReport Last, int Count)
{
    /// <summary>A consumer that closes disconnects within this time after it has left.</summary>
    private const long ClosingMs = 2000;

    private const long MinQuietMs = 120_000;

    public static PollTimeout? Find(GroupEvidence evidence)
    {
        List<DepartureReport> timeouts = evidence.Report.Departures.FindAll(departure => IsTimeout(evidence, departure));
        if (timeouts is not [.., var last] || !evidence.HasWork(last.Held))
        {
            return null;
        }

        // A consumer that is too slow for every batch commits between its timeouts.
        bool repeats = timeouts.Count > 1 && evidence.NowMs - last.LeftMs < (3L * last.PollIntervalMs) + ClosingMs;
        bool hasRecovered = evidence.LastMoved(last.Held)?.MovedMs > last.LeftMs;
        bool isGone = evidence.NowMs - last.LeftMs > MinQuietMs && !StaysConnected(evidence, last);
        return repeats || !(hasRecovered || isGone) ? new PollTimeout(last, timeouts.Count) : null;
    }

    private static bool IsTimeout(GroupEvidence evidence, DepartureReport departure) => departure.Cause switch
    {
        DepartureCauses.PollTimeout => true,

        // A killed member is late too, if its session is longer than its rebalance timeout.
        DepartureCauses.Late => StaysConnected(evidence, departure),

        // librdkafka and the consumer protocol give no reason, so an unsubscribe looks the same.
        DepartureCauses.Left => IsProbable(evidence, departure),

        // With the consumer protocol, librdkafka may stop its heartbeats instead of leaving.
        DepartureCauses.Expired => evidence.Report.Type == GroupView.Consumer && IsProbable(evidence, departure),
        _ => false,
    };

    private static bool IsProbable(GroupEvidence evidence, DepartureReport departure) =>
        departure.LeftMs - departure.JoinedMs >= departure.PollIntervalMs
        && evidence.NowMs - departure.LeftMs >= ClosingMs
        && StaysConnected(evidence, departure);

    /// <summary>Whether the member's connection is still open, with its old id or with one that it got later.</summary>
    public static bool StaysConnected(GroupEvidence evidence, DepartureReport departure)
    {
        return evidence.Activities.OpenConnectionsOf(evidence.Report.Id)
            .Any(connection => connection.ClientId == departure.ClientId && IsOwn(connection));

        bool IsOwn(ConnectionReport connection)
        {
            if (connection.MemberId == departure.MemberId)
            {
                return true;
            }

            if (connection.OpenedAt > departure.JoinedMs)
            {
                return false;
            }

            long? joinedMs = evidence.Group.FindMember(connection.MemberId)?.Report.JoinedMs
                ?? evidence.Report.Departures.FindLast(each => each.MemberId == connection.MemberId)?.JoinedMs;
            return joinedMs is null || joinedMs >= departure.LeftMs;
        }
    }
}
