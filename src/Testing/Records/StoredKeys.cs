using System.Collections.Concurrent;
using System.IO.Hashing;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Testing.Records;

/// <summary>Finds keys in partitions. It caches 100,000 keys for each of 256 partitions, and reads further records each time.</summary>
internal sealed class StoredKeys
{
    private const int MaxPartitions = 256;
    private const int MaxKeys = 100_000;

    private readonly ConcurrentDictionary<(Uuid Topic, int Partition), KeyCache> _caches = new();

    /// <summary>Whether the partition has a committed record with the key; null if it cannot be read.</summary>
    public async Task<bool?> ContainsAsync(TestKafka kafka, TopicImage topic, int partition, ReadOnlyMemory<byte> key)
    {
        if (kafka.LeaderReplicaOf(topic, partition)?.Log is not { } log)
        {
            return null;
        }

        if (_caches.Count > MaxPartitions)
        {
            Clear();
        }

        KeyCache cache = _caches.GetOrAdd((topic.Id, partition), _ => new KeyCache());
        ulong hash = XxHash3.HashToUInt64(key.Span);
        (long lastOffset, long cachedUntil) = cache.Find(hash);
        if (lastOffset >= log.LogStartOffset)
        {
            return true;
        }

        var reader = new TopicReader(kafka, TopicRange.Of(topic.Name, partition, Math.Min(cachedUntil, log.LogEndOffset), long.MaxValue));
        await foreach (RecordRun run in reader.ReadAsync())
        {
            if (cache.AddAndFind(run, hash))
            {
                return true;
            }
        }

        return reader.Problem is null ? false : null;
    }

    public void Clear() => _caches.Clear();

    private sealed class KeyCache
    {
        private readonly Lock _lock = new();
        private readonly Dictionary<ulong, long> _lastOffsets = [];
        private long _until;

        public (long LastOffset, long CachedUntil) Find(ulong hash)
        {
            lock (_lock)
            {
                return (_lastOffsets.GetValueOrDefault(hash, -1), _until);
            }
        }

        public bool AddAndFind(RecordRun run, ulong wanted)
        {
            bool isFound = false;
            lock (_lock)
            {
                foreach (Record record in run.Batch.Records())
                {
                    ulong? hash = record.IsKeyNull ? null : XxHash3.HashToUInt64(record.Key);
                    isFound |= hash == wanted && run.Covers(record.Offset);
                    Add(hash, record.Offset);
                }
            }

            return isFound;
        }

        private void Add(ulong? hash, long offset)
        {
            if (offset < _until || _lastOffsets.Count == MaxKeys)
            {
                return;
            }

            _until = offset + 1;
            if (hash is { } key)
            {
                _lastOffsets[key] = offset;
            }
        }
    }
}
