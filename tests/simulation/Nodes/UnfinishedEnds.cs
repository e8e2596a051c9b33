using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire.Records;

namespace Compat.Simulation.Nodes;

/// <summary>Transactions whose end is decided, and whose partitions do not all know it.</summary>
internal static class UnfinishedEnds
{
    private const byte PrepareCommit = 2;
    private const byte PrepareAbort = 3;
    private const byte ToComplete = 2;
    private const int StatusAt = sizeof(short) + sizeof(long) + sizeof(short) + sizeof(int);
    private const int CrcAt = 17;
    private const int CheckedFrom = 21;

    /// <summary>How many a broker coordinates.</summary>
    public static int CountAt(SimulatedBroker broker)
    {
        HashSet<string> unfinished = [];
        foreach (Partition partition in broker.Ready?.Parts.Partitions.All.Where(each => IsCoordinated(each) && broker.CanRead(each.Log.DirectoryPath)) ?? [])
        {
            foreach (RecordBatch batch in partition.Log.ReadBatches(partition.Log.LogStartOffset).Where(batch => !batch.IsControl))
            {
                foreach (Record record in batch.Records())
                {
                    string id = Convert.ToHexString(record.Key);
                    if (!record.IsValueNull && record.Value[StatusAt] is PrepareCommit or PrepareAbort)
                    {
                        unfinished.Add(id);
                    }
                    else
                    {
                        unfinished.Remove(id);
                    }
                }
            }
        }

        return unfinished.Count;
    }

    /// <summary>Writes that they were complete, so that nobody goes on with them who reads the log.</summary>
    public static void Forget(string path, byte[] written)
    {
        bool isOfCoordinator = path.Contains(TopicName.TransactionState, StringComparison.Ordinal) && path.EndsWith(".log", StringComparison.Ordinal);
        if (!isOfCoordinator || !written.AsSpan().ContainsAnyExcept((byte)0))
        {
            return;
        }

        int start = 0;
        foreach (RecordBatch batch in new RecordBatches(written))
        {
            int end = start + (int)batch.Header.SizeInBytes;
            foreach (int status in StatusesOf(batch, written))
            {
                written[status] += ToComplete;
            }

            System.Buffers.Binary.BinaryPrimitives.WriteUInt32BigEndian(written.AsSpan(start + CrcAt), Crc32C.Compute(written.AsSpan((start + CheckedFrom)..end)));
            start = end;
        }
    }

    private static List<int> StatusesOf(in RecordBatch batch, byte[] written)
    {
        List<int> statuses = [];
        foreach (Record record in batch.Records())
        {
            if (!record.IsValueNull && record.Value[StatusAt] is PrepareCommit or PrepareAbort && ((ReadOnlySpan<byte>)written).Overlaps(record.Value, out int value))
            {
                statuses.Add(value + StatusAt);
            }
        }

        return statuses;
    }

    private static bool IsCoordinated(Partition partition) =>
        partition is { IsLeader: true, IsDeleted: false, Log: { IsClosed: false, IsFailed: false } } && partition.TopicPartition.Topic == TopicName.TransactionState;
}
