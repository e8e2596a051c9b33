using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Peers;

/// <summary>The API versions that another node supports, from its ApiVersions response.</summary>
internal sealed class PeerVersions
{
    private readonly Dictionary<ApiKey, (short Min, short Max)> _ranges;

    private PeerVersions(Dictionary<ApiKey, (short Min, short Max)> ranges) => _ranges = ranges;

    /// <summary>
    /// Requests the versions. A node that does not support this ApiVersions version responds in version 0 (KIP-511), and the request is
    /// repeated in the highest common version.
    /// </summary>
    /// <returns>The versions, or null and why there are none.</returns>
    public static async ValueTask<(PeerVersions? Versions, PeerFailure Failure, string? Reason)> AskAsync(PeerLink link, PeerOptions options)
    {
        short version = ApiCatalog.Get(ApiKey.ApiVersions).LatestStableVersion;
        while (true)
        {
            var request = new ApiVersionsRequest { ClientSoftwareName = options.Software, ClientSoftwareVersion = options.SoftwareVersion };
            using PeerResult<ApiVersionsResponse> answer = await link.AskAsync(request, version);
            if (!answer.IsAnswered)
            {
                return (null, answer.Failure, answer.Reason);
            }

            PeerVersions versions = new(RangesOf(answer.Response));
            if (answer.Response.ErrorCode == ErrorCode.None)
            {
                return (versions, PeerFailure.None, null);
            }

            if (answer.Response.ErrorCode != ErrorCode.UnsupportedVersion || version == 0)
            {
                return (null, PeerFailure.Malformed, $"it answers ApiVersions with {answer.Response.ErrorCode}");
            }

            // Kafka before 2.4 lists no versions with this error.
            version = versions.Choose(ApiKey.ApiVersions, 0, (short)(version - 1)) ?? 0;
        }
    }

    /// <summary>The highest version of an API in a range that the node serves, or null.</summary>
    public short? Choose(ApiKey key, short min, short max) => Served(key, min, max)?.Max;

    /// <summary>The part of a range of versions that the node serves, or null.</summary>
    public (short Min, short Max)? Served(ApiKey key, short min, short max)
    {
        if (!_ranges.TryGetValue(key, out (short Min, short Max) range))
        {
            return null;
        }

        (short Min, short Max) common = (Math.Max(min, range.Min), Math.Min(max, range.Max));
        return common.Min <= common.Max ? common : null;
    }

    private static Dictionary<ApiKey, (short Min, short Max)> RangesOf(ApiVersionsResponse response)
    {
        var ranges = new Dictionary<ApiKey, (short Min, short Max)>();
        foreach (ApiVersionsResponse.ApiVersion api in response.ApiKeys)
        {
            ranges[(ApiKey)api.ApiKey] = (api.MinVersion, api.MaxVersion);
        }

        foreach (ApiVersionsResponse.PrivateApi api in response.PrivateApis)
        {
            ranges[(ApiKey)api.ApiKey] = (api.MinVersion, api.MaxVersion);
        }

        return ranges;
    }
}
