using Compat.Brokers.Configuration;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Hosting;

/// <summary>
/// Reports what a starting node waits for, in the log and on the health page. A node waits indefinitely for missing controllers,
/// and would otherwise appear to hang.
/// </summary>
internal sealed partial class StartProgress(BrokerParts parts, IChannelDialer dialer, ILogger<StartProgress> logger)
{
    private const int Slowdown = 6;

    // These are not static fields, whose initializer would also build this class's log message at every start.
    private static TimeSpan FirstReport => TimeSpan.FromSeconds(5);
    private static TimeSpan LongestPause => TimeSpan.FromMinutes(10);
    private static TimeSpan DialLimit => TimeSpan.FromSeconds(2);

    private BrokerConfig Config => parts.Options.Config;

    private bool IsOver => Config.Node.IsBroker ? parts.Lifecycle.IsAdmitted : parts.Quorum.Leader.HasLeader;

    /// <summary>Logs a line after a few seconds, and then at growing intervals until the node is ready.</summary>
    public async Task ReportAsync(CancellationToken cancellation)
    {
        TimeSpan pause = FirstReport;
        while (true)
        {
            await Task.Delay(pause, parts.Options.Time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellation.IsCancellationRequested || IsOver)
            {
                return;
            }

            // The broker has logged a conflict already.
            if (parts.Lifecycle.IdConflict is null)
            {
                LogWaiting(await DescribeAsync(cancellation));
            }

            pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * Slowdown, LongestPause.Ticks));
        }
    }

    /// <summary>What the node waits for, as the end of "Waiting for".</summary>
    public async ValueTask<string> DescribeAsync(CancellationToken cancellation)
    {
        if (parts.Lifecycle.IdConflict is { } conflict)
        {
            return $"the registration: {conflict}";
        }

        LeaderAndEpoch leader = parts.Quorum.Leader;
        if (!leader.HasLeader)
        {
            return await DescribeControllersAsync(cancellation);
        }

        return parts.Quorum.IsListenerBusy ? "the logs to be opened" : $"controller {leader.LeaderId} to unfence this broker";
    }

    private async Task<string> DescribeControllersAsync(CancellationToken cancellation)
    {
        string[] missing = [.. (await Task.WhenAll(DialControllers(cancellation))).OfType<string>()];
        if (parts.Quorum.HasLostMetadata)
        {
            string unreachable = missing.Length == 0 ? "" : $"; these cannot be reached: {string.Join(", ", missing)}";
            return $"the other controllers, because this one has lost its metadata{unreachable}. {AdviseOnLostMetadata(parts.Quorum.CandidateWithMetadata)}";
        }

        return missing.Length == 0
            ? "the controllers to elect a leader"
            : $"a majority of the controllers; these cannot be reached: {string.Join(", ", missing)}";
    }

    private static string AdviseOnLostMetadata(int? candidate) => candidate is null
        ? "If none of them has it either, restore one node from a backup, or empty the log directories of all nodes to begin a new cluster"
        : $"Controller {candidate} has it, and is elected once all voters run. If that node is Apache Kafka or a release before 0.10.0, "
            + "run this release on its directories until all nodes are ready";

    /// <summary>Dials the other controllers: the known voters, or else the bootstrap servers. Each result names the controller and its problem, or is null.</summary>
    private IEnumerable<Task<string?>> DialControllers(CancellationToken cancellation)
    {
        IReadOnlyList<QuorumVoter> voters = parts.Quorum.Describe().Voters;
        return voters.Count > 0
            ? voters.Where(voter => voter.NodeId != parts.NodeId && voter.Endpoints.Length > 0)
                .Select(voter => TryAsync($"{voter.NodeId} at ", voter.Endpoints[0].Host, voter.Endpoints[0].Port, cancellation))
            : Config.Quorum.BootstrapServers.Select(server => TryAsync("", server.Host, server.Port, cancellation));
    }

    private async Task<string?> TryAsync(string prefix, string host, int port, CancellationToken cancellation)
    {
        using var limit = new CancellationTokenSource(DialLimit, parts.Options.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        IChannelDialer secured = parts.Security?.Secure(dialer, Config.Quorum.ListenerName) ?? dialer;
        DialResult dialled = await secured.DialAsync(host, port, either.Token);
        dialled.Channel?.Dispose();
        return dialled.Reason is null ? null : $"{prefix}{host}:{port} ({dialled.Reason})";
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Not ready yet, waiting for {What}")]
    private partial void LogWaiting(string what);
}
