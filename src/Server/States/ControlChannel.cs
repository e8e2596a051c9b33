using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;

namespace Compat.Server.States;

/// <summary>
/// A connection of the <see cref="ControlSocket"/>. It carries text messages. Before a text it may carry a file, which is written to it as to a stream. Each
/// chunk has a length prefix, which is negative for a text, so the receiver can distinguish a complete file from a broken connection.
/// </summary>
internal sealed class ControlChannel(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    private const int MaxTextLength = 16_000;

    /// <summary>Sends a text. A very long one is cut.</summary>
    public void Send(string text)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text[..Math.Min(text.Length, MaxTextLength)]);
        Send(~bytes.Length, bytes);
    }

    /// <summary>Receives the next text, and writes the bytes before it to a file.</summary>
    /// <exception cref="EndOfStreamException">The other side has disconnected.</exception>
    public string Receive(Stream? file = null)
    {
        byte[] buffer = new byte[4 * MaxTextLength];
        while (true)
        {
            Fill(buffer, sizeof(int));
            int length = BinaryPrimitives.ReadInt32BigEndian(buffer);
            if (length < 0 ? ~length > buffer.Length : file is null)
            {
                throw new IOException("The control socket received a malformed message.");
            }

            if (length < 0)
            {
                Fill(buffer, ~length);
                return Encoding.UTF8.GetString(buffer, 0, ~length);
            }

            for (int count; (count = Math.Min(length, buffer.Length)) > 0; length -= count)
            {
                Fill(buffer, count);
                file!.Write(buffer, 0, count);
            }
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer) => Send(buffer.Length, buffer);

    public override void Write(byte[] buffer, int offset, int count) => Send(count, buffer.AsSpan(offset, count));

    private void Fill(byte[] buffer, int count)
    {
        try
        {
            ReadExactly(buffer, 0, count);
        }
        catch (IOException e)
        {
            throw new EndOfStreamException(e.Message, e);
        }
    }

    private void Send(int header, ReadOnlySpan<byte> bytes)
    {
        Span<byte> prefix = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(prefix, header);
        try
        {
            Socket.Send(prefix);
            while (!bytes.IsEmpty)
            {
                bytes = bytes[Socket.Send(bytes)..];
            }
        }
        catch (SocketException e)
        {
            throw new EndOfStreamException(e.Message, e);
        }
    }
}
