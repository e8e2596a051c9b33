using System.Net;
using System.Runtime.InteropServices;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Microsoft.Win32.SafeHandles;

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
            var channel = new MoodyChannel(random) { SendsFiles = run % 3 > 0 };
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
                    var records = new Records(bytes) { CanBeSent = random.Next(10) > 0 };
                    queue.Add(random.Next(2) == 0 ? records : new ZeroCopyRecords(records));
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

    [Theory]
    [InlineData(true, true, 0, 30)]
    [InlineData(true, false, 200_000, 0)]
    [InlineData(false, true, 200_000, 0)]
    public async Task Records_are_not_read_if_they_are_marked_and_the_channel_sends_files(bool sendsFiles, bool isMarked, int readBytes, int prefixBytes)
    {
        var channel = new MoodyChannel(new Random(1)) { Capacity = int.MaxValue, SendsFiles = sendsFiles };
        Records[] records = [new(new byte[100_000]), new(new byte[100_000])];
        var queue = new ResponseQueue();
        queue.Add(new byte[10]);
        queue.Add(isMarked ? new ZeroCopyRecords(records[0]) : records[0]);
        queue.Add(new byte[20]);
        queue.Add(isMarked ? new ZeroCopyRecords(records[1]) : records[1]);
        queue.Add(new byte[3]);

        Assert.True(await queue.SendAsync(channel));

        // The last bytes must not be a prefix, because the kernel would hold them back.
        Assert.Equal((200_033, readBytes, prefixBytes), (channel.Sent.Count, records.Sum(each => each.ReadBytes), channel.PrefixBytes));
    }

    [Fact]
    public async Task A_channel_that_fails_during_a_send_without_a_copy_ends_the_sending()
    {
        var queue = new ResponseQueue();
        queue.Add(new ZeroCopyRecords(new Records(new byte[50])));
        Assert.False(await queue.SendAsync(new MoodyChannel(new Random(1)) { Capacity = IByteChannel.Failed, SendsFiles = true }));
    }

    [Fact]
    public async Task A_channel_that_fails_ends_the_sending()
    {
        var queue = new ResponseQueue();
        queue.Add(new Records(new byte[50]));
        Assert.False(await queue.SendAsync(new MoodyChannel(new Random(1)) { Capacity = IByteChannel.Failed }));
    }

    private sealed class Records(byte[] bytes) : IFileRecords
    {
        public bool CanBeSent { get; init; } = true;

        public int ReadBytes { get; private set; }

        public int Size => bytes.Length;

        public void Read(int offset, Span<byte> destination)
        {
            bytes.AsSpan(offset, destination.Length).CopyTo(destination);
            ReadBytes += destination.Length;
        }

        public int TrySend(IFileSender sender, int offset) => CanBeSent ? ((MoodyChannel)sender).TrySend(bytes.AsSpan(offset)) : IByteChannel.Failed;
    }

    /// <summary>Takes as much at once as it likes, or always the same.</summary>
    private sealed class MoodyChannel(Random random) : IByteChannel, IFileSender
    {
        public bool SendsFiles { get; init; }

        public IFileSender? FileSender => SendsFiles ? this : null;

        public int PrefixBytes { get; private set; }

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

        public int TrySendPrefix(ReadOnlySpan<byte> bytes)
        {
            int taken = TrySend(bytes);
            PrefixBytes += taken;
            return taken;
        }

        public int TrySend(SafeFileHandle file, long position, int count) => throw new NotSupportedException("The records of these tests have no file.");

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
