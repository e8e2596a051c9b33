namespace Compat.Architecture.Tests;

/// <summary>The layer rule inside src/Brokers: what each folder may use beside itself, from the lowest to the highest. It is the only copy of it in code.</summary>
internal static class Folders
{
    public const string Project = "src/Brokers";

    public const string Namespace = "Compat.Brokers";

    public static IReadOnlyDictionary<string, string[]> MayUse { get; } = new Dictionary<string, string[]>
    {
        ["Logging"] = [],
        ["Transport"] = ["Logging"],
        ["Configuration"] = ["Logging", "Transport"],
        ["Security"] = ["Logging", "Transport", "Configuration"],
        ["Http"] = ["Logging", "Transport"],
        ["Health"] = ["Logging", "Transport", "Configuration"],
        ["Cluster"] = ["Transport"],
        ["Requests"] = ["Logging", "Transport"],
        ["Access"] = ["Transport", "Security", "Requests"],
        ["Quotas"] = ["Transport", "Requests"],
        ["Telemetry"] = ["Configuration", "Transport", "Requests"],
        ["Fetching"] = ["Logging", "Cluster"],
        ["Faults"] = ["Transport", "Requests"],
        ["Producing"] = ["Transport", "Cluster", "Requests"],
        ["Peers"] = ["Logging", "Transport", "Requests"],
        ["Sharing"] = ["Logging", "Configuration", "Cluster", "Requests", "Fetching", "Peers"],
        ["Clients"] = ["Transport", "Configuration", "Cluster", "Requests", "Faults", "Fetching", "Producing"],
        ["Views"] = ["Sharing", "Peers"],
        ["Handlers"] = ["Logging", "Configuration", "Transport", "Security", "Peers", "Cluster", "Requests", "Quotas", "Telemetry", "Fetching", "Producing", "Sharing", "Clients"],
        ["Metrics"] = ["Logging", "Configuration", "Transport", "Views", "Health", "Requests", "Quotas", "Telemetry", "Fetching", "Producing"],
        ["Hosting"] =
        [
            "Logging", "Configuration", "Transport", "Security", "Http", "Views", "Health", "Cluster", "Requests", "Access", "Quotas", "Telemetry", "Faults",
            "Fetching", "Producing", "Sharing", "Clients", "Peers", "Handlers", "Metrics",
        ],
    };
}
