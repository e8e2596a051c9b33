using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Peers;

/// <summary>A log that keeps expired tombstones or markers for other replicas.</summary>
/// <param name="Partition">Its partition.</param>
/// <param name="ConfirmedOffset">The offset below which it need not keep any.</param>
/// <param name="OutOfSync">The brokers that are not in the ISR.</param>
/// <param name="Behind">The brokers in the ISR that have not confirmed their compaction.</param>
internal sealed record HeldLog(TopicPartition Partition, long ConfirmedOffset, List<int> OutOfSync, List<int> Behind);

/// <summary>Warns about each broker that makes logs keep expired tombstones, once an hour.</summary>
internal sealed partial class HeldTombstoneWarnings(TimeProvider time, ILogger logger)
{
    private readonly Lock _lock = new();

    // One entry for each broker that was warned about in the last hour.
    private readonly Dictionary<int, long> _warnedAt = [];

    // One entry for each log that is held now.
    private Dictionary<(TopicPartition Partition, long ConfirmedOffset), long> _heldSince = [];

    private static TimeSpan Interval => TimeSpan.FromHours(1);

    // After a start, every replica is out of sync for a moment.
    private static TimeSpan CatchUpTime => TimeSpan.FromSeconds(5);

    // A replica in sync needs this long at most, unless its cleaner is off or stuck.
    private static TimeSpan CompactionTime => TimeSpan.FromMinutes(10);

    /// <summary>Takes all logs that are held now.</summary>
    public void Report(List<HeldLog> logs)
    {
        lock (_lock)
        {
            long now = time.GetTimestamp();
            foreach (int broker in _warnedAt.Keys.Where(broker => time.GetElapsedTime(_warnedAt[broker]) >= Interval).ToList())
            {
                _warnedAt.Remove(broker);
            }

            _heldSince = logs.Select(KeyOf).Distinct().ToDictionary(key => key, key => _heldSince.GetValueOrDefault(key, now));
            Warn(HeldFor(CatchUpTime), log => log.OutOfSync, LogOutOfSync);
            Warn(HeldFor(CompactionTime), log => log.Behind, LogBehind);

            IEnumerable<HeldLog> HeldFor(TimeSpan duration) => logs.Where(log => time.GetElapsedTime(_heldSince[KeyOf(log)]) >= duration);
        }
    }

    private static (TopicPartition Partition, long ConfirmedOffset) KeyOf(HeldLog log) => (log.Partition, log.ConfirmedOffset);

    private void Warn(IEnumerable<HeldLog> logs, Func<HeldLog, List<int>> brokersOf, Action<string, int> write)
    {
        IEnumerable<IGrouping<int, string>> byBroker =
            from log in logs
            from broker in brokersOf(log)
            where !_warnedAt.ContainsKey(broker)
            group log.Partition.ToString() by broker;
        foreach (IGrouping<int, string> partitions in byBroker)
        {
            string first = partitions.Order(StringComparer.Ordinal).First();
            int others = partitions.Count() - 1;
            _warnedAt[partitions.Key] = time.GetTimestamp();
            write(others == 0 ? first : $"{first} and {others} more", partitions.Key);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Compaction keeps the expired tombstones and transaction markers of {Partitions}, because "
        + "broker {Broker} is not in sync. Start or check that broker. If it is gone for good, move its replicas with kafka-reassign-partitions")]
    private partial void LogOutOfSync(string partitions, int broker);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Compaction keeps the expired tombstones and transaction markers of {Partitions}, because "
        + "broker {Broker} has not confirmed its own compaction. Read that broker's log, and check its log.cleaner.enable and log.cleaner.threads")]
    private partial void LogBehind(string partitions, int broker);
}
