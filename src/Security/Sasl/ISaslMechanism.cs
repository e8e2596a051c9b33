namespace Compat.Security.Sasl;

/// <summary>A SASL mechanism by which clients authenticate.</summary>
public interface ISaslMechanism
{
    /// <summary>Its registered name, such as PLAIN.</summary>
    string Name { get; }

    /// <summary>Starts the exchange with one client.</summary>
    ISaslExchange Begin();
}

/// <summary>The SASL exchange with one client.</summary>
public interface ISaslExchange
{
    /// <summary>Responds to the next message. Any input gets a reply, never an exception.</summary>
    ValueTask<SaslReply> AnswerAsync(ReadOnlyMemory<byte> message);
}

/// <summary>The reply to a client's SASL message.</summary>
/// <param name="Message">The bytes to send.</param>
/// <param name="User">The user, once authenticated.</param>
/// <param name="Refusal">The error message for the client. It reveals no details.</param>
/// <param name="Until">When the credential expires; null if never.</param>
/// <param name="TokenId">The id of the delegation token that was used, or null.</param>
/// <param name="Doubt">The reason for the rejection, for the log. It may come with an error message that the client must first acknowledge.</param>
public readonly record struct SaslReply(
    ReadOnlyMemory<byte> Message, string? User = null, string? Refusal = null, DateTimeOffset? Until = null, string? TokenId = null, string? Doubt = null)
{
    /// <summary>The text before the cause of a rejection in the log.</summary>
    public const string FailurePrefix = "its login failed: ";

    /// <summary>The logged reason for closing the connection of an expired session.</summary>
    public const string ExpiryReason = "its session or token has expired, and it did not reauthenticate";

    /// <summary>Refuses the client.</summary>
    public static SaslReply Refuse(string reason) => new(default, Refusal: reason);
}
