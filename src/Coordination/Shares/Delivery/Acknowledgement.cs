namespace Compat.Coordination.Shares.Delivery;

/// <summary>What a member says of records one after another.</summary>
/// <param name="FirstOffset">The first of them.</param>
/// <param name="LastOffset">The last of them.</param>
/// <param name="Types">One for all, or one for each.</param>
public readonly record struct Acknowledgement(long FirstOffset, long LastOffset, IReadOnlyList<sbyte> Types)
{
    /// <summary>Whether it can be read: the offsets lie in order, the types are known, and there is one, or one for each offset.</summary>
    public bool IsValid =>
        FirstOffset >= 0 && LastOffset >= FirstOffset && (Types.Count == 1 || Types.Count == LastOffset - FirstOffset + 1) && Types.All(type => type is >= 0 and <= 4);

    /// <summary>What it says of one record.</summary>
    public AcknowledgeType TypeOf(long offset) => (AcknowledgeType)(Types.Count == 1 ? Types[0] : Types[(int)(offset - FirstOffset)]);

    /// <summary>Whether it covers a record and rejects it.</summary>
    public bool Rejects(long offset) => FirstOffset <= offset && offset <= LastOffset && TypeOf(offset) == AcknowledgeType.Reject;

    /// <summary>The last offset from this one on of which it says the same.</summary>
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
