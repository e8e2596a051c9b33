using Compat.Brokers.Configuration.Sources;
using Compat.Text.Settings;

namespace Compat.Testing.Cluster;

/// <summary>Combines <see cref="TestKafkaOptions.Port"/> with the test's own <c>listeners</c>.</summary>
internal static class FixedPort
{
    private const string FreePort = ":0";

    /// <summary>Gives the port to the first client listener if that asks for a free one, and no other listener has it.</summary>
    public static ConfigInputs ApplyTo(ConfigInputs inputs, int? port)
    {
        if (port is null or 0 || inputs.Find("listeners") is not { } setting)
        {
            return inputs;
        }

        string[] controllers = [.. ConfigText.SplitLoosely(inputs.Find("controller.listener.names")?.Value ?? "CONTROLLER")];
        List<string> listeners = [.. ConfigText.SplitLoosely(setting.Value)];
        int first = listeners.FindIndex(listener => !controllers.Contains(listener.Split(':')[0], StringComparer.OrdinalIgnoreCase));
        if (first < 0 || !HasPort(listeners[first], 0) || listeners.Exists(listener => HasPort(listener, port.Value)))
        {
            return inputs;
        }

        listeners[first] = $"{listeners[first][..^FreePort.Length]}:{port}";
        return inputs with { Overrides = [.. inputs.Overrides, setting with { Value = string.Join(',', listeners) }] };
    }

    /// <summary>Warns if the started cluster does not have the port.</summary>
    public static void WarnIfUnused(TestKafka kafka, int? port)
    {
        if (port > 0 && !kafka.Listeners.Any(listener => HasPort(listener.BootstrapServers.Split(',')[0], port.Value)))
        {
            kafka.Warn($"Port {port} is not used, because the setting listeners names another port. Write port 0 there, or remove one of them.");
        }
    }

    private static bool HasPort(string address, int port) => address.EndsWith($":{port}", StringComparison.Ordinal);
}
