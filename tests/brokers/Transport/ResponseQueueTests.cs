using System.Net;
using System.Runtime.InteropServices;
using Compat.Brokers.Transport;
using Compat.Platform;
using Compat.Wire;

namespace Compat.Brokers.Tests.Transport;

public class ResponseQueueTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Every_byte_leaves_once_and_in_order_whatever_the_channel_takes(int seed)
    {
        var random = new Random(seed);
        for (int run = 0; run < 100; run++)
        {
            var channel = new MoodyChannel(random);
            var queue = new ResponseQueue();
            List<byte> expected = [];
            for (int i = random.Next(1, 8); i > 0; i--)
            {
                byte[] bytes = new byte[random.Next(5) == 0 ? random.Next(300_000) : random.Next(2_000)];
                random.NextBytes(bytes);
                expected.AddRange(bytes);
                if (random.Next(2) == 0)
                {
                    queue.Add(bytes);
                }
                else
                {
                    queue.Add(new Records(bytes));
                }
            }

            while (queue.Bytes > 0)
            {
                Assert.True(await queue.SendAsync(channel));
            }

            // xunit compares spans at once, and lists byte by byte.
            Assert.Equal(CollectionsMarshal.AsSpan(expected), CollectionsMarshal.AsSpan(channel.Sent));
        }
    }

    [Fact]
    public async Task A_client_that_reads_nothing_keeps_a_few_bytes_of_its_records_in_memory()
    {
        var channel = new MoodyChannel(new Random(1)) { Capacity = 100_000 };
        var queue = new ResponseQueue();
        queue.Add(new byte[100]);
        queue.Add(new Records(new byte[50_000_000]));

        Assert.True(await queue.SendAsync(channel));

        Assert.Equal(ResponseQueue.WaitingBytes, channel.MostWaited);
        Assert.Equal(50_000_100 - 100_000 - ResponseQueue.WaitingBytes, queue.Bytes);
    }

    [Fact]
    public async Task A_channel_that_fails_ends_the_sending()
    {
        var queue = new ResponseQueue();
        queue.Add(new Records(new byte[50]));
        Assert.False(await queue.SendAsync(new MoodyChannel(new Random(1)) { Capacity = IByteChannel.Failed }));
    }

    private sealed class Records(byte[] bytes) : IRecordsSource
    {
        public int Size => bytes.Length;

        public void Read(int offset, Span<byte> destination) => bytes.AsSpan(offset, destination.Length).CopyTo(destination);
    }

    /// <summary>Takes as much at once as it likes, or always the same.</summary>
    private sealed class MoodyChannel(Random random) : IByteChannel
    {
        public int? Capacity { get; init; }

        public List<byte> Sent { get; } = [];

        public int MostWaited { get; private set; }

        public IPEndPoint LocalEndPoint { get; } = new(IPAddress.Loopback, 9092);

        public IPEndPoint RemoteEndPoint { get; } = new(IPAddress.Loopback, 50000);

        public bool TryOpen() => true;

        public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => ValueTask.FromResult(0);

        public int TrySend(ReadOnlySpan<byte> bytes)
        {
            int taken = Math.Min(Capacity ?? (random.Next(3) == 0 ? 0 : random.Next(200_000)), bytes.Length);
            Sent.AddRange(bytes[..Math.Max(taken, 0)]);
            return taken;
        }

        public ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments)
        {
            foreach (ReadOnlyMemory<byte> segment in segments)
            {
                Sent.AddRange(segment.Span);
                MostWaited = Math.Max(MostWaited, segment.Length);
            }

            return ValueTask.FromResult(true);
        }

        public void Abort()
        {
        }

        public void Dispose()
        {
        }
    }
}
