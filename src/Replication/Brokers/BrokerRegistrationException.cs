namespace Compat.Replication.Brokers;

/// <summary>A broker cannot join its cluster. The message is one line for the user.</summary>
public sealed class BrokerRegistrationException(string message, Exception? inner = null) : Exception(message, inner);
