namespace Compat.Wire;

/// <summary>Every API of the protocol with its versions, and the header that goes with each version.</summary>
public static partial class ApiCatalog
{
    private const short FirstPrivateKey = 30_000;

    private static readonly ApiInfo[] Rows = CreateRows();

    /// <summary>Kafka's APIs in the order of their keys.</summary>
    public static IReadOnlyList<ApiInfo> All { get; } = Array.FindAll(Rows, api => !IsPrivate(api.Key));

    /// <summary>Whether a key is in the range of the APIs that only our brokers use among themselves.</summary>
    public static bool IsPrivate(ApiKey key) => (short)key >= FirstPrivateKey;

    /// <summary>Finds an API by its key; false if the key is unknown or its API was removed.</summary>
    public static bool TryGet(ApiKey key, out ApiInfo api)
    {
        // Keys ascend from 0 with few gaps, so a key's row is at its own index or shortly before it.
        for (int row = Math.Min((int)key, Rows.Length - 1); row >= 0 && Rows[row].Key >= key; row--)
        {
            if (Rows[row].Key == key)
            {
                api = Rows[row];
                return true;
            }
        }

        api = default;
        return false;
    }

    /// <summary>The API of a key.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The key is unknown.</exception>
    public static ApiInfo Get(ApiKey key) =>
        TryGet(key, out ApiInfo api) ? api : throw new ArgumentOutOfRangeException(nameof(key), key, "The API key is unknown.");

    /// <summary>The version of the header in front of a request: 2 for flexible requests, 1 for the others and for keys that are not known.</summary>
    public static short RequestHeaderVersion(ApiKey key, short version) =>
        (short)(TryGet(key, out ApiInfo api) && version >= api.FirstFlexibleRequest ? 2 : 1);

    /// <summary>
    /// The version of the header in front of a response: 1 for flexible responses and 0 for the others. It is always 0 for ApiVersions,
    /// because a client that sent an unsupported version must be able to read the response (KIP-511).
    /// </summary>
    public static short ResponseHeaderVersion(ApiKey key, short version) =>
        (short)(key != ApiKey.ApiVersions && TryGet(key, out ApiInfo api) && version >= api.FirstFlexibleResponse ? 1 : 0);
}
