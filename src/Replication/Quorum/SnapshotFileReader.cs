using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum;

/// <summary>Reads a snapshot file from its header to its footer; every batch is checked.</summary>
internal sealed class SnapshotFileReader(IStorage storage, string path)
{
    /// <summary>The header's batch.</summary>
    public RecordBatch Header()
    {
        foreach (RecordBatch batch in Batches())
        {
            return batch;
        }
        throw MetadataException.OfDamage($"The snapshot {path} is empty.");
    }

    /// <summary>The records between header and footer.</summary>
    /// <exception cref="MetadataException">The snapshot is damaged or has no footer.</exception>
    public IEnumerable<MetadataRecord> Records()
    {
        bool isComplete = false;
        foreach (RecordBatch batch in Batches())
        {
            if (isComplete)
            {
                throw MetadataException.OfDamage($"The snapshot {path} has data after its footer.");
            }
            if (batch.IsControl)
            {
                isComplete = ControlRecords.IsFooter(batch);
                continue;
            }
            foreach (MetadataRecord record in MetadataBatchCodec.DecodeRecords(batch))
            {
                yield return record;
            }
        }
        if (!isComplete)
        {
            throw MetadataException.OfDamage($"The snapshot {path} does not end with a footer.");
        }
    }

    /// <summary>Checks every batch and the footer, without decoding the records.</summary>
    /// <exception cref="MetadataException">The snapshot is damaged.</exception>
    public void Verify()
    {
        if (!Batches().Select(batch => batch.IsControl && ControlRecords.IsFooter(batch)).LastOrDefault())
        {
            throw MetadataException.OfDamage($"The snapshot {path} does not end with a footer.");
        }
    }

    private IEnumerable<RecordBatch> Batches()
    {
        using IStorageFile file = storage.Open(path, StorageOpenMode.Existing);
        long length = file.Length;
        byte[] head = new byte[RecordBatch.HeaderSize];
        for (long position = 0; position < length;)
        {
            bool hasHeader = file.Read(head, position) == head.Length;
            RecordBatchHeader header = RecordBatchHeader.Read(head);
            long size = header.SizeInBytes;
            if (!hasHeader || header.Magic != RecordBatch.CurrentMagic
                || size < RecordBatch.HeaderSize || size > length - position || size > MetadataBatchCodec.MaxBatchBytes + RecordBatch.HeaderSize)
            {
                throw MetadataException.OfDamage($"The snapshot {path} is truncated or damaged at position {position}.");
            }
            byte[] bytes = new byte[size];
            file.Read(bytes, position);
            var batch = new RecordBatch(bytes);
            if (!batch.IsCrcValid())
            {
                throw MetadataException.OfDamage($"The snapshot {path} has a wrong checksum at position {position}.");
            }
            yield return batch;
            position += size;
        }
    }
}
