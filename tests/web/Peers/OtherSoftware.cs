using Compat.Brokers.Faults;
using Compat.Brokers.Hosting;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Web.Tests.Peers;

/// <summary>Makes a broker answer as Apache Kafka does.</summary>
internal sealed class OtherSoftware : IRequestInterceptor
{
    /// <summary>Whether a private API has reached the broker.</summary>
    public bool HasGotPrivateApi { get; private set; }

    /// <summary>An API that fails with an authorization error.</summary>
    public ApiKey? Denied { get; set; }

    /// <summary>If set, a fetch at offset 0 gets this high watermark and no records.</summary>
    public long? EmptyFetchWatermark { get; set; }

    /// <summary>Whether the probe with ApiVersions fails, so that peers cannot tell what software this is.</summary>
    public bool HidesKind { get; set; }

    /// <summary>How often peers have asked in vain.</summary>
    public int FailedProbes { get; private set; }

    /// <summary>Selects requests that get no response.</summary>
    public Func<object, bool>? Ignores { get; set; }

    /// <summary>DescribeShareGroupOffsets waits for this task.</summary>
    public Task ShareOffsetsGate { get; set; } = Task.CompletedTask;

    public BrokerOptions ApplyTo(BrokerOptions options) => options with { Faults = new FaultList(), Intercept = _ => this };

    public InterceptedRequest? Intercept(ArrivingRequest arrival)
    {
        IRequest request = arrival.Body;
        RequestHeader header = arrival.Header;
        ApiHandler handler = arrival.Handler;
        HasGotPrivateApi |= ApiCatalog.IsPrivate(header.Key);
        if (header.Key == Denied || ApiCatalog.IsPrivate(header.Key))
        {
            return new Changed(handler, request.ErrorResponse(header.Version, ErrorCode.TopicAuthorizationFailed, null));
        }

        // The first ApiVersions of a connection is its handshake, which names the software.
        if (HidesKind && request is ApiVersionsRequest && arrival.Connection.SoftwareName == PeerOptions.SoftwareName)
        {
            FailedProbes++;
            return new Changed(handler, new ApiVersionsResponse { ErrorCode = ErrorCode.RequestTimedOut });
        }

        if (EmptyFetchWatermark is { } watermark && request is FetchRequest { Topics: [{ Partitions: [{ FetchOffset: 0 }] } topic] })
        {
            FetchResponse.PartitionData empty = new() { HighWatermark = watermark };
            return new Changed(handler, new FetchResponse { Responses = [new() { Topic = topic.Topic, Partitions = [empty] }] });
        }

        return request switch
        {
            _ when Ignores?.Invoke(request) == true => new Ignored(handler),
            DescribeShareGroupOffsetsRequest => new Held(handler, ShareOffsetsGate),
            ApiVersionsRequest => new Changed(handler, null),
            _ => null,
        };
    }

    private sealed class Ignored(ApiHandler handler) : InterceptedRequest
    {
        public override ApiHandler Handler => handler;

        public override void Start(RequestContext context, Action carryOut)
        {
        }

        internal override void Encode(PendingRequest request, ResponseWriter output) => handler.Encode(request, output);
    }

    private sealed class Held(ApiHandler handler, Task gate) : InterceptedRequest
    {
        public override ApiHandler Handler => handler;

        public override void Start(RequestContext context, Action carryOut) => _ = gate.ContinueWith(_ => carryOut(), TaskScheduler.Default);

        internal override void Encode(PendingRequest request, ResponseWriter output) => handler.Encode(request, output);
    }

    private sealed class Changed(ApiHandler handler, object? response) : InterceptedRequest
    {
        public override ApiHandler Handler => handler;

        public override void Start(RequestContext context, Action carryOut)
        {
            if (response is null)
            {
                carryOut();
                return;
            }

            context.Complete(response);
        }

        internal override void Encode(PendingRequest request, ResponseWriter output)
        {
            (((RequestContext)request).Response as ApiVersionsResponse)?.PrivateApis.Clear();
            handler.Encode(request, output);
        }
    }
}
