using Compat.Coordination.Groups.Common;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>A group rebalances again and again. Scaling and a rolling restart do not count, because each member changes once.</summary>
/// <param name="SinceMs">When the series began.</param>
/// <param name="Count">Its departures, or its rebalances if no member has changed.</param>
/// <param name="Last">The last departure; null if no member has changed.</param>
internal sealed record RebalanceLoop(long SinceMs, int Count, DepartureReport? Last)
{
    private const long SpanMs = 10 * 60_000;
    private const long MinQuietMs = 30_000;
    private const int MinDepartures = 4;

    /// <summary>Cooperative assignors and Kafka Streams follow a change with a few rebalances.</summary>
    private const int MinRebalances = 6;

    public static RebalanceLoop? Find(GroupEvidence evidence) => FindChurn(evidence) ?? FindRejoins(evidence);

    private static RebalanceLoop? FindChurn(GroupEvidence evidence)
    {
        List<DepartureReport> series = [];

        // A skip or a reset is the remedy for the departures before it.
        long sinceMs = Math.Max(evidence.NowMs - SpanMs, evidence.Report.ResetMs);
        foreach (DepartureReport departure in evidence.Report.Departures.Where(each => each.LeftMs > sinceMs))
        {
            if (Disturbs(evidence.Report, departure) && (series.Count == 0 || departure.JoinedMs >= series[^1].LeftMs))
            {
                series.Add(departure);
            }
        }

        bool isLoop = series.Count >= MinDepartures && evidence.Continues(series[^2].LeftMs, series[^1].LeftMs, MinQuietMs);
        return isLoop ? new RebalanceLoop(series[0].LeftMs, series.Count, series[^1]) : null;
    }

    /// <summary>A job that starts and closes all its members disturbs nobody. A static member returns without a rebalance.</summary>
    private static bool Disturbs(GroupReport group, DepartureReport departure) => departure.Cause switch
    {
        DepartureCauses.Expired or DepartureCauses.Late => true,
        DepartureCauses.Replaced => false,
        _ => group.Members.Exists(member => member.JoinedMs < departure.LeftMs),
    };

    private static RebalanceLoop? FindRejoins(GroupEvidence evidence)
    {
        GroupReport group = evidence.Report;
        long changedMs = group.Members.Select(member => member.JoinedMs)
            .Concat(group.Departures.Select(departure => departure.LeftMs))
            .Append(evidence.NowMs - SpanMs)
            .Max();
        List<long> series = group.RebalancesMs.FindAll(timeMs => timeMs > changedMs);
        bool isLoop = series.Count >= MinRebalances && evidence.Continues(series[^2], series[^1], MinQuietMs);
        return isLoop ? new RebalanceLoop(series[0], series.Count, Last: null) : null;
    }
}
