using System.Buffers.Text;
using System.Net;
using System.Text;

namespace Compat.Security.Iam;

/// <summary>The token of an IAM login over OAUTHBEARER: the presigned URL in base64url.</summary>
internal static class IamToken
{
    private const string Scheme = "https://";

    // Signers add this parameter after they have signed.
    private const string UserAgent = "User-Agent";

    /// <exception cref="FormatException">The token is malformed. The message has no text of the client.</exception>
    public static IamRequest Read(string token)
    {
        string url = Base64Url.IsValid(token) ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(token)) : "";
        if (!url.StartsWith(Scheme, StringComparison.Ordinal) || url[Scheme.Length..].Split('?', 2) is not [var address, var query])
        {
            throw new FormatException("the token is not a presigned URL in base64url; a listener with IAM accepts no JWT");
        }

        Dictionary<string, string> parameters = [];
        foreach (string pair in query.Split('&'))
        {
            if (pair.Split('=', 2) is not [var name, var value])
            {
                throw new FormatException("a parameter has no value");
            }

            if (!parameters.TryAdd(WebUtility.UrlDecode(name), WebUtility.UrlDecode(value)))
            {
                throw new FormatException("a parameter is repeated");
            }
        }

        parameters.Remove(UserAgent);

        // Java's URL has no path.
        return new IamRequest(address.EndsWith('/') ? address[..^1] : address, parameters);
    }

    public static string Write(IamRequest request, string userAgent) =>
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{Scheme}{request.Host}/?{request.Query}&{UserAgent}={userAgent}"));
}
