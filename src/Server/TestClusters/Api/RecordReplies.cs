using Compat.Testing.Records;

namespace Compat.Server.TestClusters.Api;

/// <summary>A list that <see cref="RecordJson.SendAsync"/> sends in parts.</summary>
internal sealed record RecordsReply(CountedRecords Records) : Reply;

/// <summary>A count whose records are null. The client can read them up to these offsets.</summary>
internal sealed record LargeCountReply(IReadOnlyList<RecordReply>? Records, IReadOnlyList<long> Until, long Bytes) : Reply;

internal sealed record EndOffsetsReply(IReadOnlyList<long> Offsets) : Reply;

internal sealed record ScanReply(int Scan, IReadOnlyList<RecordReply> Candidates) : Reply;
