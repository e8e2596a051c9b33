using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Compat.Platform;
using Compat.Wire;
using Microsoft.Win32.SafeHandles;

namespace Compat.Load.Bare;

/// <summary>Encodes and sends responses. Large records go through <c>sendfile</c> if the stream allows it.</summary>
internal sealed partial class BareResponse(Stream stream) : IBufferWriter<byte>, IRecordsOutput
{
    private const int MinSendFileBytes = 64 * 1024;

    // MSG_MORE.
    private const int More = 0x8000;

    private readonly ArrayBufferWriter<byte> _bytes = new(4096);
    private readonly List<(int Place, BareRecords Records)> _files = [];
    private readonly SafeSocketHandle? _socket = Capabilities.HasSendFile && stream is NetworkStream plain ? plain.Socket.SafeHandle : null;

    public void Advance(int count) => _bytes.Advance(count);

    public Memory<byte> GetMemory(int sizeHint = 0) => _bytes.GetMemory(sizeHint);

    public Span<byte> GetSpan(int sizeHint = 0) => _bytes.GetSpan(sizeHint);

    public void Append(IRecordsSource records)
    {
        if (_socket is not null && records is BareRecords { Size: >= MinSendFileBytes } file)
        {
            _files.Add((_bytes.WrittenCount, file));
            return;
        }

        records.Read(0, GetSpan(records.Size)[..records.Size]);
        Advance(records.Size);
    }

    public void Send<TResponse>(TResponse response, RequestHeader header)
        where TResponse : IWireMessage<TResponse>
    {
        _bytes.ResetWrittenCount();
        _files.Clear();
        var writer = new WireWriter(this);
        writer.WriteInt32(0);
        new ResponseHeader(header.CorrelationId).Write(ref writer, header.Key, header.Version);
        response.Write(ref writer, header.Version);
        writer.Flush();
        var frame = MemoryMarshal.AsMemory(_bytes.WrittenMemory).Span;
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int) + _files.Sum(file => file.Records.Size));
        var sent = 0;
        foreach (var (place, records) in _files)
        {
            SendRecords(frame[sent..place], records);
            sent = place;
        }

        if (sent < frame.Length)
        {
            stream.Write(frame[sent..]);
        }
    }

    private static int CountOf(nint result) => result > 0 ? (int)result : throw new IOException("the client closed the connection");

    [LibraryImport("libc", EntryPoint = "send")]
    private static partial nint SendBytes(SafeSocketHandle socket, ReadOnlySpan<byte> bytes, nint count, int flags);

    [LibraryImport("libc", EntryPoint = "sendfile")]
    private static partial nint SendFile(SafeSocketHandle socket, SafeFileHandle file, ref long position, nint count);

    private void SendRecords(ReadOnlySpan<byte> prefix, BareRecords records)
    {
        while (!prefix.IsEmpty)
        {
            prefix = prefix[CountOf(SendBytes(_socket!, prefix, prefix.Length, More))..];
        }

        var position = records.Position;
        for (var left = records.Size; left > 0;)
        {
            left -= CountOf(SendFile(_socket!, records.File, ref position, left));
        }
    }
}
