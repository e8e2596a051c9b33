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
        ["Platform"] = ["Wire"],
        ["Security"] = ["Wire", "Platform"],
        ["Client"] = ["Wire", "Platform", "Security"],
        ["Schemas"] = ["Wire", "Platform", "Security", "Client"],
        ["Log"] = ["Wire", "Platform"],
        ["Replication"] = ["Wire", "Platform", "Security", "Client", "Log"],
        ["Coordination"] = ["Wire", "Platform", "Security", "Client", "Log", "Replication"],
        ["Brokers"] = ["Wire", "Platform", "Security", "Client", "Log", "Replication", "Coordination"],
        ["Images"] = ["Wire", "Platform", "Security", "Client", "Schemas", "Log", "Replication", "Coordination", "Brokers"],
        ["Seeding"] = ["Wire", "Platform", "Security", "Client", "Schemas", "Log", "Replication", "Coordination", "Brokers"],
        ["Tools"] = ["Wire", "Platform", "Security", "Client", "Schemas", "Log", "Replication", "Coordination"],
        ["Web"] = ["Wire", "Platform", "Security", "Client", "Schemas", "Log", "Replication", "Coordination", "Brokers"],
        ["Server"] = ["Wire", "Platform", "Security", "Client", "Schemas", "Log", "Replication", "Coordination", "Brokers", "Images", "Seeding", "Tools", "Web"],
        // It starts the program and knows nothing of what is in it.
        ["Aspire"] = [],
        ["Testing"] = ["Wire", "Platform", "Security", "Client", "Schemas", "Log", "Replication", "Coordination", "Brokers", "Seeding", "Web"],
    };

    public static string AssemblyNameOf(string project) => project == "Server" ? "compat" : "Compat." + project;

    public static TheoryData<string> Projects => [.. Repository.SourceProjects];
}
