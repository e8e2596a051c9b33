using System.Buffers.Binary;
using System.Text;

namespace Compat.Images.ZooKeeper.Protocol;

/// <summary>A session as the server grants it. A timeout of 0 means that the requested session has expired.</summary>
internal sealed record SessionGrant(int TimeoutMs, long Id, byte[] Password);

/// <summary>A znode.</summary>
/// <param name="Data">Its content.</param>
/// <param name="Version">The number of changes of its content.</param>
/// <param name="Owner">The session of an ephemeral znode; 0 for a persistent one.</param>
internal sealed record ZNode(byte[] Data, int Version, long Owner);

/// <summary>Reads one frame from ZooKeeper. Every method throws <see cref="ZooKeeperException"/> if the frame is malformed.</summary>
internal sealed class Response(byte[] frame)
{
    private int _position;

    public SessionGrant ReadSession()
    {
        (int protocol, int timeoutMs) = (Int(), Int());
        return protocol == 0 ? new SessionGrant(timeoutMs, Long(), Bytes().ToArray()) : throw Malformed();
    }

    /// <summary>Reads the start of every frame after the first.</summary>
    public (int Xid, int Error) ReadHeader()
    {
        int xid = Int();
        Take(sizeof(long));
        return (xid, Int());
    }

    public ZNode ReadNode()
    {
        byte[] data = Bytes().ToArray();

        // The stat has two zxids and two times before the version, and two other versions behind it.
        Take(4 * sizeof(long));
        int version = Int();
        Take(2 * sizeof(int));
        return new ZNode(data, version, Long());
    }

    public List<string> ReadChildren()
    {
        List<string> names = [];
        for (int left = Int(); left > 0; left--)
        {
            names.Add(Encoding.UTF8.GetString(Bytes()));
        }

        return names;
    }

    public static ZooKeeperException Malformed() => new("the response is not in ZooKeeper's protocol");

    private int Int() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));

    private long Long() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)));

    private ReadOnlySpan<byte> Bytes() => Int() is var length and not -1 ? Take(length) : [];

    private ReadOnlySpan<byte> Take(int length)
    {
        if (length < 0 || length > frame.Length - _position)
        {
            throw Malformed();
        }

        _position += length;
        return frame.AsSpan(_position - length, length);
    }
}
