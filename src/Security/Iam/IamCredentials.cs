namespace Compat.Security.Iam;

/// <summary>An AWS access key. It is not a record, because a record would print the secret.</summary>
internal sealed class IamCredentials(string keyId, string secret, string? sessionToken)
{
    public string KeyId => keyId;

    public string Secret => secret;

    /// <summary>Null unless the key is temporary.</summary>
    public string? SessionToken => sessionToken;
}
