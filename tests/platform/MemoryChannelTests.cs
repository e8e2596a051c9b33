using System.Net;
using Compat.Platform.Network;

namespace Compat.Platform.Tests;

public class MemoryChannelTests
{
    private const int Rounds = 2_000;

    private int _begun;
    private int _ended;

    /// <summary>Both sides may end while an answer is on its way. The memory that it is written to is somebody else's from then on.</summary>
    [Fact]
    public async Task Whoever_sends_while_the_channel_ends_hears_of_it_by_the_result()
    {
        byte[] answer = new byte[MemoryChannel.WindowBytes];
        var address = new IPEndPoint(IPAddress.Loopback, 9092);
        (MemoryChannel Client, MemoryChannel Server)[] pairs = [.. Enumerable.Range(0, Rounds).Select(_ => MemoryChannel.CreatePair(address, address))];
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
