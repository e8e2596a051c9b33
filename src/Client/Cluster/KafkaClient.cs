using System.Collections.Concurrent;
using Compat.Client.Peers;
using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Client.Cluster;

/// <summary>
/// A client of one cluster, from Kafka 2.1 on. It sends any request to a <see cref="Destination"/> and retries until a deadline. It connects at the first
/// request, is safe to use from many threads, and reports failures as <see cref="KafkaException"/>.
/// </summary>
public sealed partial class KafkaClient : IAsyncDisposable
{
    /// <summary>The software name that brokers see (KIP-511). It differs from the name that brokers use among themselves.</summary>
    public const string SoftwareName = "compat-client";

    private readonly IPeers _peers;
    private readonly BrokerChannels _channels;
    private readonly BrokerEndpoint[] _bootstrap;
    private readonly ConcurrentDictionary<int, bool> _hasAnswered = new();
    private ConnectionDiagnosis? _diagnosis;
    private BrokerEndpoint? _bypassed;
    private volatile bool _hasFailed;
    private int _turn;

    /// <summary>A client over connections that are already secured, such as a broker's own.</summary>
    public KafkaClient(IPeers peers, ClientOptions options, TimeProvider time, Random random)
    {
        (_peers, Options, Time, Random) = (peers, options, time, random);
        _bootstrap = [.. options.BootstrapServers.Select(server => MetadataCache.EndpointOf(server.Host, server.Port))];
        _channels = OpenChannels();
        Metadata = new MetadataCache(options.MetadataMaxAge, time);
    }

    /// <summary>The options.</summary>
    public ClientOptions Options { get; }

    /// <summary>How long a broker may work on a request, for the requests that state it.</summary>
    public int RequestTimeoutMs => (int)Options.RequestTimeout.TotalMilliseconds;

    /// <summary>The cached cluster metadata.</summary>
    public MetadataCache Metadata { get; }

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; }

    /// <summary>Callers lock it, because <see cref="System.Random"/> is not thread-safe.</summary>
    internal Random Random { get; }

    /// <summary>A client with the TLS and SASL of Kafka's client settings.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="options">Usually <see cref="ClientOptions.From"/> of the same settings.</param>
    /// <param name="dialer">Opens plain connections, over sockets or in memory.</param>
    /// <param name="version">The version of this program.</param>
    /// <param name="time">The clock.</param>
    /// <param name="random">Chooses partitions for records without a key.</param>
    /// <exception cref="FormatException">The security settings cannot be used.</exception>
    public static KafkaClient Create(ClientSettings settings, ClientOptions options, IChannelDialer dialer, string version, TimeProvider time, Random random)
    {
        foreach (string warning in ConfigProviders.DescribeUnresolved(settings).Concat(IgnoredSecuritySettings.Describe(settings)))
        {
            options.OnWarning?.Invoke(warning);
        }

        var security = ClientSecurity.From(settings, dialer, time);
        int hasReportedThrottle = 0;
        var peers = new PeerOptions
        {
            ClientId = options.ClientId,
            Software = SoftwareName,
            SoftwareVersion = version,
            ConnectTimeout = options.ConnectTimeout,
            OnThrottled = ReportThrottle,
        };
        var network = new PeerNetwork(security.Dialer(options.ClientId), peers, time);
        return new KafkaClient(network, options, time, random) { _diagnosis = new ConnectionDiagnosis(security, options.ClientId, time) };

        void ReportThrottle(BrokerEndpoint broker, TimeSpan pause)
        {
            if (Interlocked.Exchange(ref hasReportedThrottle, 1) == 0)
            {
                options.OnWarning?.Invoke($"The client {options.ClientId} exceeds a quota, and {broker.Host}:{broker.Port} has throttled "
                    + $"it for {pause.TotalMilliseconds:F0} ms. It waits whenever it is throttled.");
            }
        }
    }

    /// <summary>A request that is the same in every version from <paramref name="minVersion"/> to <paramref name="maxVersion"/>.</summary>
    public PeerRequest<TResponse> Request<TResponse>(IRequest<TResponse> request, short minVersion = 0, short maxVersion = short.MaxValue)
        where TResponse : class, IWireMessage<TResponse> => Request<TResponse>(request.RequestKey, _ => request, minVersion, maxVersion);

    /// <summary>A request that is built for the negotiated version.</summary>
    public PeerRequest<TResponse> Request<TResponse>(ApiKey key, Func<short, IRequest<TResponse>> build, short minVersion = 0, short maxVersion = short.MaxValue)
        where TResponse : class, IWireMessage<TResponse>
    {
        ApiInfo api = ApiCatalog.Get(key);
        return new(key, Math.Max(minVersion, api.FirstCurrentVersion), Math.Min(maxVersion, api.LatestStableVersion), build, Options.RequestTimeout);
    }

    /// <summary>Sends a request in the highest common version. It retries failed connections and follows a role that has moved. Other errors are in the response.</summary>
    public Task<TResponse> SendAsync<TResponse>(Destination to, IRequest<TResponse> request, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>, IResponse => SendAsync(to, Request(request), errorOf: null, cancellation);

    /// <summary>Sends a request until the response has no retriable error.</summary>
    /// <param name="to">The recipient.</param>
    /// <param name="request">The request.</param>
    /// <param name="errorOf">Finds the error that decides about a retry. With null, only routing errors are retried.</param>
    /// <param name="cancellation">Ends the operation.</param>
    public Task<TResponse> SendAsync<TResponse>(Destination to, PeerRequest<TResponse> request, Func<TResponse, ErrorCode>? errorOf = null, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>, IResponse => RetryAsync(() => SendOnceAsync(to, request, errorOf, cancellation), cancellation);

    /// <summary>One attempt of <c>SendAsync</c>. It throws where that method would retry, and the next attempt looks the destination up again.</summary>
    public async Task<TResponse> SendOnceAsync<TResponse>(
        Destination to, PeerRequest<TResponse> request, Func<TResponse, ErrorCode>? errorOf = null, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        try
        {
            // The response keeps its frame, which the garbage collector frees.
            TResponse response = (await ExchangeAsync(_channels, await LocateOnceAsync(to, cancellation), request, cancellation)).Response;
            ErrorCode error = errorOf is null ? to.RoutingErrorOf(response) : errorOf(response);
            return error.IsRetriable() ? throw new KafkaException(error, $"{to}: {error.Message()}") : response;
        }
        catch (KafkaException)
        {
            Metadata.Invalidate(to);
            throw;
        }
    }

    /// <summary>Sends a request to a broker once. Failures are returned, and the caller disposes of the result.</summary>
    public ValueTask<PeerResult<TResponse>> TrySendAsync<TResponse>(int brokerId, PeerRequest<TResponse> request, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse> => _channels.SendAsync(brokerId, Allowed(request), cancellation);

    /// <summary>Repeats an attempt while it throws a retriable <see cref="KafkaException"/>, until <see cref="ClientOptions.Timeout"/>.</summary>
    public async Task<T> RetryAsync<T>(Func<Task<T>> attempt, CancellationToken cancellation = default)
    {
        long start = Time.GetTimestamp();
        for (int failures = 1; ; failures++)
        {
            try
            {
                return await attempt();
            }
            catch (KafkaException e) when (e.Error.IsRetriable())
            {
                if (Time.GetElapsedTime(start) >= Options.Timeout)
                {
                    throw e.TimedOut(Options.Timeout);
                }

                NoteRetry(e);
                await Task.Delay(Options.Backoff.After(failures), Time, cancellation);
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _channels.DisposeAsync();

    /// <summary>Reports an error that will be retried.</summary>
    internal void NoteRetry(KafkaException error)
    {
        _hasFailed = true;
        Options.OnRetry?.Invoke(error);
    }

    /// <summary>Connections of the caller's own, for long polls that must not delay other requests.</summary>
    internal BrokerChannels OpenChannels() => new(_peers, EndpointOf);

    /// <summary>Sends a request to a broker once, and throws the cause of a failure.</summary>
    /// <param name="channels">The connections; null for the shared ones.</param>
    /// <param name="brokerId">The broker. Bootstrap server n has the id ~n.</param>
    /// <param name="request">The request.</param>
    /// <param name="cancellation">Ends the wait.</param>
    internal async Task<PeerResult<TResponse>> ExchangeAsync<TResponse>(BrokerChannels? channels, int brokerId, PeerRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IWireMessage<TResponse>
    {
        BrokerEndpoint? endpoint = EndpointOf(brokerId);

        // A broker that is a bootstrap server keeps that connection, which saves a handshake and a login.
        int id = Options.Directory is null && Array.IndexOf(_bootstrap, endpoint) is >= 0 and var index ? ~index : brokerId;
        PeerResult<TResponse> answer;
        try
        {
            answer = await (channels ?? _channels).SendAsync(id, Allowed(request), cancellation);
        }
        catch (InvalidOperationException e)
        {
            // The encoder found a field that the negotiated version lacks.
            throw new KafkaException(ErrorCode.UnsupportedVersion, $"the broker is too old for this {request.Key} request: {e.Message}");
        }

        if (answer.IsAnswered)
        {
            _hasAnswered.TryAdd(id, true);
            return answer;
        }

        ObjectDisposedException.ThrowIf((channels ?? _channels).IsDisposed, this);
        if (answer.Failure == PeerFailure.Unreachable && endpoint is not null && TryBypass(id, endpoint))
        {
            return await ExchangeAsync(channels, ~0, request, cancellation);
        }

        throw endpoint is null
            ? new KafkaException(ErrorCode.NetworkException, answer.Reason!) { UnreachableBroker = id }
            : await ExplainAsync(id, endpoint, answer.Failure, answer.Cause, answer.Reason!, cancellation);
    }

    private PeerRequest<TResponse> Allowed<TResponse>(PeerRequest<TResponse> request)
        where TResponse : class, IWireMessage<TResponse> =>
        !Options.IsReadOnly || ReadOnlyRequests.Allows(request.Key, request.MinVersion, request.Build(request.MaxVersion))
            ? request
            : throw new KafkaException(ErrorCode.PolicyViolation, $"this client only reads, so it does not send this {request.Key} request");

    private async Task<KafkaException> ExplainAsync(
        int id, BrokerEndpoint endpoint, PeerFailure failure, CloseKind kind, string reason, CancellationToken cancellation)
    {
        string cause = reason.Replace($"{endpoint.Host}:{endpoint.Port}: ", "", StringComparison.Ordinal);
        reason = PeerConnection.WithAddress(endpoint, reason);
        if (failure == PeerFailure.UnsupportedVersion)
        {
            return new KafkaException(ErrorCode.UnsupportedVersion, reason);
        }

        // Wrong settings show at the first contact. If the broker has responded before, the problem is temporary.
        if (_diagnosis is null || _hasAnswered.ContainsKey(id) || failure is not (PeerFailure.Unreachable or PeerFailure.Disconnected))
        {
            return new KafkaException(ErrorCode.NetworkException, reason);
        }

        if (await _diagnosis.FindWrongSettingAsync(endpoint, kind, reason, cancellation) is { } wrongSetting)
        {
            return wrongSetting;
        }

        if (id < 0)
        {
            return new KafkaException(ErrorCode.NetworkException, reason);
        }

        string message = $"broker {id} advertises {endpoint.Host}:{endpoint.Port}, which cannot be reached from here: {cause}";
        return new KafkaException(ErrorCode.NetworkException, message) { UnreachableBroker = id };
    }

    /// <summary>
    /// Replaces an advertised address that has never worked, as inside a container whose port is mapped to another one. The bootstrap
    /// server of a cluster with one broker is that broker.
    /// </summary>
    private bool TryBypass(int id, BrokerEndpoint advertised)
    {
        bool isOnlyBroker = Options.Directory is null && _bootstrap.Length == 1 && Metadata.Brokers.Count == 1;
        if (!Options.FallsBackToBootstrap || !isOnlyBroker || id < 0 || _hasAnswered.ContainsKey(id))
        {
            return false;
        }

        if (Interlocked.Exchange(ref _bypassed, advertised) != advertised)
        {
            Options.OnWarning?.Invoke($"The broker advertises {advertised.Host}:{advertised.Port}, which cannot be reached from here. "
                + $"This command uses {_bootstrap[0].Host}:{_bootstrap[0].Port} instead; other clients need the advertised address.");
        }

        return true;
    }

    private BrokerEndpoint? EndpointOf(int id)
    {
        if (Options.Directory is { } directory)
        {
            return directory.EndpointOf(id);
        }

        if (id < 0)
        {
            return _bootstrap[~id];
        }

        IReadOnlyDictionary<int, BrokerEndpoint> brokers = Metadata.Brokers;
        BrokerEndpoint? advertised = brokers.GetValueOrDefault(id);
        bool isBypassed = advertised is not null && brokers.Count == 1 && advertised == Volatile.Read(ref _bypassed);
        return isBypassed ? _bootstrap[0] : advertised;
    }

    private int PickBroker()
    {
        if (Options.Directory is { } directory)
        {
            return directory.PickBroker() ?? throw new KafkaException(ErrorCode.NetworkException, "no broker is available");
        }

        // The broker that supplied the metadata may itself be down or cut off, so the lookup after a failure asks the next one.
        if (_hasFailed)
        {
            _hasFailed = false;
            Interlocked.Increment(ref _turn);
        }

        int[] candidates = [.. _bootstrap.Select((_, index) => ~index), .. Metadata.Brokers.Keys];
        return candidates[(uint)Volatile.Read(ref _turn) % (uint)candidates.Length];
    }
}
