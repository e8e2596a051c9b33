using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Replication.Quorum;

/// <summary>When metadata snapshots are written.</summary>
public sealed record SnapshotOptions(SettingReader Read = default) : SettingSet
{
    public long MaxBytesBetweenSnapshots { get; init; } = Read.Long("metadata.log.max.record.bytes.between.snapshots", 20_971_520, AtLeast(1),
        "Bytes of metadata records after which a snapshot is written.");

    public TimeSpan MaxInterval { get; init; } = ConfigTime.Milliseconds(Read.Long("metadata.log.max.snapshot.interval.ms", 3_600_000, AtLeast(0),
        "Time in milliseconds after which a snapshot is written if the metadata has changed; 0 disables time-based snapshots."));
}
