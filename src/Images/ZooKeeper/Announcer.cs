using Compat.Brokers.Hosting;
using Compat.Images.ZooKeeper.Protocol;
using Compat.Replication.Metadata;
using Microsoft.Extensions.Logging;

namespace Compat.Images.ZooKeeper;

/// <summary>
/// Keeps the znodes of a broker that has data: its presence, the roster, and the registration for other programs. It restores them when
/// ZooKeeper has lost them. No failure here stops the broker.
/// </summary>
/// <param name="options">The broker's options.</param>
/// <param name="registry">The znodes.</param>
/// <param name="self">The broker, with its cluster and controller.</param>
/// <param name="hasPeers">Whether the broker knew of other brokers at its start.</param>
/// <param name="image">Returns the current metadata.</param>
/// <param name="onPeers">Receives the controllers of the other running brokers.</param>
/// <param name="logger">Logs problems.</param>
internal sealed partial class Announcer(
    BrokerOptions options, Registry registry, Presence self, bool hasPeers, Func<MetadataImage> image, Action<IReadOnlyList<Peer>> onPeers, ILogger logger)
{
    // A ZooKeeper that restarts is back soon, and a broker with an empty disk then waits only a second for this one.
    private const int QuickAttempts = 240;

    private readonly string _connect = options.Config.ZooKeeper!.Connect;
    private readonly Conflicts _conflicts = new(registry.Client, options.Time);
    private string? _problem;

    private static TimeSpan ShortPause => TimeSpan.FromMilliseconds(250);
    private static TimeSpan LongPause => TimeSpan.FromSeconds(3);

    /// <summary>Runs until it is cancelled.</summary>
    /// <param name="ready">Completes when the broker serves clients.</param>
    /// <param name="stopping">Ends the run.</param>
    public async Task RunAsync(Task ready, CancellationToken stopping)
    {
        Task never = new TaskCompletionSource().Task;
        int failures = 0;
        while (true)
        {
            try
            {
                bool isReady = ready.IsCompleted;
                await registry.Client.ConnectAsync(stopping);
                Report(await AnnounceAsync(isReady));
                failures = 0;
                await registry.Client.WaitForChangeAsync(isReady ? never : ready, stopping);
            }
            catch (InvalidDataException e)
            {
                Report(e.Message);
                await Task.Delay(ShortPause, options.Time, stopping);
            }
            catch (ZooKeeperException e)
            {
                stopping.ThrowIfCancellationRequested();

                // The first failure may only be the loss of one server.
                if (++failures == 2)
                {
                    LogUnavailable(_connect, e.Message);
                }

                await Task.Delay(failures < QuickAttempts ? ShortPause : LongPause, options.Time, stopping);
            }

            stopping.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Writes what is missing, and returns the problem that prevents it.</summary>
    private async Task<string?> AnnounceAsync(bool isReady)
    {
        (int id, string clusterId) = (self.Member.Id, self.ClusterId!);
        bool isClaimed = await registry.TryClaimAsync(self);
        ClusterView view = await registry.ReadAsync();
        if (!isClaimed || view.Foreign.Count > 0)
        {
            return !_conflicts.Persists() ? _problem : isClaimed ? Conflicts.DescribeForeign(view) : Conflicts.DescribeDuplicate(view, id);
        }

        _conflicts.Clear();
        ClusterImage cluster = image().Cluster;
        Roster? own = view.Roster is { } found && IsOwn(found, cluster) ? found : null;
        if (own is null && view.HoldersBeside(id).Any())
        {
            return $"the other brokers form the cluster {view.Roster!.ClusterId}, and this broker's data belongs to a separate cluster, {clusterId}. "
                + "To join them, copy the records that you need and restart this broker with an empty data directory";
        }

        Roster roster = Complete((own ?? new Roster(clusterId, [])).With(self.Member), cluster);
        if ((own is null || !roster.Members.SequenceEqual(own.Members)) && !await registry.TryWriteAsync(roster, view))
        {
            return _problem;
        }

        await registry.WriteClusterIdAsync(clusterId, view.Roster?.ClusterId);
        onPeers(own is null ? [] : view.PeersOf(id));
        if (isReady && cluster.TryGetBroker(id, out BrokerRegistration? broker))
        {
            await registry.RegisterAsync(id, KafkaRegistration.Of(broker, options.Config.Listeners, options.Time.GetUtcNow()));
        }

        return null;
    }

    /// <summary>Brokers that started alone with the same cluster.id are still separate clusters, and only the first of them owns the roster.</summary>
    private bool IsOwn(Roster roster, ClusterImage cluster) =>
        roster.ClusterId == self.ClusterId && (hasPeers || cluster.Controllers.Count > 1 || roster.Has(self.Member.Id));

    /// <summary>Adds the brokers that the metadata knows. Stopped ones cannot add themselves after ZooKeeper has lost the roster.</summary>
    private Roster Complete(Roster roster, ClusterImage cluster)
    {
        foreach (BrokerRegistration broker in cluster.Brokers.Values)
        {
            if (!roster.Has(broker.Id) && broker.Endpoint(options.Config.Listeners.InterBrokerListenerName) is { } endpoint)
            {
                roster = roster.With(new Member(broker.Id, new Address(endpoint.Host, endpoint.Port).ToString()));
            }
        }

        return roster;
    }

    private void Report(string? problem)
    {
        if (problem is not null && problem != _problem)
        {
            LogNotRegistered(_connect, problem);
        }

        _problem = problem;
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "ZooKeeper at {Connect} is not available ({Reason}). This broker works without it, and registers when it is back")]
    private partial void LogUnavailable(string connect, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "This broker is not registered in ZooKeeper at {Connect}: {Problem}")]
    private partial void LogNotRegistered(string connect, string problem);
}
