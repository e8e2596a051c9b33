using System.Security.Cryptography;
using Compat.Platform;
using Compat.Security.Configuration;

namespace Compat.Security.OAuth;

/// <summary>A node's own token, which is replaced before it ends. Who needs one while it is fetched waits for it, and no second one is fetched.</summary>
/// <param name="giver">Where tokens come from.</param>
/// <param name="renewal">When they are replaced.</param>
/// <param name="extensions">What is sent along with them.</param>
/// <param name="time">The clock.</param>
public sealed class TokenSource(ITokenGiver giver, TokenRenewalConfig renewal, IReadOnlyList<(string Name, string Value)> extensions, TimeProvider time)
{
    private readonly Lock _lock = new();
    private Task<Answer>? _asking;
    private Answer? _held;

    /// <summary>The message that shows the token, or why there is none.</summary>
    public async ValueTask<(byte[]? Message, string? Problem)> ShowAsync()
    {
        Task<Answer> asking;
        lock (_lock)
        {
            if (_held is { } held && time.GetUtcNow() < held.ReplaceAt)
            {
                return (OAuthMessage.Write(held.Token!, extensions), null);
            }

            // One that has ended without a token is of no use to the next.
            asking = _asking is { IsCompleted: false } ? _asking : _asking = Task.Run(AskAsync);
        }

        Answer answer = await asking;
        return answer.Token is { } token ? (OAuthMessage.Write(token, extensions), null) : (null, $"this node has no token: {answer.Problem}");
    }

    private async Task<Answer> AskAsync()
    {
        (string? token, string? problem) = await giver.AskAsync();
        DateTimeOffset now = time.GetUtcNow();
        Answer answer = token is null ? new Answer(null, default, default, problem)
            : WebToken.TryRead(token) is not { } read || read.Time("exp") is not { } end ? new Answer(null, default, default, "what it was given is no JSON web token that ends")
            : end <= now ? new Answer(null, default, default, "the token that it was given has ended")
            : new Answer(token, end, ReplaceAt(now, read.Time("iat") ?? now, end), null);
        lock (_lock)
        {
            // As long as the former one holds, a failure does no harm.
            if (answer.Token is null && _held is { } held && held.End > now)
            {
                return held;
            }

            _held = answer.Token is null ? null : answer;
            return answer;
        }
    }

    /// <summary>Kafka's rule: after a share of its life, yet neither at once nor at the last moment, if it lives long enough for that.</summary>
    private DateTimeOffset ReplaceAt(DateTimeOffset now, DateTimeOffset begin, DateTimeOffset end)
    {
        const int Steps = 1000;
        double share = renewal.Share + (renewal.Jitter * RandomNumberGenerator.GetInt32(Steps) / Steps);
        if (now + renewal.LeastPeriod + renewal.Buffer > end)
        {
            return now + ((end - now) * share);
        }

        DateTimeOffset proposed = begin + ((end - begin) * share);
        return proposed > end - renewal.Buffer ? end - renewal.Buffer
            : proposed < now + renewal.LeastPeriod ? now + renewal.LeastPeriod
            : proposed;
    }

    private sealed record Answer(string? Token, DateTimeOffset End, DateTimeOffset ReplaceAt, string? Problem)
    {
        /// <summary>Without the secret.</summary>
        public override string ToString() => Problem ?? "a token";
    }
}

/// <summary>A login by a token, which ends and can be proved again with the next token.</summary>
internal sealed class TokenLogin(TokenSource tokens, TimeSpan lifetime) : IRenewableLogin
{
    public string Mechanism => OAuthConfig.Mechanism;

    public TimeSpan Lifetime => lifetime;

    public async ValueTask<byte[]?> ProveAgainAsync() => (await tokens.ShowAsync()).Message;
}
