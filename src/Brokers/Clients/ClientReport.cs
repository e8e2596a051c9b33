using System.Text.Json.Serialization;

namespace Compat.Brokers.Clients;

/// <summary>
/// A report about a client. Its properties are the JSON of the console's API, which brokers also send each other. A broker of an earlier
/// release omits a new property, so that must not be required.
/// </summary>
/// <param name="client">The client.</param>
public abstract class ClientReport(ClientIdentity client)
{
    /// <summary>The client. JSON has its parts as members of the report.</summary>
    [JsonIgnore]
    public ClientIdentity Client => client;

    /// <inheritdoc cref="ClientIdentity.Id"/>
    [JsonPropertyName("client")]
    [JsonPropertyOrder(-1)]
    public string ClientKey => client.Id;

    /// <inheritdoc cref="ClientIdentity.ClientId"/>
    [JsonPropertyOrder(-1)]
    public string ClientId => client.ClientId;

    /// <inheritdoc cref="ClientIdentity.Software"/>
    [JsonPropertyOrder(-1)]
    public string Software => client.Software;

    /// <inheritdoc cref="ClientIdentity.Host"/>
    [JsonPropertyOrder(-1)]
    public string Host => client.Host;

    /// <inheritdoc cref="ClientIdentity.User"/>
    [JsonPropertyOrder(-1)]
    public string User => client.User;
}
