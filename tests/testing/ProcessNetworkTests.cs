using System.Net;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Testing.Cluster;

namespace Compat.Testing.Tests;

public sealed class ProcessNetworkTests
{
    [Fact]
    public void A_killed_process_sends_nothing_while_its_other_connections_are_aborted()
    {
        using var machine = new Machine(new MemoryStorage(TimeProvider.System));
        using ProcessNetwork network = NetworkOf(machine);
        using ProcessChannel replication = network.Track(new OpenChannel(), peer: null);
        int sent = replication.TrySend([1]);
        using ProcessChannel heartbeats = network.Track(new OpenChannel(onAbort: () => sent = replication.TrySend([1])), peer: null);
        Assert.Equal(1, sent);

        network.End();

        Assert.Equal(IByteChannel.Failed, sent);
    }

    [Fact]
    public async Task A_connection_to_an_isolated_machine_carries_nothing_even_before_it_is_aborted()
    {
        using var follower = new Machine(new MemoryStorage(TimeProvider.System));
        using var controller = new Machine(new MemoryStorage(TimeProvider.System));
        using ProcessNetwork network = NetworkOf(follower);
        using ProcessChannel replication = network.Track(new OpenChannel(), controller);
        Assert.Equal(1, await replication.ReceiveAsync(new byte[1]));

        controller.IsIsolated = true;

        Assert.Equal(IByteChannel.Failed, await replication.ReceiveAsync(new byte[1]));
        Assert.False(await replication.SendAsync([new byte[1]]));
    }

    private static ProcessNetwork NetworkOf(Machine machine) => new(new ClusterNetwork(), machine, new ProcessGate(), new(-1, -1, 1));

    /// <summary>It carries data also after an abort, so that the order of the aborts does not matter.</summary>
    private sealed class OpenChannel(Action? onAbort = null) : IByteChannel
    {
        public IPEndPoint LocalEndPoint { get; } = new(IPAddress.Loopback, 0);

        public IPEndPoint RemoteEndPoint => LocalEndPoint;

        public bool TryOpen() => true;

        public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => new(buffer.Length);

        public int TrySend(ReadOnlySpan<byte> bytes) => bytes.Length;

        public ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments) => new(true);

        public void Abort() => onAbort?.Invoke();

        public void Dispose()
        {
            // It holds no resource.
        }
    }
}
