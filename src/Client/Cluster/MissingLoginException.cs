namespace Compat.Client.Cluster;

/// <summary>The client's settings ask for SASL, but have no user name and password.</summary>
/// <param name="message">One line that names the settings.</param>
public sealed class MissingLoginException(string message) : FormatException(message);
