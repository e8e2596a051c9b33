using System.Runtime.CompilerServices;

namespace System.Threading;

/// <summary>.NET 8 exchanges numbers and references only.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal static class NewerInterlocked
{
    extension(Interlocked)
    {
        // A conversion to int throws where the enumeration has another size.
        public static T Exchange<T>(ref T location, T value)
            where T : struct, Enum =>
            Unsafe.BitCast<int, T>(Interlocked.Exchange(ref Unsafe.As<T, int>(ref location), Unsafe.BitCast<T, int>(value)));

        public static T CompareExchange<T>(ref T location, T value, T comparand)
            where T : struct, Enum =>
            Unsafe.BitCast<int, T>(Interlocked.CompareExchange(
                ref Unsafe.As<T, int>(ref location), Unsafe.BitCast<T, int>(value), Unsafe.BitCast<T, int>(comparand)));

        // The smallest that can be exchanged is an int. The one around the byte lies in the same object, because objects begin and end at such an address.
        public static bool Exchange(ref bool location, bool value)
        {
            ref byte place = ref Unsafe.As<bool, byte>(ref location);
            nint offset = Unsafe.ByteOffset(ref Unsafe.NullRef<byte>(), ref place) % sizeof(int);
            ref int around = ref Unsafe.As<byte, int>(ref Unsafe.SubtractByteOffset(ref place, offset));
            while (true)
            {
                int before = Volatile.Read(ref around);
                int after = before;
                ref byte changed = ref Unsafe.AddByteOffset(ref Unsafe.As<int, byte>(ref after), offset);
                bool old = changed != 0;
                changed = value ? (byte)1 : (byte)0;
                if (Interlocked.CompareExchange(ref around, after, before) == before)
                {
                    return old;
                }
            }
        }
    }
}
