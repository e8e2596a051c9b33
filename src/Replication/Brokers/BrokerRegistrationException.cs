namespace Compat.Replication.Brokers;

/// <summary>A broker cannot become part of its cluster. The message is one line for the user.</summary>
public sealed class BrokerRegistrationException(string message, Exception? inner = null) : Exception(message, inner);
