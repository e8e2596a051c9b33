using System.Net;
using System.Net.Sockets;
using Compat.Images.ZooKeeper.Protocol;
using Compat.Platform.Network;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Images.Tests.ZooKeeper;

/// <summary>The client against scripted servers in memory.</summary>
public class ProtocolTests
{
    private static readonly ConnectString OneServer = new([("zoo1", 2181)], "");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("zookeeper:2181", "zookeeper:2181 ")]
    [InlineData("zoo1, zoo2:2182,/a/b/", "zoo1:2181 zoo2:2182 /a/b")]
    [InlineData("'[::1],[::2]:7/'", "::1:2181 ::2:7 ")]
    [InlineData("zoo:port", null)]
    [InlineData("zoo:0", null)]
    [InlineData("zoo1 zoo2", null)]
    [InlineData("/kafka", null)]
    [InlineData("zoo/../x", null)]
    public void A_connect_string_has_servers_and_one_chroot(string text, string? expected) => Assert.Equal(
        expected, ConnectString.Parse(text) is { } parsed ? $"{string.Join(' ', parsed.Servers.Select(server => $"{server.Host}:{server.Port}"))} {parsed.Chroot}" : null);

    [Fact]
    public async Task Responses_are_read_past_events()
    {
        (ZNode? node, List<string> children) = await ConverseAsync(Conversation());

        Assert.Equal(("data", 7, 0x100000002L), (System.Text.Encoding.UTF8.GetString(node!.Data), node.Version, node.Owner));
        Assert.Equal(["1", "22"], children);
    }

    [Fact]
    public async Task Damaged_responses_fail_with_a_ZooKeeper_error_and_nothing_else()
    {
        int first = TestSeeds.One(0);
        int[] extremes = [-1, -2, 0, 1, int.MinValue, int.MaxValue, 1 << 20, -101];
        int refused = 0;
        for (int seed = first; seed < first + 1000; seed++)
        {
            var random = new Random(seed);
            byte[] bytes = Conversation();
            for (int changes = random.Next(1, 4); changes > 0; changes--)
            {
                Span<byte> place = bytes.AsSpan(random.Next(bytes.Length - sizeof(int)), sizeof(int));
                System.Buffers.Binary.BinaryPrimitives.WriteInt32BigEndian(place, random.Next(2) == 0 ? extremes[random.Next(extremes.Length)] : random.Next(-8, 200));
            }

            Exception? failure = await Record.ExceptionAsync(() => ConverseAsync(random.Next(4) == 0 ? bytes[..random.Next(bytes.Length)] : bytes));
            Assert.True(failure is null or ZooKeeperException, $"seed {seed}: {failure}");
            refused += failure is null ? 0 : 1;
        }

        Assert.InRange(refused, 250, 999);
    }

    [Fact]
    public async Task A_silent_server_is_left_for_the_next_one()
    {
        var time = new FakeTimeProvider();
        (MemoryChannel silent, _) = MemoryChannel.CreatePair(new IPEndPoint(IPAddress.Loopback, 1), new IPEndPoint(IPAddress.Loopback, 2));
        var dialer = new Dialer(host => new DialResult(host == "zoo1" ? silent : new Script(Conversation()), null));
        await using var client = new ZooKeeperClient(new ConnectString([("zoo1", 2181), ("zoo2", 2181)], ""), 6000, dialer, time);

        Task connecting = client.ConnectAsync(Cancellation);
        time.Advance(TimeSpan.FromSeconds(2));
        await connecting;

        Assert.Equal(5, client.SessionId);
    }

    [Theory]
    [InlineData(SocketError.HostNotFound, true)]
    [InlineData(SocketError.ConnectionRefused, false)]
    public async Task An_ensemble_is_unknown_only_if_all_its_names_are(SocketError first, bool isUnknown)
    {
        var dialer = new Dialer(host => new DialResult(null, "no") { Error = host == "zoo1" ? first : SocketError.HostNotFound });
        await using var client = new ZooKeeperClient(new ConnectString([("zoo1", 2181), ("zoo2", 2181)], ""), 6000, dialer, new FakeTimeProvider());

        Assert.Equal(isUnknown, (await Assert.ThrowsAsync<ZooKeeperException>(() => client.ConnectAsync(Cancellation))).IsUnknownHost);
    }

    private static async Task<(ZNode? Node, List<string> Children)> ConverseAsync(byte[] responses)
    {
        var script = new Script(responses);
        await using var client = new ZooKeeperClient(OneServer, 6000, new Dialer(_ => new DialResult(script, null)), new FakeTimeProvider());
        await client.ConnectAsync(Cancellation);
        return (await client.GetAsync("/a"), await client.ListAsync("/b"));
    }

    /// <summary>A session, an event, a znode, a list of children, and the end of the session.</summary>
    private static byte[] Conversation()
    {
        static Request Header(int xid) => new Request().Int(xid).Long(9).Int(0);
        Request[] frames =
        [
            new Request().Int(0).Int(6000).Long(5).Bytes(new byte[16]).Bool(false),
            Header(-1).Int(1).Int(3).Text("/a"),
            Header(1).Text("data").Long(1).Long(2).Long(3).Long(4).Int(7).Int(5).Int(6).Long(0x100000002).Int(4).Int(0).Long(8),
            Header(2).Int(2).Text("1").Text("22"),
            Header(3),
        ];
        return frames.Aggregate(new Request(), (all, frame) => all.Bytes(frame.Written.Span)).Written.ToArray();
    }

    private sealed class Dialer(Func<string, DialResult> dial) : IChannelDialer
    {
        public ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation) => new(dial(host));
    }

    /// <summary>Sends its bytes in small pieces, whatever the requests are, and then closes.</summary>
    private sealed class Script(ReadOnlyMemory<byte> bytes) : IByteChannel
    {
        public IPEndPoint LocalEndPoint => throw new NotSupportedException();

        public IPEndPoint RemoteEndPoint => throw new NotSupportedException();

        public bool TryOpen() => true;

        public ValueTask<int> ReceiveAsync(Memory<byte> buffer)
        {
            int length = Math.Min(7, Math.Min(buffer.Length, bytes.Length));
            bytes[..length].CopyTo(buffer);
            bytes = bytes[length..];
            return new(length);
        }

        public int TrySend(ReadOnlySpan<byte> bytes) => bytes.Length;

        public ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments) => new(true);

        public void Abort()
        {
        }

        public void Dispose()
        {
        }
    }
}
