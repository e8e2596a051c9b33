using System.Buffers.Text;
using System.Globalization;
using System.IO.Hashing;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;

namespace Compat.Web.Console.Records;

/// <summary>
/// A place in a topic and a direction. It has a position for each partition, so new records shift nothing. Its text is base 64, to which events append
/// <c>.PARTITION-POSITION</c> for what has moved since.
/// </summary>
internal sealed class Cursor
{
    /// <summary>The position of a partition that <c>from</c> does not name.</summary>
    public const long Excluded = -2;

    /// <summary>Two cursors fit the 8 KB that servers and proxies allow for a request line. Longer ones stay in the broker.</summary>
    private const int MaxLength = 3000;

    public bool IsBackward { get; init; }

    /// <inheritdoc cref="ScanQuery.StartMs"/>
    public long StartMs { get; init; }

    /// <summary>The offsets that earlier pages have passed.</summary>
    public long Read { get; init; }

    public required long[] Positions { get; init; }

    /// <summary>Each partition's <see cref="ScanRange.Top"/>; empty unless the pages show the latest values.</summary>
    public long[] Tops { get; init; } = [];

    public static Cursor Parse(LongCursors cursors, string text, Uuid topicId, int partitions)
    {
        string[] parts = text.Split('.');
        try
        {
            byte[] bytes = parts[0].StartsWith('~') ? cursors.Find(parts[0]) : Base64Url.DecodeFromChars(parts[0]);
            if (bytes.Length < 8 || BitConverter.ToInt32(bytes) != Check(bytes.AsSpan(4)))
            {
                throw new FormatException();
            }

            var input = new BinaryReader(new MemoryStream(bytes, 4, bytes.Length - 4));
            var cursor = input.ReadInt32() != Check(topicId) ? throw Expired("The cursor belongs to another topic, or the topic was deleted and created again.") : new Cursor
            {
                IsBackward = input.ReadBoolean(),
                StartMs = input.ReadInt64(),
                Read = input.Read7BitEncodedInt64(),
                Positions = ReadPositions(input, partitions),
                Tops = input.ReadBoolean() ? ReadPositions(input, partitions) : [],
            };
            foreach (string moved in parts.AsSpan(1))
            {
                cursor.Positions[moved.Split('-') is [var partition, _] && int.Parse(partition, CultureInfo.InvariantCulture) is var index && index < partitions ? index : throw new FormatException()] =
                    long.Parse(moved.AsSpan(moved.IndexOf('-') + 1), CultureInfo.InvariantCulture);
            }

            return cursor;
        }
        catch (Exception e) when (e is FormatException or OverflowException or EndOfStreamException)
        {
            throw ConsoleException.BadRequest($"{ConsoleException.Quote(text)} is not a cursor. Pass the member after or before of an earlier answer unchanged.");
        }
    }

    public string Format(LongCursors cursors, Uuid topicId)
    {
        var stream = new MemoryStream();
        var output = new BinaryWriter(stream);
        output.Write(0);
        output.Write(Check(topicId));
        output.Write(IsBackward);
        output.Write(StartMs);
        output.Write7BitEncodedInt64(Read);
        WritePositions(output, Positions);
        output.Write(Tops.Length > 0);
        if (Tops.Length > 0)
        {
            WritePositions(output, Tops);
        }

        byte[] bytes = stream.ToArray();
        BitConverter.TryWriteBytes(bytes, Check(bytes.AsSpan(4)));
        return bytes.Length <= MaxLength / 4 * 3 ? Base64Url.EncodeToString(bytes) : cursors.Keep(bytes);
    }

    private static int Check(ReadOnlySpan<byte> bytes) => (int)XxHash3.HashToUInt64(bytes);

    private static int Check(Uuid topicId) => Check(System.Text.Encoding.ASCII.GetBytes(topicId.ToString()));

    internal static ConsoleException Expired(string reason) => new(410, "CURSOR_EXPIRED", $"{reason} Start again without it.");

    /// <summary>Writes each position as its difference from the one before, because partitions tend to be alike. A difference of 0 is followed by its repeats.</summary>
    private static void WritePositions(BinaryWriter output, long[] positions)
    {
        output.Write7BitEncodedInt(positions.Length);
        for (int index = 0; index < positions.Length; index++)
        {
            long difference = positions[index] - (index == 0 ? 0 : positions[index - 1]);
            output.Write7BitEncodedInt64((difference << 1) ^ (difference >> 63));
            if (difference == 0)
            {
                int first = index;
                while (index + 1 < positions.Length && positions[index + 1] == positions[first])
                {
                    index++;
                }

                output.Write7BitEncodedInt(index - first);
            }
        }
    }

    /// <summary>Partitions that were added since have position 0, because all their records are newer than the cursor.</summary>
    private static long[] ReadPositions(BinaryReader input, int partitions)
    {
        long[] positions = new long[partitions];
        long position = 0;
        for (int count = input.Read7BitEncodedInt(), index = 0, repeats = 0; index < count; index++)
        {
            if (repeats-- <= 0)
            {
                long coded = input.Read7BitEncodedInt64();
                (position, repeats) = (position + ((coded >>> 1) ^ -(coded & 1)), coded == 0 ? input.Read7BitEncodedInt() : 0);
            }

            positions[index < partitions ? index : throw Expired("The cursor has more partitions than this broker knows of the topic.")] = position >= Excluded ? position : throw new FormatException();
        }

        return positions;
    }
}
