namespace Compat.Platform.Network;

/// <summary>How the sockets of a listener are set up. The names are those of Kafka's settings.</summary>
/// <param name="ReceiveBufferBytes">socket.receive.buffer.bytes; -1 leaves it to the operating system.</param>
/// <param name="SendBufferBytes">socket.send.buffer.bytes; -1 leaves it to the operating system.</param>
/// <param name="BacklogSize">socket.listen.backlog.size.</param>
/// <param name="Poller">The threads that receive; null leaves that to the runtime.</param>
public sealed record SocketOptions(int ReceiveBufferBytes, int SendBufferBytes, int BacklogSize, SocketPoller? Poller = null);
