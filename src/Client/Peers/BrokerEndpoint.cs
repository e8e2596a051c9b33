using System.Collections.Immutable;

namespace Compat.Client.Peers;

/// <summary>Where a broker or controller can be reached under one listener name.</summary>
/// <param name="ListenerName">The listener's name, e.g. PLAINTEXT.</param>
/// <param name="Host">The advertised host.</param>
/// <param name="Port">The advertised port, 0 to 65535.</param>
/// <param name="SecurityProtocol">0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL.</param>
public sealed record BrokerEndpoint(string ListenerName, string Host, int Port, short SecurityProtocol)
{
    /// <summary>The endpoint with a listener name, or null.</summary>
    public static BrokerEndpoint? Find(ImmutableArray<BrokerEndpoint> endpoints, string listenerName)
    {
        foreach (BrokerEndpoint endpoint in endpoints)
        {
            if (endpoint.ListenerName == listenerName)
            {
                return endpoint;
            }
        }

        return null;
    }
}
