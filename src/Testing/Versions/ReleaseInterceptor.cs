using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Testing.Versions;

/// <summary>Limits clients to the protocol of an earlier release. Requests between brokers are not limited.</summary>
internal sealed class ReleaseInterceptor(KafkaRelease release) : IRequestInterceptor
{
    /// <inheritdoc/>
    public InterceptedRequest? Intercept(ArrivingRequest arrival)
    {
        if (!arrival.IsFromClient)
        {
            return null;
        }

        bool isKnown = arrival.Header.Version <= ReleaseTable.LatestOf(arrival.Header.Key, release);
        if (arrival.Header.Key == ApiKey.ApiVersions)
        {
            return new LimitedVersions(release, arrival.Handler, isKnown);
        }

        return isKnown ? null : new UnknownRequest(release, arrival.Handler);
    }

    /// <summary>The release's ApiVersions response. It has version 0 if the release does not know the requested version (KIP-511).</summary>
    private sealed class LimitedVersions(KafkaRelease release, ApiHandler handler, bool isKnown) : InterceptedRequest
    {
        // The features that change a client's behaviour, each with the first release that had it.
        private static readonly IReadOnlyDictionary<string, KafkaRelease> Features = new Dictionary<string, KafkaRelease>
        {
            ["metadata.version"] = KafkaRelease.V3_0,
            ["kraft.version"] = KafkaRelease.V3_9,
            ["group.version"] = KafkaRelease.V4_0,
            ["transaction.version"] = KafkaRelease.V4_0,
            ["eligible.leader.replicas.version"] = KafkaRelease.V4_0,
        };

        public override ApiHandler Handler => handler;

        public override short? Version => isKnown ? null : (short)0;

        public override void Start(RequestContext context, Action carryOut)
        {
            if (isKnown)
            {
                carryOut();
            }
            else
            {
                context.Complete(handler.AnswerUnknownVersion());
            }
        }

        internal override void Encode(PendingRequest request, ResponseWriter output)
        {
            // The response is not shared, so it can be modified.
            if (((RequestContext)request).Response is ApiVersionsResponse response)
            {
                response.ApiKeys = [.. response.ApiKeys.Select(Limit).OfType<ApiVersionsResponse.ApiVersion>()];
                response.SupportedFeatures.RemoveAll(feature => !Has(feature.Name));
                response.FinalizedFeatures.RemoveAll(feature => !Has(feature.Name));
            }

            handler.Encode(request, output);
        }

        private bool Has(string feature) => Features.TryGetValue(feature, out KafkaRelease first) && first <= release;

        private ApiVersionsResponse.ApiVersion? Limit(ApiVersionsResponse.ApiVersion api) =>
            ReleaseTable.LatestOf((ApiKey)api.ApiKey, release) is { } latest && latest >= api.MinVersion
                ? new() { ApiKey = api.ApiKey, MinVersion = api.MinVersion, MaxVersion = Math.Min(api.MaxVersion, latest) }
                : null;
    }

    /// <summary>A request that the release does not support. It closes the connection.</summary>
    private sealed class UnknownRequest(KafkaRelease release, ApiHandler handler) : InterceptedRequest
    {
        public override ApiHandler Handler => handler;

        public override void Start(RequestContext context, Action carryOut)
        {
            context.CloseConnection($"it asked for {context}, which Apache Kafka {release} does not know");
            context.Complete(null);
        }

        internal override void Encode(PendingRequest request, ResponseWriter output)
        {
            // There is no response.
        }
    }
}
