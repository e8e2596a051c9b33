using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Compat.Images.ZooKeeper.Protocol;

/// <summary>Builds the body of a request in ZooKeeper's encoding: big-endian numbers, and bytes behind their length.</summary>
internal sealed class Request
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public ReadOnlyMemory<byte> Written => _bytes.WrittenMemory;

    public Request Int(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(_bytes.GetSpan(sizeof(int)), value);
        _bytes.Advance(sizeof(int));
        return this;
    }

    public Request Long(long value) => Int((int)(value >> 32)).Int((int)value);

    public Request Bool(bool value) => Raw([value ? (byte)1 : (byte)0]);

    public Request Bytes(ReadOnlySpan<byte> value) => Int(value.Length).Raw(value);

    public Request Text(string value) => Bytes(Encoding.UTF8.GetBytes(value));

    public Request Raw(ReadOnlySpan<byte> value)
    {
        _bytes.Write(value);
        return this;
    }
}
