using System.Buffers.Binary;
using System.Net;
using Compat.Brokers.Tests.Hosting;
using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Server.Tests.Redriving;

/// <summary>Connects a process to a broker. After so many requests the process is dead: its connections are cut, and it makes no others.</summary>
internal sealed class MortalDialer(MemoryBroker broker, int requests = int.MaxValue, ApiKey? counted = null) : IChannelDialer
{
    private readonly TaskCompletionSource _death = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _left = requests;

    /// <summary>
    /// Completes when the process is dead and its last request is sent. For InitProducerId it waits for the response, because the broker could
    /// otherwise handle that request after the next process's, and fence the next process.
    /// </summary>
    public Task Death => _death.Task;

    private bool IsDead => Volatile.Read(ref _left) <= 0;

    public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation) =>
        IsDead ? new DialResult(null, "dead") : new DialResult(new MortalChannel(this, (await broker.ConnectAsync()).Channel), null);

    private int CountDown(ApiKey request) =>
        IsDead || counted is null || counted == request ? Interlocked.Decrement(ref _left) : int.MaxValue;

    private sealed class MortalChannel(MortalDialer process, IByteChannel channel) : IByteChannel
    {
        private volatile bool _diesAtResponse;

        public IPEndPoint LocalEndPoint => channel.LocalEndPoint;

        public IPEndPoint RemoteEndPoint => channel.RemoteEndPoint;

        public bool TryOpen() => channel.TryOpen();

        public async ValueTask<int> ReceiveAsync(Memory<byte> buffer)
        {
            int received = await channel.ReceiveAsync(buffer);
            if (_diesAtResponse)
            {
                process._death.TrySetResult();
            }

            return process.IsDead ? IByteChannel.Failed : received;
        }

        public int TrySend(ReadOnlySpan<byte> bytes) => channel.TrySend(bytes);

        public async ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments)
        {
            var request = (ApiKey)BinaryPrimitives.ReadInt16BigEndian(segments[0].Span[sizeof(int)..]);
            int left = process.CountDown(request);
            if (left == 0)
            {
                _diesAtResponse = request == ApiKey.InitProducerId;
            }

            bool isSent = left >= 0 && await channel.SendAsync(segments);

            // The last request is carried out, and nobody hears the answer.
            if (left == 0 && !_diesAtResponse)
            {
                process._death.SetResult();
            }

            return isSent;
        }

        public void Abort() => channel.Abort();

        public void Dispose() => channel.Dispose();
    }
}
