using System.Diagnostics.CodeAnalysis;
using Compat.Wire;

namespace Compat.Log.Moving;

/// <summary>A broker's logs and their directories, as a <see cref="LogMover"/> needs them.</summary>
internal interface ILogPlaces
{
    IReadOnlyList<LogDirectory> Directories { get; }

    /// <summary>Held while a log is created, deleted or replaced by its copy.</summary>
    Lock CreationLock { get; }

    bool TryGet(TopicPartition partition, [NotNullWhen(true)] out PartitionLog? log);

    LogDirectory? DirectoryOf(TopicPartition partition);

    void SetDirectory(TopicPartition partition, LogDirectory directory);

    void WriteAllCheckpoints(LogDirectory directory);
}
