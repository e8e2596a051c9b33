using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Compat.Security.Iam;

/// <summary>
/// The request that an IAM login presigns with AWS Signature Version 4. It can be replayed, so it is not a record, which would print it.
/// </summary>
/// <param name="host">The signed host, exactly as the client wrote it.</param>
/// <param name="parameters">The decoded query parameters.</param>
internal sealed class IamRequest(string host, Dictionary<string, string> parameters)
{
    private const string Action = "Action";
    private const string Algorithm = "X-Amz-Algorithm";
    private const string Credential = "X-Amz-Credential";
    private const string Date = "X-Amz-Date";
    private const string Expires = "X-Amz-Expires";
    private const string SecurityToken = "X-Amz-Security-Token";
    private const string SignedHeaders = "X-Amz-SignedHeaders";
    private const string Signature = "X-Amz-Signature";

    private const string Connect = "kafka-cluster:Connect";
    private const string Hmac = "AWS4-HMAC-SHA256";
    private const string ScopeEnd = "kafka-cluster/aws4_request";
    private const string DateFormat = "yyyyMMdd'T'HHmmss'Z'";
    private const int DayLength = 8;
    private const int ScopeParts = 4;

    // The limit of Signature Version 4.
    private const int MaxExpirySeconds = 7 * 24 * 60 * 60;

    /// <summary>The usual lifetime of a signature, and the longest session.</summary>
    public const int LifetimeSeconds = 900;

    public static string[] Names => [Action, Algorithm, Credential, Date, Expires, SecurityToken, SignedHeaders, Signature];

    public string Host => host;

    public IReadOnlyDictionary<string, string> Parameters => parameters;

    public string Query => QueryOf(parameters);

    public static IamRequest Sign(string host, string region, IamCredentials credentials, DateTimeOffset now)
    {
        string date = now.UtcDateTime.ToString(DateFormat, CultureInfo.InvariantCulture);
        var signed = new Dictionary<string, string>
        {
            [Action] = Connect,
            [Algorithm] = Hmac,
            [Credential] = $"{credentials.KeyId}/{date[..DayLength]}/{region}/{ScopeEnd}",
            [Date] = date,
            [Expires] = $"{LifetimeSeconds}",
            [SignedHeaders] = "host",
        };
        if (credentials.SessionToken is { } token)
        {
            signed[SecurityToken] = token;
        }

        var request = new IamRequest(host, signed);
        signed[Signature] = request.ComputeSignature(credentials.Secret);
        return request;
    }

    /// <summary>Checks the form of the parameters, and returns what they claim.</summary>
    /// <exception cref="FormatException">One is missing or malformed. The message has no text of the client.</exception>
    public (string KeyId, DateTimeOffset SignedAt, TimeSpan Lifetime) ReadClaims()
    {
        Require(ValueOf(Action) == Connect, Action, Connect);
        Require(ValueOf(Algorithm) == Hmac, Algorithm, Hmac);
        Require(ValueOf(SignedHeaders) == "host", SignedHeaders, "host");

        string date = ValueOf(Date);
        bool isDate = DateTimeOffset.TryParseExact(date, DateFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var signedAt);
        Require(isDate, Date, "a time such as 20260102T030405Z");

        // The JavaScript signer sends a fraction when its credentials expire soon.
        bool isNumber = double.TryParse(ValueOf(Expires), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double seconds);
        Require(isNumber && seconds is >= 0 and <= MaxExpirySeconds, Expires, $"a number of seconds up to {MaxExpirySeconds}");

        string[] parts = ValueOf(Credential).Split('/');
        bool hasScope = parts is [_, .., var day, _, var service, var end] && day == date[..DayLength] && $"{service}/{end}" == ScopeEnd;
        Require(hasScope, Credential, $"KEYID/DAY/REGION/{ScopeEnd}, with the day of {Date}");
        return (string.Join('/', parts[..^ScopeParts]), signedAt, TimeSpan.FromSeconds(seconds));
    }

    /// <summary>Verifies the signature in constant time, after <see cref="ReadClaims"/>.</summary>
    /// <exception cref="FormatException">There is no signature.</exception>
    public bool IsSignedWith(string secret) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(ValueOf(Signature)), Encoding.UTF8.GetBytes(ComputeSignature(secret)));

    private static void Require(bool holds, string name, string expected)
    {
        if (!holds)
        {
            throw new FormatException($"{name} must be {expected}");
        }
    }

    private static string QueryOf(IEnumerable<KeyValuePair<string, string>> pairs) => string.Join('&', pairs
        .OrderBy(pair => pair.Key, StringComparer.Ordinal)
        .Select(pair => $"{Uri.EscapeDataString(pair.Key)}={Uri.EscapeDataString(pair.Value)}"));

    private static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private string ValueOf(string name) => parameters.GetValueOrDefault(name) ?? throw new FormatException($"{name} is missing");

    private string ComputeSignature(string secret)
    {
        string[] scope = parameters[Credential].Split('/')[^ScopeParts..];
        string query = QueryOf(parameters.Where(pair => pair.Key != Signature));
        string canonicalRequest = $"GET\n/\n{query}\nhost:{host}\n\nhost\n{HashOf("")}";
        string stringToSign = $"{Hmac}\n{parameters[Date]}\n{string.Join('/', scope)}\n{HashOf(canonicalRequest)}";
        byte[] key = Encoding.UTF8.GetBytes($"AWS4{secret}");
        foreach (string part in scope.Append(stringToSign))
        {
            key = HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(part));
        }

        return Convert.ToHexStringLower(key);
    }
}
