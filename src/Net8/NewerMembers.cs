using System.Security.Cryptography;

namespace System;

/// <summary>Members that .NET 9 and 10 added to types of the runtime.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal static class NewerMembers
{
    extension(Convert)
    {
        public static string ToHexStringLower(ReadOnlySpan<byte> bytes) => Convert.ToHexString(bytes).ToLowerInvariant();
    }

    extension(CryptographicOperations)
    {
        public static byte[] HashData(HashAlgorithmName algorithm, ReadOnlySpan<byte> data)
        {
            using IncrementalHash hash = IncrementalHash.CreateHash(algorithm);
            hash.AppendData(data);
            return hash.GetHashAndReset();
        }

        public static byte[] HmacData(HashAlgorithmName algorithm, ReadOnlySpan<byte> key, ReadOnlySpan<byte> data)
        {
            using IncrementalHash hash = IncrementalHash.CreateHMAC(algorithm, key);
            hash.AppendData(data);
            return hash.GetHashAndReset();
        }
    }

    extension(Task)
    {
        public static async IAsyncEnumerable<Task> WhenEach(IEnumerable<Task> tasks)
        {
            List<Task> running = [.. tasks];
            while (running.Count > 0)
            {
                Task ended = await Task.WhenAny(running).ConfigureAwait(false);
                running.Remove(ended);
                yield return ended;
            }
        }
    }

    public static IEnumerable<(int Index, T Item)> Index<T>(this IEnumerable<T> source) => source.Select((item, index) => (index, item));
}
