using Compat.Log.Segments;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Tools.Dumping;

/// <summary>Prints the files that hold a partition's state of producers: snapshots and indexes of aborted transactions.</summary>
internal static class ProducerDump
{
    private const int CheckedFrom = 6;

    public static void PrintTransactionIndex(ToolRun run, string path)
    {
        using Stream index = run.Files.OpenRead(path);
        byte[] entry = new byte[AbortedTransaction.EntrySize];
        while (index.ReadAtLeast(entry, entry.Length, throwOnEndOfStream: false) == entry.Length)
        {
            var reader = new WireReader(entry);
            short version = reader.ReadInt16();
            var aborted = AbortedTxn.Read(ref reader, version);
            run.PrintEntry(new()
            {
                ["version"] = version,
                ["producerId"] = aborted.ProducerId,
                ["firstOffset"] = aborted.FirstOffset,
                ["lastOffset"] = aborted.LastOffset,
                ["lastStableOffset"] = aborted.LastStableOffset,
            });
        }
    }

    public static void PrintSnapshot(ToolRun run, Findings findings, string path)
    {
        byte[] bytes = run.Files.ReadBytes(path);
        try
        {
            var reader = new WireReader(bytes);
            short version = reader.ReadInt16();
            var snapshot = ProducerSnapshot.Read(ref reader, version);
            uint crc = Crc32C.Compute(bytes.AsSpan(CheckedFrom));
            if (crc != snapshot.Crc)
            {
                findings.Add($"Snapshot is corrupt (CRC is no longer valid). Stored crc: {snapshot.Crc}. Computed crc: {crc}", $"  in {path}");
                return;
            }

            snapshot.ProducerEntries.ForEach(producer => run.PrintEntry(EntryOf(producer)));
        }
        catch (WireFormatException e)
        {
            findings.Add($"Snapshot failed schema validation: {e.Message}", $"  in {path}");
        }
    }

    private static Dictionary<string, object?> EntryOf(ProducerSnapshot.ProducerEntry producer)
    {
        Dictionary<string, object?> entry = new()
        {
            ["producerId"] = producer.ProducerId,
            ["producerEpoch"] = producer.Epoch,
            ["coordinatorEpoch"] = producer.CoordinatorEpoch,
            ["currentTxnFirstOffset"] = DumpOutput.Optional(producer.CurrentTxnFirstOffset < 0 ? null : producer.CurrentTxnFirstOffset),
            ["lastTimestamp"] = producer.Timestamp,
        };
        if (producer.LastOffset >= 0)
        {
            entry["firstSequence"] = RecordBatch.DecrementSequence(producer.LastSequence, producer.OffsetDelta);
            entry["lastSequence"] = producer.LastSequence;
            entry["lastOffset"] = producer.LastOffset;
            entry["offsetDelta"] = producer.OffsetDelta;
            entry["timestamp"] = producer.Timestamp;
        }

        return entry;
    }
}
