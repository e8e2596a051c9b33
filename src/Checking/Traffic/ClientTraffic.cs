using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Testing.Traffic;
using Compat.Wire.Messages;

namespace Compat.Checking.Traffic;

/// <summary>The hook of a run's brokers. It records each request, and passes it on unless a scenario waits for it.</summary>
internal sealed class ClientTraffic
{
    // Some clients neither stop nor send heartbeats during a fetch, which may wait 5 s.
    private const int MaxFetchWaitMs = 250;

    private readonly RecordCodec _codec;
    private readonly Timeline _timeline;
    private readonly ConcurrentDictionary<ConnectionInfo, bool> _connections = new();
    private readonly ConcurrentDictionary<ConnectionInfo, bool> _joining = new();
    private ExceptionDispatchInfo? _failure;
    private long _requests;

    public ClientTraffic(string inputTopic, RecordCodec codec, Timeline timeline)
    {
        _codec = codec;
        _timeline = timeline;
        Profile = new ClientProfile(inputTopic);
        Commits = new CommitLedger(inputTopic, timeline);
        Fetches = new FetchLedger(inputTopic, Commits, timeline);
        Sequences = new SequenceLedger(timeline);
    }

    public RequestGate Gate { get; } = new();

    public ClientProfile Profile { get; }

    public CommitLedger Commits { get; }

    public FetchLedger Fetches { get; }

    public SequenceLedger Sequences { get; }

    public long Requests => Interlocked.Read(ref _requests);

    /// <summary>Why a broker has first closed a connection, such as an unsupported request version.</summary>
    public string? CloseReason { get; private set; }

    public bool HasFetched { get; private set; }

    public bool HasConnections => !_connections.IsEmpty;

    /// <summary>Whether a broker holds a JoinGroup or SyncGroup, for example until a dead member's session ends.</summary>
    public bool IsWaitingForGroup => _joining.Keys.Any(_connections.ContainsKey);

    /// <summary>It leaves the network thread, because a schema lookup blocks.</summary>
    public void Accept(HookedRequest request) => _ = Task.Run(() => HandleAsync(request));

    /// <summary>A request that could not be recorded makes the history unreliable.</summary>
    public void ThrowIfFailed() => _failure?.Throw();

    private async Task HandleAsync(HookedRequest hooked)
    {
        ConnectionInfo connection = hooked.Context.Connection;
        bool isJoining = hooked.Body is JoinGroupRequest or SyncGroupRequest && _joining.TryAdd(connection, true);
        try
        {
            await Gate.RouteAsync(Record(hooked));
        }
        catch (Exception e)
        {
            _failure ??= ExceptionDispatchInfo.Capture(e);
            hooked.Disconnect();
        }

        if (isJoining)
        {
            _joining.TryRemove(connection, out _);
        }
    }

    private ClientRequest Record(HookedRequest hooked)
    {
        Interlocked.Increment(ref _requests);
        ConnectionInfo connection = hooked.Context.Connection;
        if (_connections.TryAdd(connection, true))
        {
            hooked.Context.ConnectionClosed.Register(() => OnClosed(hooked));
        }

        if (hooked.Body is FetchRequest fetch)
        {
            HasFetched = true;
            fetch.MaxWaitMs = Math.Min(fetch.MaxWaitMs, MaxFetchWaitMs);
        }

        var observed = ObservedRequest.Of(hooked);
        var request = new ClientRequest(hooked, observed, this, _timeline)
        {
            Batches = WrittenBatch.In(observed.Batches, _codec),
            Offsets = [.. observed.Commits],
        };
        if (hooked.Body is ShareFetchRequest share && request.Offsets.Count > 0)
        {
            // The acknowledgements take effect at once, but only the response confirms them.
            share.MaxWaitMs = 0;
        }

        Profile.OnRequest(hooked, observed, request.Offsets, request.Batches);
        Commits.OnRequest(request.Offsets);
        Fetches.Apply(observed.Events);
        return request;
    }

    private void OnClosed(HookedRequest first)
    {
        _connections.TryRemove(first.Context.Connection, out _);
        CloseReason ??= first.CloseReason;
    }
}
