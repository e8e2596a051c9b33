using Compat.Security.Configuration;
using Compat.Security.Iam;
using Compat.Security.Kerberos;
using Compat.Security.OAuth;

namespace Compat.Security.Sasl;

/// <summary>The credentials for logins to other nodes: a password, tokens or a keytab. It is not a record, because a record would print secrets.</summary>
public sealed class OwnLogin
{
    /// <summary>A login with a password.</summary>
    public OwnLogin(string mechanism, string user, string password) => (Mechanism, User, Password) = (mechanism, user, password);

    /// <summary>A login with tokens, which identify the user.</summary>
    public OwnLogin(TokenSource tokens) => (Mechanism, Tokens) = (OAuthConfig.Mechanism, tokens);

    /// <summary>A login by Kerberos tickets, which the other nodes map to <paramref name="user"/>.</summary>
    public OwnLogin(KerberosIdentity kerberos, string? user) => (Mechanism, Kerberos, User) = (KerberosIdentity.Mechanism, kerberos, user);

    /// <summary>A client's IAM login, with AWS_MSK_IAM or OAUTHBEARER.</summary>
    public OwnLogin(string mechanism, IamSigner iam) => (Mechanism, Iam) = (mechanism, iam);

    /// <summary>The mechanisms of clients and nodes, in the order in which Kafka names them.</summary>
    public static IReadOnlyList<string> Mechanisms { get; } = ["PLAIN", "SCRAM-SHA-512", "SCRAM-SHA-256", OAuthConfig.Mechanism];

    /// <summary>The mechanism's name.</summary>
    public string Mechanism { get; }

    /// <summary>The name; null with tokens.</summary>
    public string? User { get; }

    /// <summary>The password; empty with tokens.</summary>
    public string Password { get; } = "";

    /// <summary>Whether name and password are the id and HMAC of a delegation token, which SCRAM has to announce.</summary>
    public bool IsDelegationToken { get; init; }

    /// <summary>The tokens; null with a password.</summary>
    public TokenSource? Tokens { get; }

    /// <summary>Signs each login; null without IAM.</summary>
    public IamSigner? Iam { get; }

    /// <summary>The principal and keytab; null without Kerberos.</summary>
    public KerberosIdentity? Kerberos { get; }
}
