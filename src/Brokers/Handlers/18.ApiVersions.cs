using System.Text.RegularExpressions;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// ApiVersions: lists the APIs and versions of the handlers. v3 adds the client's software (KIP-511) and the features (KIP-584).
/// v5 checks that the client reached the intended node (KIP-1242). An unknown version gets a v0 response with UNSUPPORTED_VERSION
/// and the list, so that the client can choose another.
/// </summary>
internal sealed partial class ApiVersionsHandler(Func<ApiHandlers> handlers, IBrokerIdentity identity)
    : ApiHandler<ApiVersionsRequest, ApiVersionsResponse>(ApiVersionsRequest.UpToV5)
{
    /// <summary>Before this version, clients fail on a feature whose lowest level is 0 (KAFKA-17492).</summary>
    private const short FirstWithLevelZero = 4;

    public override ValueTask<ApiVersionsResponse?> HandleAsync(ApiVersionsRequest request, RequestContext context) =>
        new(Answer(request, context.ApiVersion, context.Connection));

    internal override object? AnswerUnknownVersion() =>
        new ApiVersionsResponse { ErrorCode = ErrorCode.UnsupportedVersion, ApiKeys = ListApis() };

    /// <summary>Builds the response. It is also called before a client has authenticated.</summary>
    internal ApiVersionsResponse Answer(ApiVersionsRequest request, short version, ConnectionInfo connection)
    {
        if (!IsValid(request, version))
        {
            return new ApiVersionsResponse { ErrorCode = ErrorCode.InvalidRequest };
        }

        if (IsMeantForAnother(request, version))
        {
            return new ApiVersionsResponse { ErrorCode = ErrorCode.RebootstrapRequired };
        }

        if (version >= 3)
        {
            connection.SoftwareName = request.ClientSoftwareName;
            connection.SoftwareVersion = request.ClientSoftwareVersion;
        }

        ApiVersionsResponse response = Describe(version);
        bool isBroker = request.ClientSoftwareName == PeerOptions.SoftwareName;
        if (isBroker || request.ClientSoftwareName == KafkaClient.SoftwareName)
        {
            // The name only selects who is told. It grants nothing.
            foreach (ApiHandler api in handlers().Private.Where(api => isBroker || IsForTools(api.Key)))
            {
                response.PrivateApis.Add(new() { ApiKey = (short)api.Key, MinVersion = api.MinVersion, MaxVersion = api.MaxVersion });
            }
        }

        return response;
    }

    private static bool IsForTools(ApiKey key) => key is ApiKey.Diagnose or ApiKey.AskRegistry or ApiKey.HoldForBackup or ApiKey.LoadBatches;

    private static bool IsValid(ApiVersionsRequest request, short version)
    {
        // The cluster and the node are given together or not at all.
        if (version >= 5 && (request.ClusterId is null) != (request.NodeId == -1))
        {
            return false;
        }

        return version < 3 || (SoftwareText().IsMatch(request.ClientSoftwareName) && SoftwareText().IsMatch(request.ClientSoftwareVersion));
    }

    private bool IsMeantForAnother(ApiVersionsRequest request, short version) =>
        version >= 5 && request.ClusterId is not null &&
        (request.ClusterId != identity.ClusterId || request.NodeId != identity.NodeId);

    private ApiVersionsResponse Describe(short version)
    {
        var response = new ApiVersionsResponse
        {
            ApiKeys = ListApis(),
            FinalizedFeaturesEpoch = identity.FinalizedFeaturesEpoch,
        };
        foreach ((string name, short min, short max) in identity.SupportedFeatures)
        {
            if (version >= FirstWithLevelZero || min > 0)
            {
                response.SupportedFeatures.Add(new() { Name = name, MinVersion = min, MaxVersion = max });
            }
        }

        foreach ((string name, short level) in identity.FinalizedFeatures)
        {
            if (level > 0)
            {
                response.FinalizedFeatures.Add(new() { Name = name, MinVersionLevel = level, MaxVersionLevel = level });
            }
        }

        return response;
    }

    private List<ApiVersionsResponse.ApiVersion> ListApis()
    {
        IReadOnlyList<ApiHandler> all = handlers().All;
        var apis = new List<ApiVersionsResponse.ApiVersion>(all.Count);
        foreach (ApiHandler handler in all)
        {
            if (handler.Advertised is (short min, short max))
            {
                // Kafka 4 advertises the Produce versions that it refuses, because librdkafka before 2.11.1 does not compress otherwise (KAFKA-18659).
                bool listsRemoved = handlers().ServesRemovedVersions || handler.Key == ApiKey.Produce;
                short first = listsRemoved ? min : Math.Max(min, ApiCatalog.Get(handler.Key).FirstCurrentVersion);
                apis.Add(new() { ApiKey = (short)handler.Key, MinVersion = first, MaxVersion = max });
            }
        }

        return apis;
    }

    [GeneratedRegex(@"\A[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?\z", RegexOptions.CultureInvariant)]
    private static partial Regex SoftwareText();
}

/// <summary>The ids and features that ApiVersions reports.</summary>
internal interface IBrokerIdentity
{
    /// <summary>The id of the cluster.</summary>
    string ClusterId { get; }

    /// <summary>node.id.</summary>
    int NodeId { get; }

    /// <summary>The supported features, with the lowest and highest level of each (KIP-584).</summary>
    IEnumerable<(string Name, short Min, short Max)> SupportedFeatures { get; }

    /// <summary>The cluster's finalized feature levels; 0 means disabled.</summary>
    IEnumerable<(string Name, short Level)> FinalizedFeatures { get; }

    /// <summary>The metadata offset of the last change of the levels; -1 if there is none.</summary>
    long FinalizedFeaturesEpoch { get; }
}
