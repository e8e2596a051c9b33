using Compat.Brokers.Configuration.Sources;

namespace Compat.Images.Dialects;

/// <summary>Translates advertised.host.name, advertised.port, host.name and port, which Kafka had until 3.0, into listeners.</summary>
internal static class LegacyAddresses
{
    public static void Apply(Translation translation)
    {
        ConfigAssignment? host = Take(translation, "advertised.host.name");
        ConfigAssignment? port = Take(translation, "advertised.port");

        // Applications use KAFKA_PORT for their clients, so it counts only in a configuration of that time.
        if ((host ?? port ?? translation.Find("zookeeper.connect")) is null)
        {
            return;
        }

        ConfigAssignment? boundHost = Take(translation, "host.name");
        ConfigAssignment? boundPort = Take(translation, "port");
        bool isAdvertised = translation.Find("advertised.listeners") is not null;
        if (translation.Find("listeners") is not null || (isAdvertised && Address.ListIn(translation, "advertised.listeners") is not [{ Name: Address.Plaintext }]))
        {
            Ignore("listeners", boundHost, boundPort);
        }
        else if ((boundPort ?? boundHost ?? (isAdvertised ? null : host ?? port)) is { } source)
        {
            string told = Address.ListIn(translation, "advertised.listeners").FirstOrDefault()?.Host ?? host?.Value ?? "";
            string bound = boundHost?.Value ?? ImpliedListeners.HostToBind(told, translation.IsContainer);
            var listener = new Address(Address.Plaintext, bound, boundPort?.Value ?? Address.KafkaPort);
            translation.Default("listeners", $"{listener}", $"from {source.Name}, {source.Origin}");
        }

        if (isAdvertised || Address.ListenersOf(translation).FirstOrDefault(listener => listener.Name == Address.Plaintext) is not { } plain)
        {
            Ignore(isAdvertised ? "advertised.listeners" : "listeners", host, port);
        }
        else if ((host ?? port) is { } source)
        {
            Address advertised = plain with { Host = host?.Value ?? (plain.IsEveryAddress ? "" : plain.Host), Port = port?.Value ?? plain.Port };
            translation.Default("advertised.listeners", $"{advertised.Reachable}", $"from {source.Name}, {source.Origin}");
        }

        void Ignore(string stronger, params ConfigAssignment?[] settings) => translation.Notes.AddRange(
            settings.OfType<ConfigAssignment>().Select(setting => $"{setting.Name} ({setting.Origin}) is ignored, because {stronger} is set"));
    }

    private static ConfigAssignment? Take(Translation translation, string name) =>
        translation.Remove(name) is { } found && found.Value.Trim().Trim('"', '\'') is { Length: > 0 } value ? found with { Value = value } : null;
}
