using Compat.Platform.Files;

namespace Compat.Testing;

/// <summary>A snapshot of the disks of a <see cref="TestKafka"/>: topics, records, offsets, groups and transactions.</summary>
public sealed class KafkaMoment
{
    internal KafkaMoment(TestKafka kafka, IReadOnlyList<MemoryStorage> disks)
    {
        Kafka = kafka;
        Disks = disks;
        ClockAhead = kafka.Clock.Ahead;
    }

    /// <summary>How far the clock was ahead.</summary>
    internal TimeSpan ClockAhead { get; }

    /// <summary>The cluster that it belongs to.</summary>
    internal TestKafka Kafka { get; }

    /// <summary>The disk of each broker.</summary>
    internal IReadOnlyList<MemoryStorage> Disks { get; }
}
