using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Compat.Wire.Records.Validation;

/// <content>
/// The fast path for nearly every record: it is within one piece, and none of its varints exceeds three bytes. The position is a
/// local, so that the processor can overlap several records. An unusual or invalid record falls back to the slow path,
/// which also produces the error message.
/// </content>
internal ref partial struct RecordSkimmer
{
    private const int MaxShortSize = 3;
    private const uint NotShort = uint.MaxValue;

    // Everything up to the key's length, if it is short: four numbers and the attributes.
    private const int MaxShortHead = (4 * MaxShortSize) + 1;

    private bool TryNextInPiece()
    {
        int left = _piece.Length - _position;
        if (left < MaxShortHead)
        {
            return false;
        }

        ref byte record = ref Unsafe.Add(ref MemoryMarshal.GetReference(_piece), _position);
        int at = 0;
        uint size = ReadShort(ref record, ref at);
        int end = at + (int)(size >> 1);
        if ((size & 1) != 0 || end > left || (int)(size >> 1) > _maxSize)
        {
            return false;
        }

        at++;
        uint timestampDelta = ReadShort(ref record, ref at);
        uint offsetDelta = ReadShort(ref record, ref at);
        uint keyLength = ReadShort(ref record, ref at);
        if (timestampDelta == NotShort || offsetDelta == NotShort || !TrySkip(keyLength, ref at)
            || !TrySkipRest(ref record, at, end, left))
        {
            return false;
        }

        TimestampDelta = RecordVarint.UnZigZag(timestampDelta);
        OffsetDelta = RecordVarint.UnZigZag(offsetDelta);
        IsKeyNull = keyLength == 1;
        _position += end;
        return true;
    }

    /// <summary>Value and headers; true if they end where the record does.</summary>
    private static bool TrySkipRest(ref byte record, int at, int end, int left)
    {
        if (at > left - MaxShortSize || !TrySkip(ReadShort(ref record, ref at), ref at) || at > left - MaxShortSize)
        {
            // The last record of a piece may be too close to its end for reads without bounds checks.
            return false;
        }

        uint headers = ReadShort(ref record, ref at);
        for (; headers > 1 && headers != NotShort; headers -= 2)
        {
            if (at > left - MaxShortSize || !TrySkipKey(ReadShort(ref record, ref at), ref at)
                || at > left - MaxShortSize || !TrySkip(ReadShort(ref record, ref at), ref at))
            {
                return false;
            }
        }

        return headers == 0 && at == end;
    }

    // A length, doubled; 1 is the null of zigzag, every other odd number is negative.
    private static bool TrySkip(uint length, ref int at)
    {
        at += (int)(length >> 1);
        return length <= 1 || (length & 1) == 0;
    }

    private static bool TrySkipKey(uint length, ref int at) => TrySkip(length, ref at) && length != 1;

    /// <summary>Reads at most three bytes, which must be available. Returns NotShort, which is odd, for a longer varint.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint ReadShort(ref byte record, ref int at)
    {
        uint first = Unsafe.Add(ref record, at++);
        if (first < 0x80)
        {
            return first;
        }

        uint second = Unsafe.Add(ref record, at++);
        if (second < 0x80)
        {
            return (first & 0x7F) | (second << 7);
        }

        uint third = Unsafe.Add(ref record, at++);
        return third < 0x80 ? (first & 0x7F) | ((second & 0x7F) << 7) | (third << 14) : NotShort;
    }
}
