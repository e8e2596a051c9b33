namespace Compat.Architecture.Tests;

/// <summary>The layer rule: what each project of src may use. It is the only copy of it in code.</summary>
internal static class Layers
{
    /// <summary>The one type that keeps the namespace of an earlier release: tests of users catch it by that name.</summary>
    public const string NamedByUsers = "src/Brokers/Hosting/BrokerStartException.cs";

    public static IReadOnlyDictionary<string, string[]> MayUse { get; } = new Dictionary<string, string[]>
    {
        ["Wire.Generator"] = [],
        ["Wire"] = ["Wire.Generator"],
        ["Text"] = [],
        ["Platform"] = ["Wire", "Text"],
        ["Security"] = ["Wire", "Text", "Platform"],
        ["Client"] = ["Wire", "Text", "Platform", "Security"],
        ["Schemas"] = ["Wire", "Text", "Platform", "Security", "Client"],
        ["Operations"] = ["Wire", "Text", "Platform", "Security", "Client", "Schemas"],
        ["Log"] = ["Wire", "Text", "Platform"],
        ["Replication"] = ["Wire", "Text", "Platform", "Security", "Client", "Log"],
        ["Coordination"] = ["Wire", "Text", "Platform", "Security", "Client", "Log", "Replication"],
        ["Brokers"] = ["Wire", "Text", "Platform", "Security", "Client", "Log", "Replication", "Coordination"],
        ["Images"] = ["Wire", "Text", "Platform", "Security", "Client", "Log", "Replication", "Coordination", "Brokers"],
        ["Seeding"] = ["Wire", "Text", "Platform", "Security", "Client", "Schemas", "Operations", "Log", "Replication", "Coordination", "Brokers"],
        ["Tools"] = ["Wire", "Text", "Platform", "Security", "Client", "Schemas", "Operations", "Log", "Replication", "Coordination"],
        ["Web"] = ["Wire", "Text", "Platform", "Security", "Client", "Schemas", "Operations", "Log", "Replication", "Coordination", "Brokers"],
        ["Server"] = ["Wire", "Text", "Platform", "Security", "Client", "Schemas", "Operations", "Log", "Replication", "Coordination", "Brokers", "Images", "Seeding", "Tools", "Web", "Testing", "Checking"],
        ["Checking"] = ["Wire", "Text", "Platform", "Client", "Schemas", "Operations", "Log", "Replication", "Brokers", "Testing"],
        // It starts the program and knows nothing of what is in it.
        ["Aspire"] = [],
        // It is a client of any Kafka, and its package needs only Confluent.Kafka.
        ["LoadTesting"] = [],
        ["Testing"] = ["Wire", "Text", "Platform", "Security", "Client", "Schemas", "Operations", "Log", "Replication", "Coordination", "Brokers", "Seeding", "Web"],
    };

    /// <summary>The projects that may use a project's internals.</summary>
    public static IReadOnlyDictionary<string, string[]> Friends { get; } = new Dictionary<string, string[]>
    {
        ["Platform"] = ["Log", "Testing", "Server"],
        ["Client"] = ["Operations", "Tools", "Testing"],
        ["Schemas"] = ["Operations", "Testing"],
        ["Operations"] = ["Seeding", "Tools", "Web"],
        ["Log"] = ["Replication", "Coordination", "Brokers", "Testing"],
        ["Replication"] = ["Brokers"],
        ["Coordination"] = ["Brokers", "Testing", "Server"],
        ["Brokers"] = ["Seeding", "Testing", "Server"],
        ["Web"] = ["Server"],
        ["Testing"] = ["Checking", "Server"],
    };

    public static string AssemblyNameOf(string project) => project == "Server" ? "compat" : "Compat." + project;

    public static TheoryData<string> Projects => [.. Repository.SourceProjects];
}
