namespace Compat.Simulation;

/// <summary>
/// Seeds that have failed, each with its choices; all others are off. A change of the workload still changes what a seed does, so each fault
/// of the broker also has an ordinary test.
/// </summary>
internal static class KeptSeeds
{
    public static IReadOnlyList<(int Seed, string Choices)> All { get; } =
    [
        // The model took a repeated assignment for an unsettled group.
        (37, "delete.retention.ms=1000,hurried=on,transformers-in-group=on,trickle=on"),
        (900002, "delete.retention.ms=2000,moved-clocks=on"),

        // The broker logged a truncation during a response as an unexpected exception.
        (900469, "delete.retention.ms=1000,hurried=on,transformers-in-group=on,trickle=on"),
        (910075, "delete.retention.ms=1000,flush=on,hurried=on"),

        // An idle replica kept its expired tombstones after a power loss.
        (17, "delete.retention.ms=2000,hurried=on,transformers-in-group=on,trickle=on"),

        // A copy of a compacted log began a leader epoch too late, so a follower kept uncommitted records.
        (485874123, "brokers=5,hurried=on"),

        // The cleaning limit covered an unflushed segment, so recovery took its loss for a gap of compaction.
        (849180647, "delete.retention.ms=2000,hurried=on"),
        (849180758, "delete.retention.ms=2000,moved-clocks=on"),

        // The model expected a single broker to compact without writes.
        (919794569, "brokers=1,delete.retention.ms=2000,flush=on,hurried=on,transformers-in-group=on"),

        // A log had lost its topic id, so a recreated topic got the records of its predecessor.
        (200033, "crash-points=on,haste=4,hurried=on,log.flush.start.offset.checkpoint.interval.ms=3000,log.retention.check.interval.ms=100,"
            + "moved-clocks=on,no-classic-group=on,no-consumers=on,num.replica.fetchers=2,one-disk=on,recreated=on,retention.ms=1,segment.bytes=1000,"
            + "strike-kinds=2,trimmed=on"),

        // A follower kept the producer state of uncommitted records whose epoch its leader had deleted.
        (200408, "brokers=5,compact-delete=on,compression.type=lz4,crash-points=on,delete-records=4000,delete.retention.ms=1000,"
            + "log.flush.interval.ms=2000,log.flush.offset.checkpoint.interval.ms=200,log.index.size.max.bytes=48,log.retention.check.interval.ms=3000,"
            + "lost=1,no-classic-group=on,no-consumer-group=on,no-consumers=on,no-workers=on,retention.bytes=3000,retention.ms=1,segment.bytes=4000,"
            + "shared-stream=on,strike-kinds=2,trimmed=on"),

        // A fetch from before a replica was emptied brought it into the ISR.
        (525133182, "crash-points=on,delete.retention.ms=2000,diverging=on,haste=4,internal.metadata.log.segment.bytes=16384,"
            + "leader.imbalance.check.interval.seconds=5,log.flush.start.offset.checkpoint.interval.ms=3000,log.retention.check.interval.ms=3000,"
            + "log.roll.ms=300,max.incremental.fetch.session.cache.slots=0,no-classic-group=on,no-consumer-group=on,no-readers=on,recreated=on,"
            + "segment.bytes=200,strike-gap=6,transformers-in-group=on,unclean=setting"),

        // A full disk and a power loss made a follower forget a producer. After the next marker, it expected sequence number 0.
        (411618813, "crash-points=on,delete.retention.ms=2000,diverging=on,flush=on,haste=4,log.flush.interval.ms=2000,"
            + "log.flush.offset.checkpoint.interval.ms=3000,log.index.size.max.bytes=240,log.retention.check.interval.ms=100,no-consumer-group=on,"
            + "no-transformers=on,no-workers=on,one-disk=on,retention.bytes=0,retention.ms=1,segment.bytes=4000,"
            + "share.coordinator.snapshot.update.records.per.snapshot=5,share.coordinator.state.topic.prune.interval.ms=3000,trimmed=on,unclean=request"),

        // A broker with a new disk reported the lost log of a deleted topic as an error of its successor.
        (915588138, "crash-points=on,delete-records=300,diverging=on,flush=on,haste=4,log.flush.interval.ms=2000,log.flush.offset.checkpoint.interval.ms=200,"
            + "log.flush.start.offset.checkpoint.interval.ms=3000,log.retention.check.interval.ms=3000,log.roll.ms=3000,moved-clocks=on,new-disk=second,"
            + "no-classic-group=on,no-consumers=on,no-readers=on,no-workers=on,one-disk=on,outage=on,pace=8,quick-disk=on,recreated=on,shared-stream=on,"
            + "strike-kinds=4,trimmed=on,unclean=request"),

        // A consumer in a gap before an unknown result got empty responses, because the next batch was unreadable.
        (880000539, "backup=Empty,compression.type=zstd,early-checkpoints=on,ending=Stop,harm-file=.log,harm=Bit,log.flush.interval.ms=50,"
            + "log.index.size.max.bytes=240,log.retention.check.interval.ms=700,log.roll.ms=3000,scenario=single-damage,segment.bytes=200,tombstone-ms=1500"),
    ];
}
