using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Compat.Platform.Network;

namespace Compat.Platform.Tests;

/// <summary>Receiving by the poller's threads, over real sockets of this machine.</summary>
public sealed class SocketPollerTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly SocketPoller? _poller = SocketPoller.TryStart(threads: 2);
    private readonly SocketTransferPool _senders = new();
    private readonly List<IDisposable> _open = [];

    public SocketPollerTests() => Assert.SkipWhen(_poller is null, "there is no epoll here");

    public void Dispose()
    {
        _open.ForEach(each => each.Dispose());
        _poller?.Dispose();
        _senders.Dispose();
    }

    [Fact]
    public async Task What_is_there_is_received_at_once_and_what_comes_later_when_it_comes()
    {
        (Socket client, SocketChannel channel) = await ConnectAsync();
        await client.SendAsync(new byte[] { 1, 2, 3 });
        byte[] buffer = new byte[2];

        Assert.Equal(2, await ReceiveAsync(channel, buffer));
        Assert.Equal(1, await ReceiveAsync(channel, buffer));
        ValueTask<int> later = channel.ReceiveAsync(buffer);
        Assert.False(later.IsCompleted);
        await client.SendAsync(new byte[] { 4 });

        Assert.Equal(1, await later.AsTask().WaitAsync(Patience));
        Assert.Equal(4, buffer[0]);
    }

    [Fact]
    public async Task The_end_of_the_client_is_told_whether_it_comes_before_the_first_receive_or_during_one()
    {
        (Socket early, SocketChannel first) = await ConnectAsync();
        early.Close(timeout: 0);
        Assert.True(await ReceiveAsync(first, new byte[1]) <= 0);

        (Socket late, SocketChannel second) = await ConnectAsync();
        ValueTask<int> receiving = second.ReceiveAsync(new byte[1]);
        late.Close();
        Assert.Equal(0, await receiving.AsTask().WaitAsync(Patience));
    }

    [Fact]
    public async Task An_exception_on_a_poller_thread_fails_the_receive()
    {
        (Socket client, SocketChannel channel) = await ConnectAsync();
        Task<int> receiving;
        using (var buffer = new DisposableBuffer())
        {
            receiving = channel.ReceiveAsync(buffer.Memory).AsTask();
        }

        await client.SendAsync(new byte[] { 1 });

        await Assert.ThrowsAsync<ObjectDisposedException>(() => receiving.WaitAsync(Patience));
    }

    [Fact]
    public async Task An_abort_ends_a_receive_under_way()
    {
        (_, SocketChannel channel) = await ConnectAsync();
        ValueTask<int> receiving = channel.ReceiveAsync(new byte[1]);

        channel.Abort();

        Assert.True(await receiving.AsTask().WaitAsync(Patience) <= 0);
    }

    [Fact]
    public async Task A_client_that_sends_much_and_then_pauses_is_received_from_when_it_goes_on()
    {
        (Socket client, SocketChannel channel) = await ConnectAsync();
        byte[] much = new byte[2 * PolledReceiver.FlowBytes];
        byte[] buffer = new byte[2 * much.Length];
        await client.SendAsync(much);
        int received = 0;
        while (received < much.Length)
        {
            received += await ReceiveAsync(channel, buffer);
        }

        // Returns although nothing comes: the thread that asked has waited long enough itself.
        ValueTask<int> later = channel.ReceiveAsync(buffer);
        Assert.False(later.IsCompleted);
        await client.SendAsync(new byte[] { 4 });

        Assert.Equal(1, await later.AsTask().WaitAsync(Patience));
        Assert.Equal(4, buffer[0]);
    }

    /// <summary>The receiver waits for more than is there, and has to take what is there all the same.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task What_is_announced_arrives_though_the_client_sends_on_only_when_all_before_was_received(bool tries)
    {
        (Socket client, SocketChannel channel) = await ConnectAsync();
        int[] pieces = [2 * PolledReceiver.FlowBytes, 1, PolledReceiver.GatheredBytes + 1, 100, PolledReceiver.GatheredBytes - 1, 1];
        byte[] sent = new byte[pieces.Sum()];
        new Random(1).NextBytes(sent);
        byte[] buffer = new byte[sent.Length];
        int received = 0;
        Task receiving = ReceiveAllAsync();
        int start = 0;
        foreach (int piece in pieces)
        {
            await client.SendAsync(sent.AsMemory(start, piece));
            start += piece;
            await Eventually.True(() => Volatile.Read(ref received) == start);
        }

        await receiving.WaitAsync(Patience);
        Assert.Equal(sent, buffer);

        // The next request is not announced, and its first byte is enough.
        ValueTask<int> next = channel.ReceiveAsync(new byte[4]);
        await client.SendAsync(new byte[] { 1 });
        Assert.Equal(1, await next.AsTask().WaitAsync(Patience));

        async Task ReceiveAllAsync()
        {
            while (received < buffer.Length)
            {
                int now = tries ? channel.TryReceiveAnnounced(buffer.AsSpan(received)) : 0;
                now = now == 0 ? await channel.ReceiveAnnouncedAsync(buffer.AsMemory(received)) : now;
                Volatile.Write(ref received, received + now);
            }
        }
    }

    [Theory]
    [InlineData(1024)] // always filled, so the receiver would go on for ever without asking the poller
    [InlineData(1024 * 1024)] // hardly ever filled, so each thread would wait for the rest itself
    public async Task As_many_clients_that_never_pause_as_there_are_threads_let_others_have_their_turn(int bufferBytes)
    {
        using var isDone = new CancellationTokenSource();
        (Socket firstBusy, SocketChannel firstChannel) = await ConnectAsync();
        (Socket secondBusy, SocketChannel secondChannel) = await ConnectAsync();
        (Socket other, SocketChannel otherChannel) = await ConnectAsync();
        Task[] busy = [FloodAsync(firstBusy, isDone.Token), FloodAsync(secondBusy, isDone.Token), DrainAsync(firstChannel, bufferBytes), DrainAsync(secondChannel, bufferBytes)];
        for (int i = 0; i < 100; i++)
        {
            ValueTask<int> receiving = otherChannel.ReceiveAsync(new byte[1]);
            await other.SendAsync(new byte[] { 1 });
            Assert.Equal(1, await receiving.AsTask().WaitAsync(Patience));
        }

        await isDone.CancelAsync();
        await Task.WhenAll(busy).WaitAsync(Patience);
    }

    [Fact]
    public async Task A_receive_that_is_under_way_when_the_poller_is_disposed_still_ends()
    {
        SocketPoller poller = SocketPoller.TryStart(threads: 1)!;
        (Socket client, SocketChannel channel) = await ConnectAsync(poller);
        ValueTask<int> receiving = channel.ReceiveAsync(new byte[1]);

        poller.Dispose();
        await client.SendAsync(new byte[] { 1 });

        Assert.Equal(1, await receiving.AsTask().WaitAsync(Patience));
    }

    [Fact]
    public async Task A_prepared_poller_starts_its_threads_for_the_first_receiver()
    {
        const string Name = "prepared";
        using SocketPoller poller = SocketPoller.TryPrepare(threads: 1, Name)!;
        Assert.False(HasThread($"{Name} 1"));

        (Socket client, SocketChannel channel) = await ConnectAsync(poller);
        ValueTask<int> receiving = channel.ReceiveAsync(new byte[1]);
        await client.SendAsync(new byte[] { 1 });

        Assert.Equal(1, await receiving.AsTask().WaitAsync(Patience));
        Assert.True(HasThread($"{Name} 1"));
    }

    private static bool HasThread(string name) => ProcessThreads.Count(Environment.ProcessId, name) > 0;

    private static async Task FloodAsync(Socket client, CancellationToken stop)
    {
        byte[] bytes = new byte[64 * 1024];
        while (!stop.IsCancellationRequested)
        {
            await client.SendAsync(bytes, CancellationToken.None);
        }

        client.Shutdown(SocketShutdown.Send);
    }

    private static async Task DrainAsync(SocketChannel channel, int bufferBytes)
    {
        byte[] buffer = new byte[bufferBytes];
        while (await channel.ReceiveAsync(buffer) > 0)
        {
            // As fast as it comes.
        }
    }

    private static async Task<int> ReceiveAsync(SocketChannel channel, byte[] buffer) =>
        await channel.ReceiveAsync(buffer).AsTask().WaitAsync(Patience);

    private async Task<(Socket Client, SocketChannel Channel)> ConnectAsync(SocketPoller? poller = null)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(listener.LocalEndpoint);
        var channel = new SocketChannel(await listener.AcceptSocketAsync(), new SocketOptions(-1, -1, 1, poller ?? _poller), _senders);
        Assert.True(channel.TryOpen());
        _open.Add(client);
        _open.Add(channel);
        return (client, channel);
    }

    private sealed class DisposableBuffer : MemoryManager<byte>
    {
        private byte[]? _bytes = new byte[1];

        public override Span<byte> GetSpan() => _bytes ?? throw new ObjectDisposedException(nameof(DisposableBuffer));

        public override MemoryHandle Pin(int elementIndex = 0) => throw new NotSupportedException();

        public override void Unpin() => throw new NotSupportedException();

        protected override void Dispose(bool disposing) => _bytes = null;
    }
}
