using System.Buffers.Text;
using System.Text;
using Compat.Security.Iam;
using Compat.Security.OAuth;

namespace Compat.Security.Tests.Iam;

/// <summary>Creates IAM logins with invented credentials.</summary>
internal static class IamLogins
{
    public const string Msk = "AWS_MSK_IAM";
    public const string Bearer = "OAUTHBEARER";

    public static readonly string[] Mechanisms = [Msk, Bearer];

    /// <summary>The JSON payload or the presigned URL.</summary>
    public static string Sign(string mechanism, DateTimeOffset date, string key = "app", string secret = "secret")
    {
        var request = IamRequest.Sign("localhost", "us-east-1", new IamCredentials(key, secret, "temporary"), date);
        return Encoding.UTF8.GetString(mechanism == Msk ? IamPayload.Write(request, "test") : Base64Url.DecodeFromChars(IamToken.Write(request, "test")));
    }

    /// <summary>The SASL message with a payload or URL.</summary>
    public static string Wrap(string mechanism, string text) =>
        mechanism == Msk ? text : Encoding.UTF8.GetString(OAuthMessage.Write(Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text)), []));
}
