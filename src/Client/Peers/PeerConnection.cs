using Compat.Platform.Background;
using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Client.Peers;

/// <summary>
/// A connection to another node, which opens a <see cref="PeerLink"/> on demand. Each attempt counts as a failure until a request gets a
/// response, and the backoff grows with the failures. Concurrent requests share one attempt.
/// </summary>
internal sealed class PeerConnection(BrokerEndpoint endpoint, IChannelDialer dialer, PeerOptions options, TimeProvider time, IPeerObserver? observer) : IPeerConnection
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _disposed = new();
    private Task<Attempt>? _connecting;
    private PeerLink? _link;
    private PeerVersions? _versions;
    private int _failures;
    private long _lastAttemptEndedAt;

    /// <inheritdoc/>
    public BrokerEndpoint Endpoint => endpoint;

    /// <inheritdoc/>
    public bool IsConnected
    {
        get
        {
            lock (_gate)
            {
                return _link is { IsBroken: false };
            }
        }
    }

    /// <inheritdoc/>
    public (short Min, short Max)? Served(ApiKey key, short min, short max)
    {
        lock (_gate)
        {
            return _versions is null ? (min, max) : _versions.Served(key, min, max);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IWireMessage<TResponse>
    {
        using var timeout = new CancellationTokenSource(request.Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        PeerLink? link = null;
        try
        {
            Attempt connected = await ConnectedAsync().WaitAsync(either.Token);
            link = connected.Link;
            if (link is null)
            {
                return PeerResult<TResponse>.Failed(connected.Failure, connected.Reason!, connected.Cause);
            }

            if (connected.Versions!.Choose(request.Key, request.MinVersion, request.MaxVersion) is not { } version)
            {
                return PeerResult<TResponse>.Failed(
                    PeerFailure.UnsupportedVersion, $"{request.Key} v{request.MinVersion}-{request.MaxVersion} is not served");
            }

            Task<PeerResult<TResponse>> pending = link.AskAsync(request.Build(version), version, request.ContinuesInline);
            PeerResult<TResponse> answer;
            try
            {
                answer = await AnswerAsync(link, pending, request.MaxSilence ?? Timeout.InfiniteTimeSpan, either.Token);
            }
            catch (OperationCanceledException) when (link.TimeSinceThrottle is not null)
            {
                if (!await OutlastThrottleAsync(link, pending, request.Timeout, cancellation))
                {
                    throw;
                }

                answer = await pending;
            }

            if (answer.IsAnswered)
            {
                Volatile.Write(ref _failures, 0);
            }

            return answer;
        }
        catch (Exception e) when (e is TimeoutException || (e is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            TimeSpan limit = e is TimeoutException ? request.MaxSilence!.Value : request.Timeout;
            string reason = $"no answer to {request.Key} within {limit.TotalMilliseconds:F0} ms";
            link?.GiveUp(reason);
            return PeerResult<TResponse>.Failed(link is null ? PeerFailure.Unreachable : PeerFailure.TimedOut, reason);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        PeerLink? link;
        Task? connecting;
        lock (_gate)
        {
            _disposed.Cancel();
            (link, connecting) = (_link, _connecting);
        }

        link?.Break("closed on this side");
        if (connecting is not null)
        {
            await connecting;
        }
    }

    /// <summary>Connects without a request; null if that succeeds, else the reason.</summary>
    public async Task<string?> GreetAsync(CancellationToken cancellation) => (await ConnectedAsync().WaitAsync(cancellation)).Reason;

    /// <summary>Prefixes a reason with the address, unless it already contains it.</summary>
    public static string WithAddress(BrokerEndpoint endpoint, string reason)
    {
        string address = $"{endpoint.Host}:{endpoint.Port}";
        return reason.Contains(address, StringComparison.Ordinal) ? reason : $"{address}: {reason}";
    }

    /// <summary>Waits for a response while bytes keep arriving.</summary>
    /// <exception cref="TimeoutException">No bytes arrived for too long.</exception>
    private async Task<PeerResult<TResponse>> AnswerAsync<TResponse>(
        PeerLink link, Task<PeerResult<TResponse>> answer, TimeSpan maxSilence, CancellationToken cancellation)
        where TResponse : class, IWireMessage<TResponse>
    {
        while (true)
        {
            long receptions = link.Receptions;
            try
            {
                return await answer.WaitAsync(maxSilence, time, cancellation);
            }
            catch (TimeoutException) when (link.Receptions != receptions || link.TimeSinceThrottle < maxSilence)
            {
                // The response is still arriving, or the node has announced its silence.
            }
        }
    }

    /// <summary>A node reads no requests while it throttles, so the timeout starts again after each throttle. False if it passes.</summary>
    private async Task<bool> OutlastThrottleAsync(PeerLink link, Task answer, TimeSpan timeout, CancellationToken cancellation)
    {
        while (!answer.IsCompleted)
        {
            TimeSpan left = timeout - link.TimeSinceThrottle!.Value;
            if (left.TotalMilliseconds < 1 || cancellation.IsCancellationRequested)
            {
                return false;
            }

            await answer.WaitAsync(left, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return true;
    }

    private Task<Attempt> ConnectedAsync()
    {
        lock (_gate)
        {
            if (_disposed.IsCancellationRequested)
            {
                return Task.FromResult(new Attempt(null, null, PeerFailure.Closed, "closed on this side"));
            }

            if (_link is { IsBroken: false } link)
            {
                return Task.FromResult(new Attempt(link, _versions, PeerFailure.None, null));
            }

            return _connecting ??= ConnectAsync();
        }
    }

    private async Task<Attempt> ConnectAsync()
    {
        await PauseAsync();
        // The attempt clears _connecting when it ends, so it must not end before the caller has set that field.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        (PeerLink? link, PeerVersions? versions, PeerFailure failure, string? reason, CloseKind cause) = await RaceAsync();
        lock (_gate)
        {
            _failures++;
            _lastAttemptEndedAt = time.GetTimestamp();
            _connecting = null;
            (_link, _versions) = (link, versions);
            if (_disposed.IsCancellationRequested)
            {
                link?.Break("closed on this side");
                return new Attempt(null, null, PeerFailure.Closed, "closed on this side");
            }
        }

        if (link is null)
        {
            return new Attempt(null, null, failure, WithAddress(endpoint, reason!), cause);
        }

        time.StartWork("peer observer", OnFailure.Continue, () => ObserveAsync(link));
        return new Attempt(link, versions, PeerFailure.None, null);
    }

    private async ValueTask PauseAsync()
    {
        int failures = Volatile.Read(ref _failures);
        if (failures == 0)
        {
            return;
        }

        TimeSpan left = options.Backoff.After(failures) - time.GetElapsedTime(_lastAttemptEndedAt);
        if (left > TimeSpan.Zero)
        {
            await Task.Delay(left, time, _disposed.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Starts attempts at intervals and keeps the earlier ones running, until one of them ends.</summary>
    private async Task<Attempt> RaceAsync()
    {
        using var timeout = new CancellationTokenSource(options.ConnectTimeout, time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _disposed.Token);
        List<Task<Attempt>> attempts = [];
        Task<Task<Attempt>> first;
        do
        {
            attempts.Add(TryConnectAsync(over.Token));
            first = Task.WhenAny(attempts);
            await ((Task)first).WaitAsync(options.DialAgainAfter, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!first.IsCompleted);

        Task<Attempt> winner = await first;
        await over.CancelAsync();
        foreach (Task<Attempt> other in attempts.Where(attempt => attempt != winner))
        {
            (await other).Link?.Break("another attempt was quicker");
        }

        return await winner;
    }

    // Any exception becomes a failure reason, and the next request retries.
    private async Task<Attempt> TryConnectAsync(CancellationToken cancellation)
    {
        try
        {
            return await ConnectOnceAsync(cancellation);
        }
        catch (Exception e)
        {
            return new(null, null, PeerFailure.Unreachable, e.Message);
        }
    }

    private async Task<Attempt> ConnectOnceAsync(CancellationToken cancellation)
    {
        DialResult dialled = await dialer.DialAsync(Endpoint.Host, Endpoint.Port, cancellation);
        if (dialled.Channel is null)
        {
            return new(null, null, PeerFailure.Unreachable, dialled.Reason, dialled.Cause);
        }

        var link = new PeerLink(dialled.Channel, options.ClientId, time, options.Traffic)
        {
            OnThrottled = options.OnThrottled is { } report ? pause => report(endpoint, pause) : null,
        };
        using CancellationTokenRegistration tooLate = cancellation.Register(() => link.Break("no answer to ApiVersions in time"));
        time.StartWork("peer connection", OnFailure.Continue, link.RunAsync, CancellationToken.None);
        (PeerVersions? versions, PeerFailure failure, string? reason) = await PeerVersions.AskAsync(link, options);
        if (versions is null)
        {
            link.Break(reason!);

            // A node that sends an unusable response is still reachable.
            return new(null, null, failure == PeerFailure.Malformed ? failure : PeerFailure.Unreachable, reason);
        }

        if (dialled.Login is { } login)
        {
            time.StartWork("peer login", OnFailure.Continue, new PeerLogin(link, login, time).KeepAsync, CancellationToken.None);
        }

        return new(link, versions, PeerFailure.None, null);
    }

    private async Task ObserveAsync(PeerLink link)
    {
        observer?.OnConnected(this);
        string reason = await link.Broken;
        if (!_disposed.IsCancellationRequested && !link.IsTimedOut)
        {
            observer?.OnDisconnected(this, reason);
        }
    }

    private sealed record Attempt(PeerLink? Link, PeerVersions? Versions, PeerFailure Failure, string? Reason, CloseKind Cause = CloseKind.Other);
}
