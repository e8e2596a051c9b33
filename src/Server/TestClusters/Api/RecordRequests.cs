using System.Text.Json;

namespace Compat.Server.TestClusters.Api;

internal sealed record SendRequest(
    string Topic,
    JsonElement? Key,
    JsonElement? Value,
    JsonElement? Headers,
    int? Partition,
    long? Timestamp,
    string? KeySubject,
    string? KeyMessage,
    string? KeyFormat,
    string? ValueSubject,
    string? ValueMessage,
    string? ValueFormat);

internal sealed record ReadRequest(string Topic, int? Partition, IReadOnlyList<long>? From, IReadOnlyList<long>? Until);

internal sealed record RecordExpectation(
    string Topic,
    JsonElement? Key,
    JsonElement? Value,
    JsonElement? Headers,
    string? KeyFormat,
    string? ValueFormat,
    bool? Instants,
    bool? NoKey,
    bool? Tombstone,
    int? Partition,
    IReadOnlyList<long>? From,
    string? Where,
    IReadOnlyList<string>? WhereReads,
    long? WithinMs);

internal sealed record CountExpectation(string Topic, int Count, int? Partition, IReadOnlyList<long>? From, bool? Lazy, long? WithinMs);

internal sealed record ScanRequest(int Scan, int? Match);
