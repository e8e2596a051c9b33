using System.Net;
using Compat.Platform.Network;

namespace Compat.Testing.Cluster;

/// <summary>A connection of a broker process. Nothing is received or sent while the process is paused.</summary>
/// <param name="channel">The connection.</param>
/// <param name="peer">The remote machine of an outgoing connection; null for an accepted one.</param>
/// <param name="isOfClient">Whether a client opened it.</param>
/// <param name="isOfTest">Whether the test itself opened it.</param>
/// <param name="gate">Pauses the process.</param>
/// <param name="network">The network of the process.</param>
internal sealed class ProcessChannel(
    IByteChannel channel, Machine? peer, bool isOfClient, bool isOfTest, ProcessGate gate, ProcessNetwork network) : IByteChannel
{
    /// <summary>The remote machine of an outgoing connection; null for an accepted one.</summary>
    public Machine? Peer => peer;

    /// <summary>Whether a client opened it.</summary>
    public bool IsOfClient => isOfClient;

    /// <inheritdoc/>
    public bool IsInProcess => isOfTest;

    public CloseReason? Refusal => channel.Refusal;

    public IPEndPoint LocalEndPoint => channel.LocalEndPoint;

    public IPEndPoint RemoteEndPoint => channel.RemoteEndPoint;

    public bool TryOpen() => channel.TryOpen();

    public ValueTask<Principal?> AuthenticateAsync() => isOfTest ? new(ClusterClient.Principal) : channel.AuthenticateAsync();

    public async ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        int received = await channel.ReceiveAsync(buffer);
        await gate.PassAsync();
        return network.IsBroken(this) ? IByteChannel.Failed : received;
    }

    public int TrySend(ReadOnlySpan<byte> bytes)
    {
        if (gate.IsHeld)
        {
            return 0;
        }

        return network.IsBroken(this) ? IByteChannel.Failed : channel.TrySend(bytes);
    }

    public async ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments)
    {
        await gate.PassAsync();
        return !network.IsBroken(this) && await channel.SendAsync(segments);
    }

    public void Abort() => channel.Abort();

    public void Dispose()
    {
        channel.Dispose();
        network.Forget(this);
    }
}
