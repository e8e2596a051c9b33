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
    private const int MostSkippedBlocks = 10_000_000;

    public static Decision<AllocateProducerIdsResponse> Decide(ControllerTurn turn, AllocateProducerIdsRequest request)
    {
        long first = turn.Image.NextProducerId + ((long)ChooseSkippedBlocks(turn) * ProducerIdBlock.Size);
        ErrorCode error = turn.Image.Cluster.BrokerInEpoch(request.BrokerId, request.BrokerEpoch) is null ? ErrorCode.StaleBrokerEpoch
            : first is < 0 or > long.MaxValue - ProducerIdBlock.Size ? ErrorCode.UnknownServerError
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

    // If a new producer got the id of a running one, their sequence numbers would collide and records would be dropped as duplicates.
    private static int ChooseSkippedBlocks(ControllerTurn turn)
    {
        // Kafka starts at 0. A producer may outlive the previous cluster at the same address, as with --ephemeral.
        if (turn.Image.NextProducerId == 0)
        {
            return turn.Random.Next(1, FirstBlocks);
        }

        // Damage to the last batch of the only metadata log looks like an incomplete write, and can hide the latest block.
        return turn.Options.HasOtherControllers ? 0 : turn.Random.Next(MostSkippedBlocks);
    }
}
