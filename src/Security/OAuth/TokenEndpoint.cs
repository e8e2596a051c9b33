using System.Text;
using System.Text.Json;
using Compat.Security.Configuration;

namespace Compat.Security.OAuth;

/// <summary>
/// Asks an identity provider for a node's own tokens: by its id and secret, by an assertion in place of the secret, or by an assertion alone (RFC 6749, 7523).
/// </summary>
internal sealed class TokenEndpoint : ITokenGiver
{
    private const string AssertionType = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
    private const string JwtBearer = "urn:ietf:params:oauth:grant-type:jwt-bearer";

    private readonly TokenRequestConfig _config;
    private readonly HttpCaller _http;
    private readonly Assertion? _assertion;
    private readonly TimeProvider _time;
    private readonly string? _clientId;
    private readonly string? _secret;
    private readonly string? _scope;

    /// <param name="config">Whom it asks, and how.</param>
    /// <param name="options">Those of the login module, which held id, secret and scope before Kafka had settings for them.</param>
    /// <param name="http">Asks.</param>
    /// <param name="assertion">What it signs; null for nothing.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="FormatException">It would have nothing to show.</exception>
    public TokenEndpoint(TokenRequestConfig config, IReadOnlyDictionary<string, string> options, HttpCaller http, Assertion? assertion, TimeProvider time)
    {
        _config = config;
        _http = http;
        _assertion = assertion;
        _time = time;
        _clientId = config.ClientId ?? options.GetValueOrDefault("clientId");
        _secret = config.ClientSecret ?? options.GetValueOrDefault("clientSecret");
        _scope = config.Scope ?? options.GetValueOrDefault("scope");
        if (assertion is null && (string.IsNullOrWhiteSpace(_clientId) || string.IsNullOrWhiteSpace(_secret)))
        {
            throw new FormatException("sasl.oauthbearer.token.endpoint.url needs sasl.oauthbearer.client.credentials.client.id and sasl.oauthbearer.client.credentials.client.secret");
        }
    }

    public async ValueTask<(string? Token, string? Problem)> AskAsync()
    {
        long start = _time.GetTimestamp();
        for (int failures = 1; ; failures++)
        {
            HttpReply reply;
            try
            {
                reply = await _http.SendAsync(MakeCall(), CancellationToken.None);
            }
            catch (FormatException e)
            {
                return (null, e.Message);
            }

            if (reply.Problem is null)
            {
                return JsonText.TryReadObject(reply.Body) is JsonElement body && (body.Text("access_token") ?? body.Text("id_token")) is { Length: > 0 } token
                    ? (token.Trim(), null)
                    : (null, "there is no token in its answer");
            }

            TimeSpan pause = _config.Backoff.After(failures);
            if (!reply.MayBeRepeated || _time.GetElapsedTime(start) + pause > _config.Backoff.Longest)
            {
                return (null, reply.Problem);
            }

            await Task.Delay(pause, _time);
        }
    }

    private HttpCall MakeCall()
    {
        List<(string Name, string? Value)> form = [("grant_type", _config.IsJwtBearer ? JwtBearer : "client_credentials")];
        if (_config.IsJwtBearer)
        {
            form.Add(("assertion", _assertion!.Make()));
        }
        else if (_assertion is not null)
        {
            form.AddRange([("client_assertion_type", AssertionType), ("client_assertion", _assertion.Make()), ("client_id", _clientId)]);
        }

        form.Add(("scope", _scope?.Trim()));
        return new HttpCall(_config.Url)
        {
            Form = string.Join('&', form.Where(field => !string.IsNullOrEmpty(field.Value)).Select(field => $"{field.Name}={Uri.EscapeDataString(field.Value!)}")),
            Authorization = _assertion is null ? $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{_clientId!.Trim()}:{_secret!.Trim()}"))}" : null,
        }.Within(_config.ConnectTimeout, _config.ReadTimeout);
    }
}
