using Compat.Brokers.Configuration;
using Compat.Text.Yaml;

namespace Compat.Images.Dialects;

/// <summary>Reads redpanda.yaml as defaults for the flags and properties of <c>redpanda start</c>.</summary>
internal sealed class RedpandaFile
{
    /// <exception cref="FormatException">The file is not valid. The message has its line.</exception>
    public RedpandaFile(ReadOnlySpan<byte> content, string path)
    {
        if (YamlReader.Read(content, path) is not [var root, ..])
        {
            return;
        }

        if (root.Find("redpanda") is { } node)
        {
            foreach (YamlNode key in node.Keys)
            {
                ReadProperty(key.Text, node.ValueOf(key));
            }
        }

        if (root.Find("schema_registry") is { } registry)
        {
            Flags["--schema-registry-addr"] = registry.Find("schema_registry_api") is { } api ? AddressesOf(api) : "0.0.0.0";
            if (registry.Find("schema_registry_api_tls") is { } tls && IsEnabled(tls))
            {
                Properties["schema_registry.schema_registry_api_tls"] = "true";
            }
        }

        if (root.Find("pandaproxy") is not null)
        {
            Ignored.Add("pandaproxy");
        }
    }

    /// <summary>The addresses, by the flag that overrides them.</summary>
    public Dictionary<string, string> Flags { get; } = new(StringComparer.Ordinal);

    /// <summary>The properties in the form of <c>--set</c>.</summary>
    public Dictionary<string, string> Properties { get; } = new(StringComparer.Ordinal);

    /// <summary>The keys without effect.</summary>
    public List<string> Ignored { get; } = [];

    /// <summary>Whether the file asks for TLS on a Kafka listener.</summary>
    public bool HasTls { get; private set; }

    private void ReadProperty(string name, YamlNode value)
    {
        switch (name)
        {
            case "kafka_api":
                Flags["--kafka-addr"] = AddressesOf(value);
                break;
            case "advertised_kafka_api":
                Flags["--advertise-kafka-addr"] = AddressesOf(value);
                break;
            case "kafka_api_tls":
                HasTls = IsEnabled(value);
                Ignored.Add(name);
                break;

            // Earlier releases stored their data without these, and it must still open.
            case "node_id" or "data_directory" or "seed_servers":
                Ignored.Add(name);
                break;
            default:
                ReadPlainProperty(name, EntriesOf(value));
                break;
        }
    }

    private void ReadPlainProperty(string name, IReadOnlyList<YamlNode> entries)
    {
        if (entries.Any(entry => entry.Kind != YamlKind.Scalar))
        {
            Ignored.Add(name);
            return;
        }

        Properties[name] = string.Join(',', entries.Select(entry => entry.Text));
    }

    // Redpanda accepts a single entry in place of a list.
    private static IReadOnlyList<YamlNode> EntriesOf(YamlNode node) => node.Kind is YamlKind.List or YamlKind.Null ? node.Items : [node];

    private static bool IsEnabled(YamlNode tls) =>
        EntriesOf(tls).Any(entry => entry.Find("enabled")?.Text.ToLowerInvariant() is not (null or "false" or "no" or "off"));

    private static string AddressesOf(YamlNode node) => string.Join(',', EntriesOf(node).Select(AddressOf));

    private static string AddressOf(YamlNode entry)
    {
        string name = entry.Find("name")?.Text is { Length: > 0 } given ? given : Address.Plaintext;
        string host = HostAndPort.WithBrackets(HostAndPort.WithoutBrackets(entry.Require("address").Text));
        string address = $"{name}://{host}:{entry.Require("port").Text}";
        return entry.Find("authentication_method") is { } method ? $"{address}|{method.Text}" : address;
    }
}
