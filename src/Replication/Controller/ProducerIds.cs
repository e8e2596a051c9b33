using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>A block of producer ids that belongs to one broker alone.</summary>
/// <param name="First">First id of the block.</param>
/// <param name="Count">Number of ids in it.</param>
public readonly record struct ProducerIdBlock(long First, int Count)
{
    /// <summary>The number of ids in a block.</summary>
    public const int Size = 1000;
}

/// <summary>Decides AllocateProducerIds (KIP-730): blocks of producer ids never overlap.</summary>
internal static class ProducerIds
{
    // Ids stay far below 2^53, so that JavaScript clients can hold them in a number.
    private const int FirstBlocks = 1_000_000_000;

    public static Decision<AllocateProducerIdsResponse> Decide(ControllerTurn turn, AllocateProducerIdsRequest request)
    {
        // A cluster starts at a random block, where Kafka starts at 0. A producer may outlive the previous cluster at the same address, as
        // with --ephemeral. If a new producer got its id, their sequence numbers would collide and records would be dropped as duplicates.
        long first = turn.Image.NextProducerId > 0 ? turn.Image.NextProducerId : (long)turn.Random.Next(1, FirstBlocks) * ProducerIdBlock.Size;
        ErrorCode error = turn.Image.Cluster.BrokerInEpoch(request.BrokerId, request.BrokerEpoch) is null ? ErrorCode.StaleBrokerEpoch
            : first > long.MaxValue - ProducerIdBlock.Size ? ErrorCode.UnknownServerError
            : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            return Decision<AllocateProducerIdsResponse>.Unchanged(new AllocateProducerIdsResponse { ErrorCode = error });
        }
        var record = new ProducerIdsRecord
        {
            BrokerId = request.BrokerId,
            BrokerEpoch = request.BrokerEpoch,
            NextProducerId = first + ProducerIdBlock.Size,
        };
        return new Decision<AllocateProducerIdsResponse>(
            [new MetadataRecord(record, 0)],
            new AllocateProducerIdsResponse { ProducerIdStart = first, ProducerIdLen = ProducerIdBlock.Size });
    }
}
