using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Legacy;

public class ConversionTests
{
    private const int Limit = 1024 * 1024;
    private const int BodyStart = 16;

    [Fact]
    public void Mutated_messages_give_an_error_or_a_well_formed_batch() => TestSeeds.Run(quick: 2, all: 20, seed =>
    {
        var random = new Random(seed);
        HashSet<ErrorCode> results = [];
        for (int i = 0; i < 1000; i++)
        {
            int magic = random.Next(2);
            byte[] inner = [.. Mutate(OldMessage.Of(magic, new string('v', random.Next(200)), key: "k"), random), .. OldMessage.Of(magic, null)];
            byte[] messages = Mutate(OldMessage.Wrap(magic, (CompressionType)random.Next(4), inner), random);

            ErrorCode result = LegacyMessages.ConvertProduced(messages, Limit, out ReadOnlyMemory<byte> bytes, out _);

            results.Add(result);
            if (result == ErrorCode.None)
            {
                var batch = new RecordBatch(bytes);
                Assert.True(batch.IsCrcValid());
                Assert.Equal(Enumerable.Range(0, batch.RecordCount), Data.DataFixture.Values(bytes).Select(each => (int)each.Offset));
            }
        }

        Assert.Superset(new HashSet<ErrorCode> { ErrorCode.None, ErrorCode.CorruptMessage }, results);
    });

    [Theory]
    [InlineData(1, ErrorCode.None)]
    [InlineData(9, ErrorCode.MessageTooLarge)]
    public void A_compression_bomb_is_never_held_in_memory(int wrappers, ErrorCode expected)
    {
        byte[] wrapper = OldMessage.Wrap(1, CompressionType.Lz4, OldMessage.Encode(1, 0, 0, null, new byte[16 * Limit]));
        byte[] messages = [.. Enumerable.Repeat(wrapper, wrappers).SelectMany(bytes => bytes)];
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal(expected, LegacyMessages.ConvertProduced(messages, Limit, out _, out _));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4 * Limit);
    }

    [Fact]
    public void Any_part_of_the_converted_records_can_be_read_in_any_order() => TestSeeds.Run(quick: 3, all: 20, seed =>
    {
        const int FromOffset = 2;
        var random = new Random(seed);
        List<byte> stored = [];
        List<byte> expected = [];
        for (int first = 0; first < 100; first += 10)
        {
            using var batch = new RecordBatchBuilder { BaseOffset = first, Compression = Compression.Of((CompressionType)random.Next(4)) };
            for (int offset = first; offset < first + 10; offset += random.Next(1, 4))
            {
                byte[] value = new byte[random.Next(100)];
                random.NextBytes(value);
                batch.AppendAt(offset, OldMessage.Timestamp, null, value);
                expected.AddRange(offset < FromOffset ? [] : OldMessage.Encode(1, 0, offset, null, value));
            }

            stored.AddRange(batch.Build());
        }

        using var messages = new DownConvertedRecords(new Stored([.. stored]), FromOffset, magic: 1);
        messages.Measure(Limit, Limit);

        Assert.Equal(expected.Count, messages.Size);
        for (int i = 0; i < 50; i++)
        {
            int start = random.Next(messages.Size);
            byte[] part = new byte[random.Next(messages.Size - start + 1)];
            messages.Read(start, part);
            Assert.Equal(expected.GetRange(start, part.Length).ToArray(), part);
        }
    });

    [Fact]
    public void A_damaged_batch_gets_no_new_checksum()
    {
        byte[] damaged = Data.DataFixture.BatchAt(0, "value");
        damaged[^2] ^= 1;
        using var messages = new DownConvertedRecords(new Stored(damaged), 0, magic: 0);

        Assert.Equal((ErrorCode.CorruptMessage, 0), (messages.Measure(Limit, Limit), messages.Size));
    }

    // A repaired checksum lets the damage reach the fields and the codecs.
    private static byte[] Mutate(byte[] message, Random random)
    {
        byte[] changed = [.. message];
        changed[random.Next(changed.Length)] = random.GetItems<byte>([0, 1, 0x7F, 0x80, 0xFF, (byte)random.Next()], 1)[0];
        return random.Next(6) switch
        {
            0 => changed,
            1 => message[..random.Next(message.Length)],
            2 or 3 => OldMessage.Seal(changed[BodyStart..]),
            _ => message,
        };
    }

    private sealed class Stored(byte[] bytes) : IRecordsSource
    {
        public int Size => bytes.Length;

        public void Read(int offset, Span<byte> destination) => bytes.AsSpan(offset, destination.Length).CopyTo(destination);
    }
}
