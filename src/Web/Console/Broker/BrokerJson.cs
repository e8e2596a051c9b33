using System.Text.Json.Serialization;
using Compat.Web.Console.Api;
using Compat.Web.Console.Settings;

namespace Compat.Web.Console.Broker;

/// <summary>The JSON of the routes of brokers.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(BrokerList))]
[JsonSerializable(typeof(BrokerSettings))]
[JsonSerializable(typeof(DiskList))]
internal sealed partial class BrokerJson : JsonSerializerContext;

[JsonConverter(typeof(KebabCaseConverter<BrokerState>))]
internal enum BrokerState
{
    Running,
    Stopping,
    Down,
}

internal sealed record BrokerList(
    string ClusterId,
    int Self,
    int? Controller,
    bool MaySeeSettings,
    IReadOnlyList<ListedBroker> Brokers);

[JsonDerivedType(typeof(BrokerDetails))]
internal record ListedBroker(int Id, string? Rack, BrokerState State, IReadOnlyList<BrokerListener> Listeners);

/// <summary>A broker for a caller who may describe the cluster.</summary>
internal sealed record BrokerDetails : ListedBroker
{
    internal BrokerDetails(ListedBroker broker)
        : base(broker)
    {
    }

    public int Leaders { get; init; }

    public int Replicas { get; init; }

    public int InSync { get; init; }

    /// <summary>Why the broker did not report its disks.</summary>
    public string? Missing { get; init; }

    public IReadOnlyList<Disk> Disks { get; init; } = [];
}

internal sealed record BrokerListener(string Name, string Protocol, string Address);

internal sealed record BrokerSettings(IReadOnlyList<Setting> Settings);

internal sealed record DiskList(IReadOnlyList<Disk> Disks);

internal sealed record Disk(string Path, long? Size, long? Free, string State, string? Reason);
