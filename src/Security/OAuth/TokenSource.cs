using System.Security.Cryptography;
using Compat.Security.Configuration;

namespace Compat.Security.OAuth;

/// <summary>A node's own token, which is renewed before it expires. Concurrent callers share one request.</summary>
/// <param name="retriever">The source of the tokens.</param>
/// <param name="renewal">When they are replaced.</param>
/// <param name="extensions">The SASL extensions that are sent with them.</param>
/// <param name="time">The clock.</param>
public sealed class TokenSource(ITokenRetriever retriever, TokenRenewalConfig renewal, IReadOnlyList<(string Name, string Value)> extensions, TimeProvider time)
{
    private readonly Lock _lock = new();
    private Task<Answer>? _request;
    private Answer? _held;

    /// <summary>The SASL message that presents the token, or why there is none.</summary>
    public async ValueTask<(byte[]? Message, string? Problem)> ShowAsync()
    {
        Task<Answer> request;
        lock (_lock)
        {
            if (_held is { } held && time.GetUtcNow() < held.ReplaceAt)
            {
                return (OAuthMessage.Write(held.Token!, extensions), null);
            }

            // A completed request is never reused, because it may have failed.
            request = _request is { IsCompleted: false } ? _request : _request = Task.Run(AskAsync);
        }

        Answer answer = await request;
        return answer.Token is { } token ? (OAuthMessage.Write(token, extensions), null) : (null, $"this node has no token: {answer.Problem}");
    }

    private async Task<Answer> AskAsync()
    {
        (string? token, string? problem) = await retriever.AskAsync();
        DateTimeOffset now = time.GetUtcNow();
        Answer answer = token is null ? new Answer(null, default, default, problem)
            : WebToken.TryRead(token) is not { } read || read.Time("exp") is not { } end ? new Answer(null, default, default, "the received token is not a JSON web token with an expiry time")
            : end <= now ? new Answer(null, default, default, "the received token has expired")
            : new Answer(token, end, ReplaceAt(now, read.Time("iat") ?? now, end), null);
        lock (_lock)
        {
            // A failed renewal is harmless while the previous token is valid.
            if (answer.Token is null && _held is { } held && held.End > now)
            {
                return held;
            }

            _held = answer.Token is null ? null : answer;
            return answer;
        }
    }

    /// <summary>Kafka's rule: renew after a fraction of the lifetime, but keep the minimum period and the buffer if the lifetime allows both.</summary>
    private DateTimeOffset ReplaceAt(DateTimeOffset now, DateTimeOffset begin, DateTimeOffset end)
    {
        const int Steps = 1000;
        double share = renewal.Share + (renewal.Jitter * RandomNumberGenerator.GetInt32(Steps) / Steps);
        if (now + renewal.MinPeriod + renewal.Buffer > end)
        {
            return now + ((end - now) * share);
        }

        DateTimeOffset proposed = begin + ((end - begin) * share);
        return proposed > end - renewal.Buffer ? end - renewal.Buffer
            : proposed < now + renewal.MinPeriod ? now + renewal.MinPeriod
            : proposed;
    }

    private sealed record Answer(string? Token, DateTimeOffset End, DateTimeOffset ReplaceAt, string? Problem)
    {
        /// <summary>Without the secret.</summary>
        public override string ToString() => Problem ?? "a token";
    }
}
