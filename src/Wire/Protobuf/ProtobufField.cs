namespace Compat.Wire.Protobuf;

/// <summary>How Protobuf's binary format stores a field.</summary>
public enum WireType : byte
{
    /// <summary>A number of one to ten bytes.</summary>
    Varint,

    /// <summary>Eight bytes.</summary>
    Fixed64,

    /// <summary>A length and that many bytes.</summary>
    Delimited,

    /// <summary>Fields up to the end of the group.</summary>
    StartGroup,

    /// <summary>The end of a group.</summary>
    EndGroup,

    /// <summary>Four bytes.</summary>
    Fixed32,
}

/// <summary>One occurrence of a field in a message.</summary>
/// <param name="Number">The field's number.</param>
/// <param name="Type">How it is stored.</param>
/// <param name="Bits">The value of a field that is a number.</param>
/// <param name="Start">Where the content of a delimited field or a group starts.</param>
/// <param name="End">Where that content ends.</param>
public readonly record struct ProtobufField(int Number, WireType Type, ulong Bits, int Start, int End);
