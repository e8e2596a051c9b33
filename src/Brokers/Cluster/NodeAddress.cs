using Compat.Brokers.Transport;

namespace Compat.Brokers.Cluster;

/// <summary>A broker's address for the client of a connection; null if the broker is not alive or lacks the connection's listener.</summary>
internal delegate (string Host, int Port)? NodeAddress(int brokerId, ConnectionInfo connection);
