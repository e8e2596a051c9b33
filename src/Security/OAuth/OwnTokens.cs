using System.Globalization;
using System.Text.Json;
using Compat.Platform.Files;

namespace Compat.Security.OAuth;

/// <summary>
/// Creates a node's own unsigned tokens from the options of its login module: <c>unsecuredLoginStringClaim_sub="node"</c>. It is for tests,
/// like its counterpart <see cref="UnsecuredTokens"/>.
/// </summary>
internal sealed class OwnTokens : ITokenRetriever
{
    private const string Prefix = "unsecuredLogin";
    private const string TextPrefix = $"{Prefix}StringClaim_";
    private const string NumberPrefix = $"{Prefix}NumberClaim_";
    private const string ListPrefix = $"{Prefix}ListClaim_";

    private readonly IReadOnlyDictionary<string, string> _options;
    private readonly TimeProvider _time;
    private readonly long _lifeSeconds;

    /// <exception cref="FormatException">An option has an invalid value, or the user is missing.</exception>
    public OwnTokens(IReadOnlyDictionary<string, string> options, TimeProvider time)
    {
        _options = options;
        _time = time;
        string userClaim = options.GetValueOrDefault($"{Prefix}PrincipalClaimName")?.Trim() is { Length: > 0 } claim ? claim : "sub";
        if (string.IsNullOrWhiteSpace(options.GetValueOrDefault(TextPrefix + userClaim)))
        {
            throw new FormatException(
                $"OAUTHBEARER logins need sasl.oauthbearer.token.endpoint.url, or {TextPrefix}{userClaim} among the options of an OAuthBearerLoginModule");
        }

        if (!long.TryParse(options.GetValueOrDefault($"{Prefix}LifetimeSeconds", "3600"), NumberStyles.None, CultureInfo.InvariantCulture, out _lifeSeconds)
            || _lifeSeconds is 0 or > int.MaxValue
            || options.Any(option => option.Key.StartsWith(NumberPrefix, StringComparison.Ordinal) && !double.TryParse(option.Value, CultureInfo.InvariantCulture, out _)))
        {
            throw new FormatException($"{Prefix}LifetimeSeconds and {NumberPrefix}* must be numbers");
        }

        if (options.ContainsKey($"{NumberPrefix}exp") || options.ContainsKey($"{NumberPrefix}iat"))
        {
            throw new FormatException("the claims exp and iat are generated for each token and cannot be set");
        }
    }

    public ValueTask<(string? Token, string? Problem)> AskAsync()
    {
        long now = _time.GetUtcNow().ToUnixTimeSeconds();
        byte[] claims = JsonText.WriteObject(json =>
        {
            json.WriteNumber("exp", now + _lifeSeconds);
            json.WriteNumber("iat", now);
            WriteOptions(json);
        });
        return new(($"{WebToken.Write("""{"alg":"none"}"""u8, claims)}.", null));
    }

    private void WriteOptions(Utf8JsonWriter json)
    {
        foreach ((string name, string value) in _options)
        {
            if (name.StartsWith(TextPrefix, StringComparison.Ordinal))
            {
                json.WriteString(name[TextPrefix.Length..], value);
            }
            else if (name.StartsWith(NumberPrefix, StringComparison.Ordinal))
            {
                json.WriteNumber(name[NumberPrefix.Length..], double.Parse(value, CultureInfo.InvariantCulture));
            }
            else if (name.StartsWith(ListPrefix, StringComparison.Ordinal))
            {
                // The first character is the separator.
                json.WriteStartArray(name[ListPrefix.Length..]);
                foreach (string element in value.Length > 1 ? value[1..].Split(value[0]) : [])
                {
                    json.WriteStringValue(element);
                }

                json.WriteEndArray();
            }
        }
    }
}

/// <summary>A node's own token in a file, which another process renews.</summary>
internal sealed class TokenFile(SettingFiles files, string path) : ITokenRetriever
{
    public ValueTask<(string? Token, string? Problem)> AskAsync()
    {
        try
        {
            return new((files.ReadText(path).Trim(), null));
        }
        catch (IOException e)
        {
            return new((null, e.Message));
        }
    }
}
