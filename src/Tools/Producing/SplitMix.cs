using System.Runtime.CompilerServices;

namespace Compat.Tools.Producing;

/// <summary>The SplitMix generator of Steele, Lea and Flood. Java uses it too, so a seed gives the same payloads and keys as in Kafka's tool.</summary>
internal sealed class SplitMix(long seed)
{
    private ulong _state = (ulong)seed;

    /// <summary>A number from 0 to below <paramref name="bound"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Next(int bound)
    {
        while (true)
        {
            ulong mixed = _state += 0x9e3779b97f4a7c15;
            mixed = (mixed ^ (mixed >> 33)) * 0x62a9d9ed799705f5;
            uint bits = (uint)(((mixed ^ (mixed >> 28)) * 0xcb24d0a5c88c35b3) >> 32);
            if (int.IsPow2(bound))
            {
                return (int)bits & (bound - 1);
            }

            // The last, incomplete run of remainders is rejected, because it would favour small numbers.
            uint remainder = (bits >> 1) % (uint)bound;
            if ((bits >> 1) - remainder + (uint)bound - 1 <= int.MaxValue)
            {
                return (int)remainder;
            }
        }
    }
}
