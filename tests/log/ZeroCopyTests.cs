using System.Net;
using System.Net.Sockets;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Log.Tests;

/// <summary>Sends records from a real file to a real socket.</summary>
public sealed class ZeroCopyTests : IDisposable
{
    private const int BatchCount = 20;

    private readonly TemporaryDirectory _directory = new();
    private readonly SocketTransferPool _senders = new();
    private readonly Socket _peer = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = 60_000 };
    private readonly SocketChannel _channel;
    private readonly LogFixture _leader;

    public ZeroCopyTests()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        _peer.Connect(listener.LocalEndPoint!);
        _channel = new SocketChannel(listener.Accept(), new SocketOptions(-1, SendBufferBytes: 64 * 1024, 0), _senders);
        Assert.True(_channel.TryOpen());
        _leader = new LogFixture(new FileSystemStorage(), root: _directory.Path);
        for (int i = 0; i < BatchCount; i++)
        {
            _leader.Append(Batch((char)('a' + i), 100_000), leaderEpoch: 5);
        }
    }

    private IFileSender Sender
    {
        get
        {
            Assert.SkipWhen(_channel.FileSender is null, "this platform has no sendfile");
            return _channel.FileSender;
        }
    }

    public void Dispose()
    {
        _channel.Dispose();
        _peer.Dispose();
        _senders.Dispose();
        _leader.Log.Close(flush: false);
        _directory.Dispose();
    }

    [Fact]
    public void A_slow_peer_receives_the_prefix_and_every_byte_of_the_records()
    {
        using LogReadResult read = Read(offset: 3);
        var records = (IFileRecords)read.Records.Source!;

        Assert.Equal(2, Sender.TrySendPrefix([1, 2]));
        int sent = SendUntilFull(records, 0);
        Assert.InRange(sent, 1, records.Size - 1);
        List<byte> received = [.. Receive(2 + sent)];
        while (sent < records.Size)
        {
            int more = SendUntilFull(records, sent);
            received.AddRange(Receive(more));
            sent += more;
        }

        Assert.Equal((byte[])[1, 2, .. read.Records.Memory.Span], received.ToArray().AsSpan());
    }

    [Fact]
    public void A_send_to_a_peer_that_has_disconnected_fails_without_a_signal()
    {
        using LogReadResult read = Read(offset: 0);
        IFileSender sender = Sender;

        _channel.Abort();

        Assert.Equal(IByteChannel.Failed, ((IFileRecords)read.Records.Source!).TrySend(sender, 0));
        Assert.Equal(IByteChannel.Failed, sender.TrySendPrefix([1]));
    }

    [Fact]
    public void A_truncation_before_the_send_fails_the_response()
    {
        using LogReadResult read = Read(offset: 0);
        IFileSender sender = Sender;

        _leader.Log.TruncateTo(1);

        Assert.Throws<RecordsGoneException>(() => ((IFileRecords)read.Records.Source!).TrySend(sender, 0));
    }

    /// <summary>The socket still refers to the file's pages when the deposed leader replaces its last batch with its successor's.</summary>
    [Theory]
    [InlineData(4)]
    [InlineData(6)]
    public void A_follower_does_not_append_a_batch_that_was_replaced_after_the_send(int successorsEpoch)
    {
        var follower = new LogFixture();
        using (LogReadResult all = Read(offset: 0))
        {
            follower.Log.AppendAsFollower(all.Records.Memory, leaderEpoch: 5);
        }

        _leader.Append(Batch('x', 500), leaderEpoch: 5);
        using LogReadResult read = Read(offset: BatchCount);
        int sent = ((IFileRecords)read.Records.Source!).TrySend(Sender, 0);
        Assert.Equal(read.Records.Size, sent);

        _leader.Log.TruncateTo(BatchCount);
        _leader.Append(Batch('y', 500), successorsEpoch);
        follower.Log.AppendAsFollower(Receive(sent), leaderEpoch: 5);

        Assert.Equal(5, follower.Log.LatestEpoch);
        Assert.DoesNotContain(follower.ReadAll(), record => record.Value[0] == 'y');
    }

    [Fact]
    public void Records_in_memory_have_to_be_read()
    {
        var memory = new LogFixture();
        memory.AppendValues("a");
        using LogReadResult read = memory.Log.Read(0, int.MaxValue, FetchIsolation.LogEnd, minOneBatch: true);

        Assert.Equal(IByteChannel.Failed, ((IFileRecords)read.Records.Source!).TrySend(Sender, 0));
    }

    private byte[] Batch(char letter, int length) => Batches.Of(_leader.NowMs, new string(letter, length));

    private LogReadResult Read(long offset)
    {
        LogReadResult read = _leader.Log.Read(offset, int.MaxValue, FetchIsolation.LogEnd, minOneBatch: true);
        Assert.Equal(ErrorCode.None, read.ErrorCode);
        return read;
    }

    private int SendUntilFull(IFileRecords records, int offset)
    {
        int total = 0;
        for (int sent = 1; sent > 0 && offset + total < records.Size; total += sent)
        {
            sent = records.TrySend(Sender, offset + total);
            Assert.NotEqual(IByteChannel.Failed, sent);
        }

        return total;
    }

    private byte[] Receive(int count)
    {
        byte[] bytes = new byte[count];
        using var stream = new NetworkStream(_peer);
        stream.ReadExactly(bytes);
        return bytes;
    }
}
