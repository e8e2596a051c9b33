using System.Net;
using Compat.Platform.Network;

namespace Compat.Platform.Tests;

public class MemoryChannelTests
{
    private const int Rounds = 2_000;

    private static readonly IPEndPoint Address = new(IPAddress.Loopback, 9092);

    private int _begun;
    private int _ended;

    [Fact]
    public async Task Sending_allocates_far_less_than_it_sends()
    {
        const int Sends = 200;
        (MemoryChannel client, MemoryChannel server) = MemoryChannel.CreatePair(Address, Address);
        byte[] bytes = new byte[16 * 1024];
        long allocated = 0;

        for (int send = 0; send < Sends; send++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            int sent = server.TrySend(bytes);
            allocated += GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.Equal(bytes.Length, sent);
            Assert.Equal(bytes.Length, await client.ReceiveAsync(bytes));
        }

        Assert.InRange(allocated, 0, Sends * bytes.Length / 4);
    }

    /// <summary>Both sides may end while an answer is on its way. The memory that it is written to is somebody else's from then on.</summary>
    [Fact]
    public async Task Whoever_sends_while_the_channel_ends_hears_of_it_by_the_result()
    {
        byte[] answer = new byte[MemoryChannel.WindowBytes];
        (MemoryChannel Client, MemoryChannel Server)[] pairs = [.. Enumerable.Range(0, Rounds).Select(_ => MemoryChannel.CreatePair(Address, Address))];
        Array.ForEach(pairs, pair => pair.Client.Dispose());
        Task ending = Task.Factory.StartNew(
            () =>
            {
                for (int round = 1; round <= Rounds; round++)
                {
                    Await(ref _begun, round);
                    pairs[round - 1].Server.Abort();
                    Volatile.Write(ref _ended, round);
                }
            },
            TaskCreationOptions.LongRunning);

        List<Exception> failures = [];
        for (int round = 1; round <= Rounds; round++)
        {
            Volatile.Write(ref _begun, round);
            if (Record.Exception(() => pairs[round - 1].Server.TrySend(answer)) is { } failure)
            {
                failures.Add(failure);
            }

            Await(ref _ended, round);
        }

        await ending;
        Assert.Empty(failures);
    }

    [Fact]
    public async Task Every_receive_after_an_abort_fails()
    {
        (MemoryChannel channel, _) = MemoryChannel.CreatePair(Address, Address);

        channel.Abort();

        for (int attempt = 0; attempt < 3; attempt++)
        {
            Assert.Equal(IByteChannel.Failed, await channel.ReceiveAsync(new byte[1]).AsTask().WaitAsync(Eventually.Patience));
        }
    }

    [Fact]
    public async Task An_abort_ends_a_send_that_waits_behind_a_full_window()
    {
        byte[] window = new byte[MemoryChannel.WindowBytes];
        for (int round = 0; round < Rounds; round++)
        {
            (MemoryChannel channel, _) = MemoryChannel.CreatePair(Address, Address);
            Assert.Equal(window.Length, channel.TrySend(window));
            Task<bool> sending = channel.SendAsync([new byte[1]]).AsTask();

            channel.Abort();

            Assert.False(await sending.WaitAsync(Eventually.Patience));
        }
    }

    // A thread that sleeps would wake too late to be in the way.
    private static void Await(ref int round, int reached)
    {
        var wait = new SpinWait();
        while (Volatile.Read(ref round) < reached)
        {
            wait.SpinOnce(sleep1Threshold: -1);
        }
    }
}
