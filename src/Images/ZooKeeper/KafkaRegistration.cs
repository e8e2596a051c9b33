using System.Globalization;
using System.Text.Json;
using Compat.Brokers.Configuration.Listeners;
using Compat.Client.Peers;
using Compat.Platform.Network;
using Compat.Replication.Metadata;

namespace Compat.Images.ZooKeeper;

/// <summary>The znode <c>/brokers/ids/ID</c> as Apache Kafka 2.7 to 3.9 writes it, for schema registries and managers that look for brokers there.</summary>
internal static class KafkaRegistration
{
    /// <summary>The addresses in a registration that need no TLS and no login; none if it is damaged.</summary>
    public static List<Address> PlaintextEndpointsIn(byte[] registration) => Json.Read(registration, json =>
    {
        List<Address> addresses = [];
        foreach (JsonElement endpoint in json.GetProperty("endpoints").EnumerateArray())
        {
            if (endpoint.GetString()?.Split("://", 2) is [var listener, var address] && json.GetProperty("listener_security_protocol_map").Text(listener) == "PLAINTEXT")
            {
                addresses.Add(Address.Parse(address));
            }
        }

        return addresses;
    }) ?? [];

    public static byte[] Of(BrokerRegistration broker, ListenerConfig listeners, DateTimeOffset now)
    {
        BrokerEndpoint[] endpoints = listeners.Advertised.Count == 0 ? [.. broker.Endpoints] : [.. listeners.Advertised.Keys.Select(broker.Endpoint).OfType<BrokerEndpoint>()];
        BrokerEndpoint? plaintext = Array.Find(endpoints, endpoint => endpoint.SecurityProtocol == (short)SecurityProtocol.Plaintext);
        return Json.Write(json =>
        {
            json.WriteNumber("version", 5);
            json.WriteString("host", plaintext?.Host);
            json.WriteNumber("port", plaintext?.Port ?? -1);
            json.WriteStartArray("endpoints");
            Array.ForEach(endpoints, endpoint => json.WriteStringValue($"{endpoint.ListenerName}://{new Address(endpoint.Host, endpoint.Port)}"));
            json.WriteEndArray();
            json.WriteStartObject("listener_security_protocol_map");
            Array.ForEach(endpoints, endpoint => json.WriteString(endpoint.ListenerName, SecurityProtocols.NameOf((SecurityProtocol)endpoint.SecurityProtocol)));
            json.WriteEndObject();
            json.WriteNumber("jmx_port", -1);
            json.WriteString("timestamp", now.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture));
            json.WriteStartObject("features");
            json.WriteEndObject();
            if (broker.Rack is { } rack)
            {
                json.WriteString("rack", rack);
            }
        });
    }
}
