using System.Text;
using Compat.Tools.Framework;
using Compat.Wire.Records;

namespace Compat.Tools.Dumping;

/// <summary>Prints the batches and records of a segment or metadata snapshot.</summary>
internal sealed class LogDump(ToolRun run, Findings findings, RecordDecoder? decoder)
{
    private readonly bool _printsRecords = decoder is not null || run.Arguments.Has("deep-iteration");
    private readonly bool _printsRecordMetadata = !run.Arguments.Has("skip-record-metadata");
    private readonly int _maxBytes = run.Arguments.Int("max-bytes") ?? int.MaxValue;

    public void Print(string path, long baseOffset)
    {
        using var file = new SegmentFile(run.Files.OpenRead(path));
        long position = 0, lastOffset = baseOffset - 1;
        long end = _maxBytes == int.MaxValue ? file.Length : _maxBytes;
        for (; file.TryReadHeader(position, end, out RecordBatchHeader header) && !run.Out.IsClosed; position += header.SizeInBytes)
        {
            run.Interrupted.ThrowIfCancellationRequested();
            RecordBatch batch = file.ReadBatch(header);
            PrintBatch(batch, position);
            if (!_printsRecords)
            {
                continue;
            }

            foreach (Record record in batch.Records())
            {
                if (record.Offset != lastOffset + 1)
                {
                    findings.Add($"Non-consecutive offsets in {run.Files.FullPath(path)}", $"  {lastOffset} is followed by {record.Offset}", isDamage: false);
                }

                lastOffset = record.Offset;
                PrintRecord(batch, record);
            }
        }

        if (position < file.Length && _maxBytes == int.MaxValue && !file.EndsWithZeros(position))
        {
            run.Out.WriteLine($"Found {file.Length - position} invalid bytes at the end of {Path.GetFileName(path)}");
            findings.HasDamage = true;
        }
    }

    private void PrintBatch(in RecordBatch batch, long position)
    {
        bool isValid = batch.IsCrcValid();
        findings.HasDamage |= !isValid;
        run.PrintEntry(new()
        {
            ["baseOffset"] = batch.BaseOffset,
            ["lastOffset"] = batch.LastOffset,
            ["count"] = batch.RecordCount,
            ["baseSequence"] = batch.BaseSequence,
            ["lastSequence"] = batch.LastSequence,
            ["producerId"] = batch.ProducerId,
            ["producerEpoch"] = batch.ProducerEpoch,
            ["partitionLeaderEpoch"] = batch.PartitionLeaderEpoch,
            ["isTransactional"] = batch.IsTransactional,
            ["isControl"] = batch.IsControl,
            ["deleteHorizonMs"] = DumpOutput.Optional(batch.DeleteHorizonMs),
            ["position"] = position,
            [batch.TimestampType.ToString()] = batch.MaxTimestamp,
            ["size"] = batch.SizeInBytes,
            ["magic"] = batch.Magic,
            ["compresscodec"] = batch.CompressionType.ToString().ToLowerInvariant(),
            ["crc"] = (long)batch.Crc,
            ["isvalid"] = isValid,
        });
    }

    private void PrintRecord(in RecordBatch batch, in Record record)
    {
        Dictionary<string, object?> entry = [];
        if (_printsRecordMetadata)
        {
            List<string> headerKeys = [];
            foreach (RecordHeaderView header in record.Headers)
            {
                headerKeys.Add(Encoding.UTF8.GetString(header.Key));
            }

            entry["offset"] = record.Offset;
            entry[batch.TimestampType.ToString()] = record.Timestamp;
            entry["keySize"] = record.IsKeyNull ? -1 : record.Key.Length;
            entry["valueSize"] = record.IsValueNull ? -1 : record.Value.Length;
            entry["sequence"] = batch.BaseSequence < 0 ? RecordBatch.NoSequence : RecordBatch.IncrementSequence(batch.BaseSequence, record.OffsetDelta);
            entry["headerKeys"] = new Cell($"[{string.Join(',', headerKeys)}]", headerKeys);
            if (batch.IsControl)
            {
                RecordDecoders.DescribeControl(record, entry);
            }
        }

        (string? key, string? payload) = batch.IsControl || decoder is null ? default : decoder(record);
        if (key is not null)
        {
            entry["key"] = key;
        }

        if (payload is not null)
        {
            entry["payload"] = payload;
        }

        run.PrintEntry(entry, "| ");
    }
}
