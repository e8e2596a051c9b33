using Compat.Schemas.Registry;
using Compat.Wire.Records;

namespace Compat.Schemas.Storage;

/// <summary>The topic <c>_schemas</c> as the broker that leads it sees it. A failure is a <see cref="RegistryException"/>.</summary>
public interface ISchemaTopic
{
    /// <summary>The log; null if the topic does not exist. A new leader epoch or a recreated topic gives a new object.</summary>
    ISchemaLog? FindLog();

    /// <summary>Creates the topic.</summary>
    Task CreateAsync(CancellationToken cancellation);

    /// <summary>Reports records that the replay has skipped because they are malformed.</summary>
    void ReportSkipped(int count, long firstOffset);

    /// <summary>Reports records that the replay has passed because no replica can read them.</summary>
    void ReportLost(LostRecords lost);
}

/// <summary>The log of <c>_schemas</c> in one leader epoch. A failure is a <see cref="RegistryException"/>.</summary>
public interface ISchemaLog
{
    /// <summary>The offset up to which the state has to be replayed.</summary>
    long EndOffset { get; }

    /// <summary>The valid batches from an offset on. Each is valid until the next one is read.</summary>
    /// <param name="offset">The offset.</param>
    /// <param name="onLost">Gets each loss that no other replica can make up for, at its place among the batches.</param>
    /// <exception cref="IOException">The disk fails, or records are damaged that another replica may have.</exception>
    IEnumerable<RecordBatch> Read(long offset, Action<LostRecords> onLost);

    /// <summary>Appends all records or none. Returns false if the log does not end at <paramref name="offset"/>, because a client has written to it.</summary>
    bool TryAppend(long offset, IReadOnlyList<RegistryRecord> records, long timestamp);

    /// <summary>Completes when the records below an offset are committed in this epoch.</summary>
    ValueTask WaitUntilCommittedAsync(long offset, CancellationToken cancellation);
}
