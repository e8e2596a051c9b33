using Compat.Checking.Inputs;
using Compat.Schemas.Remote;
using Compat.Testing.Traffic;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Checking.Traffic;

/// <summary>The numbers by which a partition recognizes the retry of an idempotent producer's batch.</summary>
internal sealed record BatchSequence(TopicPartition Partition, long ProducerId, short Epoch, int First);

/// <summary>A batch of a Produce request that contains ids of inputs. An input is listed once for each of its records.</summary>
internal sealed record WrittenBatch(TopicPartition Partition, List<int> Inputs, BatchSequence? Sequence)
{
    public bool IsIdempotent => Sequence is not null;

    public static List<WrittenBatch> In(IEnumerable<ProducedBatch> batches, RecordCodec codec) =>
        [.. batches.Select(batch => Read(batch.Partition, batch.Bytes, codec)).OfType<WrittenBatch>()];

    private static WrittenBatch? Read(TopicPartition partition, ReadOnlyMemory<byte> records, RecordCodec codec)
    {
        List<int> inputs = [];
        BatchSequence? sequence = null;
        try
        {
            foreach (RecordBatch batch in new RecordBatches(records))
            {
                sequence = batch.HasProducerId ? new(partition, batch.ProducerId, batch.ProducerEpoch, batch.BaseSequence) : null;
                foreach (Record record in batch.Records())
                {
                    inputs.AddRange(codec.FindInputs(record, partition.Topic));
                }
            }
        }
        catch (Exception e) when (e is WireFormatException or InvalidDataException or RegistryClientException)
        {
            // Such a batch triggers no fault. Outputs are counted in the topics, not here.
            return null;
        }

        return inputs.Count == 0 ? null : new WrittenBatch(partition, inputs, sequence);
    }
}
