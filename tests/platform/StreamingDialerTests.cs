using System.Net;
using System.Net.Sockets;
using Compat.Platform.Network;

namespace Compat.Platform.Tests;

/// <summary>Connections that receive on a thread of their own, over real sockets of this machine.</summary>
public sealed class StreamingDialerTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 0));
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<IDisposable> _open = [];

    public StreamingDialerTests()
    {
        Assert.SkipUnless(Capabilities.HasEpoll, "there is no epoll here");
        _listener.Start(backlog: 1);
    }

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose()
    {
        _open.ForEach(each => each.Dispose());
        _listener.Dispose();
        _dialer.Dispose();
    }

    [Fact]
    public async Task A_connection_keeps_one_thread_until_it_is_disposed()
    {
        (IByteChannel channel, Socket server) = await ConnectAsync();
        Thread first = await ReceiveOneAsync(channel, server, () => { });
        Thread second = await ReceiveOneAsync(channel, server, () => { });
        Assert.StartsWith(SocketChannelDialer.ThreadName, first.Name, StringComparison.Ordinal);
        Assert.Same(first, second);

        channel.Dispose();

        Assert.True(first.Join(Patience));
    }

    [Fact]
    public async Task A_receiver_that_blocks_delays_no_other_connection()
    {
        (IByteChannel slow, Socket slowServer) = await ConnectAsync();
        (IByteChannel other, Socket otherServer) = await ConnectAsync();
        using var disk = new ManualResetEventSlim();
        var isBlocked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<Thread> blocked = ReceiveOneAsync(slow, slowServer, () =>
        {
            isBlocked.SetResult();
            disk.Wait();
        });
        await isBlocked.Task.WaitAsync(Patience);

        Thread free = await ReceiveOneAsync(other, otherServer, () => { });
        disk.Set();

        Assert.NotSame(free, await blocked);
        slow.Dispose();
        other.Dispose();
    }

    [Fact]
    public async Task Cancellation_ends_an_attempt_that_gets_no_answer()
    {
        // Linux queues one connection more than the backlog, and drops the attempts after that.
        for (int i = 0; i < 2; i++)
        {
            var queued = new Socket(SocketType.Stream, ProtocolType.Tcp);
            _open.Add(queued);
            await queued.ConnectAsync(_listener.LocalEndpoint);
        }

        using var cancellation = new CancellationTokenSource();
        Task<DialResult> dialling = _dialer.Streaming.DialAsync("127.0.0.1", Port, cancellation.Token).AsTask();
        await Eventually.True(IsConnecting);

        await cancellation.CancelAsync();

        Assert.Equal(new DialResult(null, "no answer in time"), await dialling.WaitAsync(Patience));
        await Eventually.True(() => !IsConnecting());
    }

    /// <summary>Sends a byte to a waiting receive. Returns the thread that received it and then ran <paramref name="work"/>.</summary>
    private static async Task<Thread> ReceiveOneAsync(IByteChannel channel, Socket server, Action work)
    {
        var done = new TaskCompletionSource<Thread>(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = ReceiveAsync();
        await server.SendAsync(new byte[] { 1 });
        return await done.Task.WaitAsync(Patience);

        async Task ReceiveAsync()
        {
            await channel.ReceiveAsync(new byte[2]).ConfigureAwait(false);
            work();
            done.SetResult(Thread.CurrentThread);
        }
    }

    /// <summary>Whether a socket is in the state SYN_SENT towards the listener.</summary>
    private bool IsConnecting() => Directory.GetFiles("/proc/net", "tcp*").Any(table => File.ReadAllText(table).Contains($":{Port:X4} 02 ", StringComparison.Ordinal));

    private async Task<(IByteChannel Channel, Socket Server)> ConnectAsync()
    {
        DialResult dialled = await _dialer.Streaming.DialAsync("127.0.0.1", Port, default);
        Socket server = await _listener.AcceptSocketAsync();
        _open.Add(server);
        return (dialled.Channel!, server);
    }
}
