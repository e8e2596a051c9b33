using Compat.Client.Peers;
using Compat.Simulation.Clients;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Invariants.Outages;

/// <summary>Repeats each request until it succeeds, and remembers which APIs have succeeded.</summary>
internal sealed class OutageClient(SimulationContext context, int number)
{
    private static readonly ErrorCode[] Errors = [.. Enum.GetValues<ErrorCode>().Where(error => error != ErrorCode.None)];

    private readonly ClusterClient _client = new(context, number, "outage");
    private int? _avoided;

    /// <summary>The APIs that have succeeded.</summary>
    public HashSet<ApiKey> Served { get; } = [];

    /// <summary>The request that is being repeated, with its last answer.</summary>
    public string Pending { get; private set; } = "nothing was asked";

    public long NowMs => _client.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Any broker, including one that is down, until that has failed to answer.</summary>
    public Func<Task<int?>> AnyBroker => () => Task.FromResult<int?>(PickBroker());

    public static Func<Task<int?>> Broker(int id) => () => Task.FromResult<int?>(id);

    public Func<Task<int?>> LeaderOf(string topic, int partition) => () => FindAsync(
        DescribeTopic(topic), response => response.Topics[0].Partitions.Find(each => each.PartitionIndex == partition)?.LeaderId);

    public Func<Task<int?>> CoordinatorOf(string key, sbyte type = 0) => () => FindAsync(
        ClusterClient.Request(4, new FindCoordinatorRequest { KeyType = type, CoordinatorKeys = [key] }), response => response.Coordinators[0].NodeId);

    /// <summary>Sends a request in its newest version until the answer has no errors but the accepted ones.</summary>
    public Task<TResponse> SendAsync<TResponse>(Func<Task<int?>> route, IRequest<TResponse> request, params ErrorCode[] accepted)
        where TResponse : class, IWireMessage<TResponse>, IResponse => UntilAsync(route, ClusterClient.Request(request), _ => true, accepted);

    /// <summary>Sends a request in one version until the answer has no errors but the accepted ones.</summary>
    public Task<TResponse> SendAsync<TResponse>(Func<Task<int?>> route, short version, IRequest<TResponse> request, params ErrorCode[] accepted)
        where TResponse : class, IWireMessage<TResponse>, IResponse => UntilAsync(route, ClusterClient.Request(version, version, request), _ => true, accepted);

    /// <summary>Sends a request in its newest version until the answer has no errors but the accepted ones, and the right content.</summary>
    public Task<TResponse> ExpectAsync<TResponse>(Func<Task<int?>> route, IRequest<TResponse> request, Func<TResponse, bool> isRight, params ErrorCode[] accepted)
        where TResponse : class, IWireMessage<TResponse>, IResponse => UntilAsync(route, ClusterClient.Request(request), isRight, accepted);

    /// <summary>Waits until a broker describes a topic or refuses to answer. A client that knows no other broker would believe a wrong answer.</summary>
    public async Task UntilCurrentOrSilentAsync(int broker, string topic)
    {
        Pending = $"node {broker} answers Metadata without knowing {topic}";
        while (true)
        {
            using PeerResult<MetadataResponse> answer = await AskAsync(broker, DescribeTopic(topic));
            if (!answer.IsAnswered || answer.Response.Topics[0].ErrorCode == ErrorCode.None)
            {
                return;
            }

            await _client.PauseAsync(20, 100);
        }
    }

    private static PeerRequest<MetadataResponse> DescribeTopic(string topic) =>
        ClusterClient.Request(new MetadataRequest { Topics = [new() { Name = topic }], AllowAutoTopicCreation = false });

    private int PickBroker()
    {
        int[] brokers = [.. context.Brokers.Select(broker => broker.Id).Where(id => id != _avoided)];
        return brokers[_client.Random.Next(brokers.Length)];
    }

    private async Task<int?> FindAsync<TResponse>(PeerRequest<TResponse> request, Func<TResponse, int?> brokerOf)
        where TResponse : class, IWireMessage<TResponse>
    {
        using PeerResult<TResponse> answer = await AskAsync(PickBroker(), request);
        return answer.IsAnswered && brokerOf(answer.Response) is >= 0 and int broker ? broker : null;
    }

    private async Task<PeerResult<TResponse>> AskAsync<TResponse>(int broker, PeerRequest<TResponse> request)
        where TResponse : class, IWireMessage<TResponse>
    {
        PeerResult<TResponse> answer = await _client.AskAsync(broker, request);
        _avoided = answer.IsAnswered ? _avoided : broker;
        return answer;
    }

    // The frame of the answer is released on return, so callers must not read its byte fields.
    private async Task<TResponse> UntilAsync<TResponse>(Func<Task<int?>> route, PeerRequest<TResponse> request, Func<TResponse, bool> isRight, ErrorCode[] accepted)
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        Pending = $"{request.Key} finds no broker";
        while (true)
        {
            if (await route() is { } broker)
            {
                using PeerResult<TResponse> answer = await AskAsync(broker, request);
                if (answer.IsAnswered)
                {
                    ErrorCode error = Array.Find(Errors, each => answer.Response.HasError(each) && !accepted.Contains(each));
                    if (error == ErrorCode.None && isRight(answer.Response))
                    {
                        Served.Add(request.Key);
                        return answer.Response;
                    }

                    Pending = $"node {broker} answers {request.Key} with {(error == ErrorCode.None ? "the wrong content" : error)}";
                }
                else
                {
                    Pending = $"node {broker} does not answer {request.Key}: {answer.Reason}";
                }
            }

            await _client.PauseAsync(20, 100);
        }
    }
}
