namespace Compat.Platform.Network;

/// <summary>The causes of a closed connection that code tells apart.</summary>
public enum CloseKind
{
    /// <summary>No setting is known to prevent it.</summary>
    Other,

    /// <summary>Only one side uses TLS.</summary>
    TlsMismatch,

    /// <summary>TLS failed, usually because one side does not trust the other's certificate.</summary>
    TlsFailed,

    /// <summary>The listener requires a certificate, and the client has shown none.</summary>
    NoClientCertificate,

    /// <summary>No rule maps the client's certificate to a user.</summary>
    UnmappedCertificate,

    /// <summary>The password, token or ticket was refused.</summary>
    WrongCredentials,

    /// <summary>The listener does not offer the client's SASL mechanism.</summary>
    UnsupportedMechanism,

    /// <summary>A request arrived before the login.</summary>
    NotLoggedIn,

    /// <summary>A message of the login exceeds its limit.</summary>
    LoginTooLarge,

    /// <summary>The login took too long.</summary>
    LoginTimeout,

    /// <summary>A request exceeds its limit.</summary>
    RequestTooLarge,

    /// <summary>The client's address has too many connections.</summary>
    TooManyConnections,

    /// <summary>The client's address connects too often.</summary>
    ConnectionRate,
}

/// <summary>Why a connection was closed or refused.</summary>
/// <param name="Kind">The cause, for decisions.</param>
/// <param name="Text">The cause for logs and messages. No decision may depend on it.</param>
public sealed record CloseReason(CloseKind Kind, string Text)
{
    /// <summary>Whether the peer of a failed TLS handshake is an HTTP client, such as a browser.</summary>
    public bool IsHttpClient { get; init; }

    /// <summary>A reason of the kind <see cref="CloseKind.Other"/>.</summary>
    public static CloseReason Other(string text) => new(CloseKind.Other, text);

    /// <inheritdoc/>
    public override string ToString() => Text;
}
