using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Brokers.Logging;
using Compat.Images.ZooKeeper.Protocol;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Images.ZooKeeper;

/// <summary>The place of a broker with an empty disk.</summary>
/// <param name="Id">Its id.</param>
/// <param name="ClusterId">Its cluster; null if it starts alone.</param>
/// <param name="Peers">The controllers to follow; none if it founds the cluster.</param>
internal sealed record Placement(int Id, string? ClusterId, IReadOnlyList<Peer> Peers)
{
    /// <summary>The SCRAM credentials with which it founds the cluster.</summary>
    public IReadOnlyList<UserScramCredentialRecord> Users { get; init; } = [];
}

/// <summary>
/// Decides whether a broker with an empty disk founds a cluster or joins one. Either way the broker is in the roster before it writes anything,
/// so the roster names every broker that may have data.
/// </summary>
internal sealed partial class FirstStart(BrokerOptions options, Registry registry, IChannelDialer dialer, Address listener, string token, ILogger logger)
{
    private readonly BrokerConfig _config = options.Config;
    private readonly ZooKeeperConfig _settings = options.Config.ZooKeeper!;
    private readonly TimeProvider _time = options.Time;
    private readonly long _start = options.Time.GetTimestamp();
    private readonly Conflicts _conflicts = new(registry.Client, options.Time);
    private int? _id = options.Config.IsSet("node.id") ? options.Config.Node.NodeId : null;
    private bool _hasReached;
    private bool _hasWaited;
    private string? _reported;

    private static TimeSpan Pause => TimeSpan.FromMilliseconds(200);
    private static TimeSpan ReportAfter => TimeSpan.FromSeconds(1);
    private static TimeSpan HeadStart => TimeSpan.FromSeconds(1);
    private static TimeSpan ShortTimeout => TimeSpan.FromSeconds(3);

    /// <summary>A broker whose id is above 1 is probably one of several.</summary>
    private static bool MayBeOnlyBroker(BrokerConfig config) => config.Node.NodeId <= 1;

    /// <summary>The place of a broker that cannot use ZooKeeper.</summary>
    /// <exception cref="BrokerStartException">The broker's id and settings show that it is one of several.</exception>
    public static Placement Alone(BrokerConfig config, string reason, ILogger logger)
    {
        string[] replication = ["default.replication.factor", "offsets.topic.replication.factor", "min.insync.replicas"];

        // The first broker may start alone, because the others can join it later.
        if (!MayBeOnlyBroker(config) && Array.Find(replication, name => config.IsSet(name) && int.TryParse(config.Static[name], out int brokers) && brokers > 1) is { } setting)
        {
            throw new BrokerStartException($"zookeeper.connect: ZooKeeper at {config.ZooKeeper!.Connect} is not available ({reason}), and {setting} needs several brokers. "
                + "They find each other there at their first start: start ZooKeeper, or remove this setting to run one broker");
        }

        LogAlone(logger, config.ZooKeeper!.Connect, reason);
        return new Placement(config.Node.NodeId, null, []);
    }

    /// <exception cref="BrokerStartException">The broker must not start.</exception>
    public async Task<Placement> RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                await registry.Client.ConnectAsync(cancellation);
                if (await TryPlaceAsync(cancellation) is { } placement)
                {
                    return placement;
                }

                // No watch tells when a controller becomes reachable.
                await registry.Client.WaitForChangeAsync(Task.Delay(Pause, _time, cancellation), cancellation);
            }
            catch (InvalidDataException e)
            {
                throw Refuse(e.Message);
            }
            catch (ZooKeeperException e)
            {
                // A broker that has seen ZooKeeper never starts alone: others may count on what it has written there.
                if (!_hasReached && _time.GetElapsedTime(_start) >= TimeoutAfter(e))
                {
                    return Alone(_config, e.Message, logger);
                }

                _hasWaited = true;
                Report($"ZooKeeper at {_settings.Connect} ({e.Message})");
                await Task.Delay(Pause, _time, cancellation);
            }
        }
    }

    /// <summary>
    /// The timeout is short where ZooKeeper probably does not exist: its name is unknown, or it is the one that some images run inside the
    /// broker's container.
    /// </summary>
    private TimeSpan TimeoutAfter(ZooKeeperException failure)
    {
        var timeout = TimeSpan.FromMilliseconds(_settings.ConnectionTimeoutMs ?? _settings.SessionTimeoutMs);
        return MayBeOnlyBroker(_config) && (failure.IsUnknownHost || _settings.Connect == "localhost:2181") && timeout > ShortTimeout ? ShortTimeout : timeout;
    }

    private async Task<Placement?> TryPlaceAsync(CancellationToken cancellation)
    {
        ClusterView view = await registry.ReadAsync();
        int id = _id ?? view.IdFor(listener.ToString());
        var self = new Presence(new Member(id, listener.ToString()), token);
        string? conflict = view.Foreign.Count > 0 ? Conflicts.DescribeForeign(view)
            : await registry.TryClaimAsync(self) ? null
            : Conflicts.DescribeDuplicate(view, id);
        _hasReached = true;
        if (conflict is not null)
        {
            Report($"a ZooKeeper session to expire, because {conflict}");
            return _conflicts.Persists() ? throw Refuse(conflict) : null;
        }

        _conflicts.Clear();
        _id = id;
        return view.MayFound(id) ? await TryFoundAsync(view, self) : await TryJoinAsync(view, self, cancellation);
    }

    private async Task<Placement?> TryFoundAsync(ClusterView view, Presence self)
    {
        // A ZooKeeper without a roster may have lost its data. Brokers that still have theirs get time to write it again.
        if (view.Roster is null && (_hasWaited || !MayBeOnlyBroker(_config)) && _time.GetElapsedTime(registry.Client.ConnectedAt) < HeadStart)
        {
            return null;
        }

        // The first cluster keeps the id that Apache Kafka left. A later one gets a new id, so that old data cannot mix in.
        string clusterId = _config.Node.ClusterId ?? options.NewClusterId ?? (view.Roster is null ? await registry.ReadClusterIdAsync() : null)
            ?? Uuid.Create(options.CreateRandom()).ToString();
        if (!await TryEnterAsync(view, self, new Roster(clusterId, [self.Member])))
        {
            return null;
        }

        await registry.WriteClusterIdAsync(clusterId, view.Roster?.ClusterId);

        // This follows the roster, so a tool that still finds no roster after it has stored a user knows that the founder will read that user.
        List<UserScramCredentialRecord> users = await StoredUsers.ReadAsync(registry.Client, path => LogDamagedUser(logger, LogText.Escape(path)));
        if (users.Count > 0)
        {
            LogUsers(logger, users.Count, StoredUsers.Root);
        }

        LogFounded(logger, self.Member.Id, clusterId, _settings.Connect);
        return new Placement(self.Member.Id, clusterId, []) { Users = users };
    }

    private async Task<Placement?> TryJoinAsync(ClusterView view, Presence self, CancellationToken cancellation)
    {
        int id = self.Member.Id;
        List<Peer> peers = view.PeersOf(id);
        if (view.Roster is not { } roster || peers.Count == 0)
        {
            bool isAnyStarting = view.Running.Any(broker => broker.Member.Id != id && broker.ClusterId is not null && broker.Controller is null);
            Report(!isAnyStarting && view.HoldersBeside(id).Select(member => $"{member.Id} at {member.Listener}").ToArray() is [_, ..] members
                ? $"broker {string.Join(", ", members)}, which may have the cluster's data; if that data is gone for good, delete ZooKeeper's data, or its znodes {Registry.RosterPath} and /cluster/id"
                : "another broker to start its controller and register it in ZooKeeper");
            return null;
        }

        // The znode of a crashed broker outlives it, and its disk may be gone. Only a controller that listens proves that the cluster exists.
        string?[] problems = await Task.WhenAll(peers.Select(peer => peer.Route.ProbeAsync(dialer, _time, cancellation)));
        if (Array.TrueForAll(problems, problem => problem is not null))
        {
            IEnumerable<string> failures = peers.Select((peer, index) => $"{peer.Id} at {peer.Route} ({problems[index]})");
            Report($"the controller of broker {string.Join(", ", failures)}; zookeeper.controller.address on that broker sets another address");
            return null;
        }

        if (_config.Node.ClusterId is { } configured && configured != roster.ClusterId)
        {
            throw Refuse($"the brokers there belong to the cluster {roster.ClusterId}, but cluster.id is {configured}");
        }

        if (!await TryEnterAsync(view, self, roster.With(self.Member)))
        {
            return null;
        }

        LogJoined(logger, id, roster.ClusterId, _settings.Connect);
        return new Placement(id, roster.ClusterId, peers);
    }

    /// <summary>In the other order, a second broker could read the new roster, find this broker empty, and found another cluster.</summary>
    private async Task<bool> TryEnterAsync(ClusterView view, Presence self, Roster roster) =>
        await registry.TryClaimAsync(self with { ClusterId = roster.ClusterId }) && await registry.TryWriteAsync(roster, view);

    private BrokerStartException Refuse(string problem) => new($"zookeeper.connect: in ZooKeeper at {_settings.Connect}, {problem}");

    private void Report(string awaited)
    {
        if (awaited != _reported && _time.GetElapsedTime(_start) >= ReportAfter)
        {
            _reported = awaited;
            LogWaiting(logger, awaited);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Not ready yet, waiting for {What}")]
    private static partial void LogWaiting(ILogger logger, string what);

    [LoggerMessage(Level = LogLevel.Information, Message = "Broker {Id} founds the cluster {ClusterId}, which other brokers find in ZooKeeper at {Connect}")]
    private static partial void LogFounded(ILogger logger, int id, string clusterId, string connect);

    [LoggerMessage(Level = LogLevel.Information, Message = "The new cluster gets {Count} SCRAM credentials from {Path} in ZooKeeper. Later changes there have no effect")]
    private static partial void LogUsers(ILogger logger, int count, string path);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The znode {Path} is damaged, so the new cluster does not get that user")]
    private static partial void LogDamagedUser(ILogger logger, string path);

    [LoggerMessage(Level = LogLevel.Information, Message = "Broker {Id} joins the cluster {ClusterId}, which it found in ZooKeeper at {Connect}")]
    private static partial void LogJoined(ILogger logger, int id, string clusterId, string connect);

    [LoggerMessage(Level = LogLevel.Warning, Message = "ZooKeeper at {Connect} is not available ({Reason}), so this broker starts a cluster of its own. "
        + "Several brokers that start this way stay separate clusters: start ZooKeeper first. A single broker needs no zookeeper.connect")]
    private static partial void LogAlone(ILogger logger, string connect, string reason);
}
