using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Compat.Security.Configuration;

namespace Compat.Security.OAuth;

/// <summary>
/// Requests a node's tokens from an identity provider: with a client secret, a client assertion or an assertion grant (RFC 6749, 7523).
/// </summary>
/// <param name="config">The endpoint and the credentials.</param>
/// <param name="options">The login module's options, which held id, secret and scope before Kafka had settings for them.</param>
/// <param name="http">Sends the requests.</param>
/// <param name="assertion">Creates the assertions; null if the secret is used.</param>
/// <param name="time">The clock.</param>
/// <exception cref="FormatException">There are no credentials.</exception>
internal sealed class TokenEndpoint(TokenRequestConfig config, IReadOnlyDictionary<string, string> options, ProviderClient http, Assertion? assertion, TimeProvider time) : ITokenRetriever
{
    private const string AssertionType = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
    private const string JwtBearer = "urn:ietf:params:oauth:grant-type:jwt-bearer";

    private readonly AuthenticationHeaderValue? _basic = assertion is null ? BasicOf(config, options) : null;

    public async ValueTask<(string? Token, string? Problem)> AskAsync()
    {
        long start = time.GetTimestamp();
        for (int failures = 1; ; failures++)
        {
            ProviderReply reply;
            try
            {
                using HttpRequestMessage request = CreateRequest();
                reply = await http.SendAsync(request, CancellationToken.None);
            }
            catch (FormatException e)
            {
                return (null, e.Message);
            }

            if (reply.Problem is null)
            {
                return JsonText.TryReadObject(reply.Body) is JsonElement body && (body.Text("access_token") ?? body.Text("id_token")) is { Length: > 0 } token
                    ? (token.Trim(), null)
                    : (null, "its response has no token");
            }

            TimeSpan pause = config.Backoff.After(failures);
            if (!reply.IsRetriable || time.GetElapsedTime(start) + pause > config.Backoff.Longest)
            {
                return (null, reply.Problem);
            }

            await Task.Delay(pause, time);
        }
    }

    private static AuthenticationHeaderValue BasicOf(TokenRequestConfig config, IReadOnlyDictionary<string, string> options)
    {
        string? id = (config.ClientId ?? options.GetValueOrDefault("clientId"))?.Trim();
        string? secret = (config.ClientSecret ?? options.GetValueOrDefault("clientSecret"))?.Trim();
        if (string.IsNullOrEmpty(id) || string.IsNullOrEmpty(secret))
        {
            throw new FormatException("sasl.oauthbearer.token.endpoint.url needs sasl.oauthbearer.client.credentials.client.id "
                + "and sasl.oauthbearer.client.credentials.client.secret");
        }

        string credentials = config.EncodesCredentials ? $"{WebUtility.UrlEncode(id)}:{WebUtility.UrlEncode(secret)}" : $"{id}:{secret}";
        return new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials)));
    }

    private HttpRequestMessage CreateRequest()
    {
        List<(string Name, string? Value)> form = [("grant_type", config.IsJwtBearer ? JwtBearer : "client_credentials")];
        if (config.IsJwtBearer)
        {
            form.Add(("assertion", assertion!.Make()));
        }
        else if (assertion is not null)
        {
            form.AddRange([("client_assertion_type", AssertionType), ("client_assertion", assertion.Make()), ("client_id", config.ClientId ?? options.GetValueOrDefault("clientId"))]);
        }

        form.Add(("scope", (config.Scope ?? options.GetValueOrDefault("scope"))?.Trim()));
        string body = string.Join('&', form.Where(field => !string.IsNullOrEmpty(field.Value)).Select(field => $"{field.Name}={Uri.EscapeDataString(field.Value!)}"));
        return new HttpRequestMessage(HttpMethod.Post, config.Url)
        {
            Content = new StringContent(body, new MediaTypeHeaderValue("application/x-www-form-urlencoded")),
            Headers = { Authorization = _basic },
        };
    }
}
