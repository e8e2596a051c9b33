using System.Buffers.Binary;
using System.Numerics;
using Compat.Wire;

namespace Compat.Schemas.Registry;

/// <summary>MD5 (RFC 1321), which defines a schema's GUID. It protects nothing.</summary>
/// <remarks>On Linux the runtime's MD5 needs OpenSSL. It ends the process if that is missing, and fails in FIPS mode.</remarks>
internal static class Md5
{
    private const int BlockBytes = 64;

    private static ReadOnlySpan<uint> Sines =>
    [
        0xd76aa478, 0xe8c7b756, 0x242070db, 0xc1bdceee, 0xf57c0faf, 0x4787c62a, 0xa8304613, 0xfd469501,
        0x698098d8, 0x8b44f7af, 0xffff5bb1, 0x895cd7be, 0x6b901122, 0xfd987193, 0xa679438e, 0x49b40821,
        0xf61e2562, 0xc040b340, 0x265e5a51, 0xe9b6c7aa, 0xd62f105d, 0x02441453, 0xd8a1e681, 0xe7d3fbc8,
        0x21e1cde6, 0xc33707d6, 0xf4d50d87, 0x455a14ed, 0xa9e3e905, 0xfcefa3f8, 0x676f02d9, 0x8d2a4c8a,
        0xfffa3942, 0x8771f681, 0x6d9d6122, 0xfde5380c, 0xa4beea44, 0x4bdecfa9, 0xf6bb4b60, 0xbebfbc70,
        0x289b7ec6, 0xeaa127fa, 0xd4ef3085, 0x04881d05, 0xd9d4d039, 0xe6db99e5, 0x1fa27cf8, 0xc4ac5665,
        0xf4292244, 0x432aff97, 0xab9423a7, 0xfc93a039, 0x655b59c3, 0x8f0ccc92, 0xffeff47d, 0x85845dd1,
        0x6fa87e4f, 0xfe2ce6e0, 0xa3014314, 0x4e0811a1, 0xf7537e82, 0xbd3af235, 0x2ad7d2bb, 0xeb86d391,
    ];

    public static Uuid Hash(ReadOnlySpan<byte> data)
    {
        Span<uint> state = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476];
        int whole = data.Length - (data.Length % BlockBytes);
        Compress(state, data[..whole]);

        Span<byte> tail = stackalloc byte[data.Length - whole < BlockBytes - 8 ? BlockBytes : 2 * BlockBytes];
        tail.Clear();
        data[whole..].CopyTo(tail);
        tail[data.Length - whole] = 0x80;
        BinaryPrimitives.WriteInt64LittleEndian(tail[^8..], data.Length * 8L);
        Compress(state, tail);

        for (int i = 0; i < state.Length; i++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(tail[(i * 4)..], state[i]);
        }

        return Uuid.Read(tail);
    }

    private static void Compress(Span<uint> state, ReadOnlySpan<byte> blocks)
    {
        Span<uint> words = stackalloc uint[16];
        ReadOnlySpan<uint> sines = Sines;
        for (; !blocks.IsEmpty; blocks = blocks[BlockBytes..])
        {
            for (int w = 0; w < words.Length; w++)
            {
                words[w] = BinaryPrimitives.ReadUInt32LittleEndian(blocks[(w * 4)..]);
            }

            uint a = state[0], b = state[1], c = state[2], d = state[3];
            for (int i = 0; i < 16; i += 4)
            {
                a = b + BitOperations.RotateLeft(a + sines[i] + words[i & 15] + ((b & c) | (~b & d)), 7);
                d = a + BitOperations.RotateLeft(d + sines[i + 1] + words[(i + 1) & 15] + ((a & b) | (~a & c)), 12);
                c = d + BitOperations.RotateLeft(c + sines[i + 2] + words[(i + 2) & 15] + ((d & a) | (~d & b)), 17);
                b = c + BitOperations.RotateLeft(b + sines[i + 3] + words[(i + 3) & 15] + ((c & d) | (~c & a)), 22);
            }

            for (int i = 16; i < 32; i += 4)
            {
                a = b + BitOperations.RotateLeft(a + sines[i] + words[((5 * i) + 1) & 15] + ((d & b) | (~d & c)), 5);
                d = a + BitOperations.RotateLeft(d + sines[i + 1] + words[((5 * i) + 6) & 15] + ((c & a) | (~c & b)), 9);
                c = d + BitOperations.RotateLeft(c + sines[i + 2] + words[((5 * i) + 11) & 15] + ((b & d) | (~b & a)), 14);
                b = c + BitOperations.RotateLeft(b + sines[i + 3] + words[((5 * i) + 0) & 15] + ((a & c) | (~a & d)), 20);
            }

            for (int i = 32; i < 48; i += 4)
            {
                a = b + BitOperations.RotateLeft(a + sines[i] + words[((3 * i) + 5) & 15] + (b ^ c ^ d), 4);
                d = a + BitOperations.RotateLeft(d + sines[i + 1] + words[((3 * i) + 8) & 15] + (a ^ b ^ c), 11);
                c = d + BitOperations.RotateLeft(c + sines[i + 2] + words[((3 * i) + 11) & 15] + (d ^ a ^ b), 16);
                b = c + BitOperations.RotateLeft(b + sines[i + 3] + words[((3 * i) + 14) & 15] + (c ^ d ^ a), 23);
            }

            for (int i = 48; i < 64; i += 4)
            {
                a = b + BitOperations.RotateLeft(a + sines[i] + words[(7 * i) & 15] + (c ^ (b | ~d)), 6);
                d = a + BitOperations.RotateLeft(d + sines[i + 1] + words[((7 * i) + 7) & 15] + (b ^ (a | ~c)), 10);
                c = d + BitOperations.RotateLeft(c + sines[i + 2] + words[((7 * i) + 14) & 15] + (a ^ (d | ~b)), 15);
                b = c + BitOperations.RotateLeft(b + sines[i + 3] + words[((7 * i) + 5) & 15] + (d ^ (c | ~a)), 21);
            }

            state[0] += a;
            state[1] += b;
            state[2] += c;
            state[3] += d;
        }
    }
}
