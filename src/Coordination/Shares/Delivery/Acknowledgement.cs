namespace Compat.Coordination.Shares.Delivery;

/// <summary>A member's acknowledgement of consecutive records.</summary>
/// <param name="FirstOffset">The first offset.</param>
/// <param name="LastOffset">The last offset.</param>
/// <param name="Types">One type for all records, or one for each.</param>
public readonly record struct Acknowledgement(long FirstOffset, long LastOffset, IReadOnlyList<sbyte> Types)
{
    /// <summary>Whether the offsets are in order, the types are known, and there is one type in total or one per offset.</summary>
    public bool IsValid =>
        FirstOffset >= 0 && LastOffset >= FirstOffset && (Types.Count == 1 || Types.Count == LastOffset - FirstOffset + 1) && Types.All(type => type is >= 0 and <= 4);

    /// <summary>The acknowledgement type of one record.</summary>
    public AcknowledgeType TypeOf(long offset) => (AcknowledgeType)(Types.Count == 1 ? Types[0] : Types[(int)(offset - FirstOffset)]);

    /// <summary>Whether it covers a record and rejects it.</summary>
    public bool Rejects(long offset) => FirstOffset <= offset && offset <= LastOffset && TypeOf(offset) == AcknowledgeType.Reject;

    /// <summary>The last offset of the run that has the same type as this offset.</summary>
    public long EndOfType(long offset)
    {
        if (Types.Count == 1)
        {
            return LastOffset;
        }

        int index = (int)(offset - FirstOffset);
        while (index + 1 < Types.Count && Types[index + 1] == Types[index])
        {
            index++;
        }

        return FirstOffset + index;
    }
}
