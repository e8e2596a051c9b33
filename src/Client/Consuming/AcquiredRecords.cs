using Compat.Client.Reading;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Consuming;

/// <summary>What a share consumer does with a record. The numbers are those of the protocol.</summary>
public enum Acknowledgement : sbyte
{
    /// <summary>The offset holds no record for applications.</summary>
    Gap,

    /// <summary>The record is processed.</summary>
    Accept,

    /// <summary>The record is to be delivered again.</summary>
    Release,

    /// <summary>The record cannot be processed.</summary>
    Reject,
}

/// <summary>One partition's part of a ShareFetch response, and the acknowledgements for it.</summary>
public sealed class AcquiredRecords(int leader, TopicPartition partition, Uuid topicId, ShareFetchResponse.PartitionData data)
{
    private long _next;

    internal int Leader => leader;

    internal Uuid TopicId => topicId;

    /// <summary>Whole batches, so they include records that were not acquired.</summary>
    public FetchedRecords Records { get; } =
        new(partition, data.AcquiredRecords[0].FirstOffset, new FetchResponse.PartitionData { Records = data.Records });

    internal List<ShareAcknowledgeRequest.AcknowledgementBatch> Acknowledgements { get; } = [];

    /// <summary>How often a record has been delivered; 0 if this consumer has not acquired it.</summary>
    public int DeliveryCountOf(long offset)
    {
        foreach (ShareFetchResponse.AcquiredRecords range in data.AcquiredRecords)
        {
            if (offset <= range.LastOffset)
            {
                return offset >= range.FirstOffset ? range.DeliveryCount : 0;
            }
        }

        return 0;
    }

    /// <summary>Acknowledges an acquired record. Offsets must ascend.</summary>
    public void Acknowledge(long offset, Acknowledgement type)
    {
        SkipTo(offset);
        Add(offset, offset, type);
    }

    /// <summary>Notes that the caller has seen every record.</summary>
    public void Complete() => SkipTo(long.MaxValue);

    // Transaction markers and compacted records are acquired too, and would be delivered again and again.
    private void SkipTo(long offset)
    {
        foreach (ShareFetchResponse.AcquiredRecords range in data.AcquiredRecords)
        {
            long first = Math.Max(_next, range.FirstOffset);
            long last = Math.Min(offset - 1, range.LastOffset);
            if (first <= last)
            {
                Add(first, last, Acknowledgement.Gap);
            }
        }
    }

    private void Add(long first, long last, Acknowledgement type)
    {
        if (Acknowledgements is [.., var previous] && previous.LastOffset == first - 1 && previous.AcknowledgeTypes[0] == (sbyte)type)
        {
            previous.LastOffset = last;
        }
        else
        {
            Acknowledgements.Add(new() { FirstOffset = first, LastOffset = last, AcknowledgeTypes = [(sbyte)type] });
        }

        _next = last + 1;
    }
}
