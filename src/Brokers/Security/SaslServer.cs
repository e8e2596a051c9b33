using Compat.Brokers.Configuration;
using Compat.Security.Sasl;

namespace Compat.Brokers.Security;

/// <summary>The current SASL mechanisms and limits of one listener.</summary>
internal sealed class SaslServer(SaslConfig config, IReadOnlyList<ISaslMechanism> mechanisms, string? userOfNodes, Func<string, bool> isToken, TimeProvider time)
{
    /// <summary>The names of the mechanisms, for handshake responses.</summary>
    public List<string> Names => [.. mechanisms.Select(mechanism => mechanism.Name)];

    /// <summary>The users of each SCRAM mechanism.</summary>
    public List<ScramUsers> ScramUsers { get; init; } = [];

    /// <summary>Called for each refused HTTP login.</summary>
    public Action? OnHttpRefusal { get; init; }

    /// <summary>The maximum message size before authentication.</summary>
    public int MaxReceiveBytes => config.MaxReceiveBytes;

    /// <summary>The clock.</summary>
    public TimeProvider Time => time;

    /// <summary>A mechanism by its name; null if it is not offered.</summary>
    public ISaslMechanism? Find(string name) => mechanisms.FirstOrDefault(mechanism => mechanism.Name == name);

    /// <summary>Whether a delegation token is still valid.</summary>
    public bool IsToken(string tokenId) => isToken(tokenId);

    /// <summary>Delays a rejection, to slow down password guessing.</summary>
    public Task DelayRejectionAsync() => Task.Delay(config.FailureDelay, time);

    /// <summary>
    /// The lifetime of a new session; null if it does not expire. Sessions of other nodes with a password never expire, because a
    /// closed connection would make the node look dead.
    /// </summary>
    /// <param name="user">The authenticated user.</param>
    /// <param name="until">The expiry of the user's token; null without one.</param>
    public TimeSpan? SessionOf(string user, DateTimeOffset? until)
    {
        TimeSpan? most = user == userOfNodes ? null : config.MaxSession;
        TimeSpan? left = until - time.GetUtcNow();
        if (left < TimeSpan.Zero)
        {
            return TimeSpan.Zero;
        }

        if (left is null || most < left)
        {
            return most;
        }

        return left;
    }
}
