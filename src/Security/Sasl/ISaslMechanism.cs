namespace Compat.Security.Sasl;

/// <summary>A way for clients to say who they are.</summary>
public interface ISaslMechanism
{
    /// <summary>Its registered name, such as PLAIN.</summary>
    string Name { get; }

    /// <summary>Begins with one client.</summary>
    ISaslExchange Begin();
}

/// <summary>One client's messages and the answers to them.</summary>
public interface ISaslExchange
{
    /// <summary>Answers the next message. Whatever a client sends is answered, and no exception.</summary>
    ValueTask<SaslReply> AnswerAsync(ReadOnlyMemory<byte> message);
}

/// <summary>The answer to a message of a client.</summary>
/// <param name="Message">What it is told.</param>
/// <param name="User">Who it is, once that is proved.</param>
/// <param name="Refusal">Why it is refused, in the words that it is told; they give nothing away.</param>
/// <param name="Until">When what it has proved itself by ends; null if never.</param>
/// <param name="TokenId">The delegation token that this is; null if it is none.</param>
/// <param name="Doubt">Why it will be refused, for the log, if the message tells it so and it has yet to acknowledge that.</param>
public readonly record struct SaslReply(
    ReadOnlyMemory<byte> Message, string? User = null, string? Refusal = null, DateTimeOffset? Until = null, string? TokenId = null, string? Doubt = null)
{
    /// <summary>Refuses the client.</summary>
    public static SaslReply Refuse(string reason) => new(default, Refusal: reason);
}
