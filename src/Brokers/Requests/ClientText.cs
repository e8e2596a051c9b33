using Compat.Brokers.Transport;

namespace Compat.Brokers.Requests;

/// <summary>How the log names a client.</summary>
internal static class ClientText
{
    private const int MaxIdLength = 100;

    /// <summary>The client's id and, if known, its software: <c>Client app (librdkafka 2.16.0)</c>.</summary>
    public static string Describe(string? clientId, ConnectionInfo connection)
    {
        // The client chooses its id, which must not flood the log or forge a line.
        string id = string.Concat((clientId ?? "").Take(MaxIdLength).Where(character => !char.IsControl(character)));
        string name = id.Length == 0 ? "A client without an id" : $"Client {id}";
        return connection.SoftwareName == ConnectionInfo.UnknownSoftware ? name : $"{name} ({connection.SoftwareName} {connection.SoftwareVersion})";
    }
}
