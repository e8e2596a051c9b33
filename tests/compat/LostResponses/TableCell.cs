using Compat.Clients.Tests.Drivers;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>What the proxy does to the request of a row.</summary>
internal enum Fault
{
    /// <summary>The request passes. It must still occur.</summary>
    None,

    /// <summary>The broker handles the request, and the connection closes in place of the response.</summary>
    LostResponse,

    /// <summary>The response waits beyond the client's timeout.</summary>
    LateResponse,

    /// <summary>The connection closes before the broker has the request.</summary>
    ClosedConnection,

    /// <summary>The client's connection closes, and the broker gets the request after its retry.</summary>
    LateRequest,

    /// <summary>Every response is slow, but within the client's configured timeouts.</summary>
    SlowResponses,

    /// <summary>The topic's partitions get other leaders while the request is on its way.</summary>
    MovedLeaders,

    /// <summary>The group gets another coordinator while the request is on its way.</summary>
    MovedCoordinator,
}

/// <summary>A client library with a group protocol: classic, consumer or share.</summary>
internal sealed record TableClient(string Name, ClientKind Kind, string Protocol = "classic")
{
    public static TableClient Dotnet { get; } = new("dotnet", ClientKinds.Dotnet);

    public static TableClient DotnetConsumer { get; } = new("dotnet-consumer", ClientKinds.Dotnet, "consumer");

    public static TableClient DotnetShare { get; } = new("dotnet-share", ClientKinds.Dotnet, "share");

    public static TableClient KafkaJs { get; } = new("kafkajs", ClientKinds.KafkaJs);

    public static TableClient Sarama { get; } = new("sarama", ClientKinds.Sarama);
}

/// <summary>The client's part in a workload. Each request that a client sends in a role needs a row with that role.</summary>
internal enum Role
{
    Producer,
    TransactionalProducer,
    Member,
}

/// <summary>What the application does in a cell.</summary>
internal sealed record Workload(string Name, Role Role, Func<CellRun, Task> RunAsync)
{
    /// <summary>Whether it needs the cluster in which producer ids expire and coordinators move.</summary>
    public bool NeedsUnstableCluster { get; init; }

    public IReadOnlyDictionary<string, string> TopicSettings { get; init; } = new Dictionary<string, string>();
}

/// <summary>One run of a workload with one fault.</summary>
internal sealed record TableCell(TableClient Client, Workload Workload, Target Target, Fault Fault, int Brokers, bool IsInGate)
{
    public string Name => $"{Client.Name}/{Workload.Name}/{Target.Name}/{Fault}/{Brokers}";

    public bool NeedsUnstableCluster => Workload.NeedsUnstableCluster || Fault == Fault.MovedCoordinator;
}
