using System.Text.Json;

namespace Compat.Server.TestClusters.Api;

internal sealed record EmptyRequest;

internal sealed record ClusterRequest(
    int? Brokers,
    IReadOnlyList<string>? Racks,
    Dictionary<string, JsonElement>? Settings,
    IReadOnlyList<JsonElement>? Topics,
    IReadOnlyList<string>? From,
    string? Release,
    int? Port,
    IReadOnlyList<string>? Allow,
    bool? WarningsAsErrors);

internal sealed record WarningsRequest(bool? WarningsAsErrors);

internal sealed record FindingRequest(string Name, string Message);

internal sealed record ResetRequest(IReadOnlyList<string>? Keep, bool? WarningsAsErrors);

internal sealed record BrokerRequest(int Broker);

internal sealed record IsolateRequest(int Broker, bool? FromClients);

internal sealed record PartitionRequest(string Topic, int? Partition);

internal sealed record MoveLeaderRequest(string Topic, int? Partition, int Broker);

internal sealed record TopicRequest(string Topic);

internal sealed record NewTopicRequest(string Topic, int? Partitions, int? Replicas, Dictionary<string, JsonElement>? Settings);

internal sealed record SchemaRequest(string Subject, JsonElement Schema, string? Type, JsonElement? References);

internal sealed record GroupRequest(string Group);

internal sealed record CommittedRequest(string Group, string Topic, int? Partition);

internal sealed record CommitExpectation(string Group, string Topic, long Offset, int? Partition, long? WithinMs);

internal sealed record CatchUpExpectation(string Group, string Topic, long? WithinMs);

internal sealed record MembersExpectation(string Group, int Count, long? WithinMs);

internal sealed record FaultRequest(int Fault);

internal sealed record HitsExpectation(int Fault, int? Count, long? WithinMs);

internal sealed record ClockRequest(long Ms);

internal sealed record RestoreRequest(int? Snapshot, string? Path);

internal sealed record SaveRequest(string Path);
