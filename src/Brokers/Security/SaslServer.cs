using Compat.Brokers.Configuration;
using Compat.Security.Sasl;

namespace Compat.Brokers.Security;

/// <summary>How clients of one listener log in: the mechanisms and the limits, as of now.</summary>
internal sealed class SaslServer(SaslConfig config, IReadOnlyList<ISaslMechanism> mechanisms, string? userOfNodes, Func<string, bool> isToken, TimeProvider time)
{
    /// <summary>The names of the mechanisms, as clients are told.</summary>
    public List<string> Names => [.. mechanisms.Select(mechanism => mechanism.Name)];

    /// <summary>The users of each SCRAM mechanism.</summary>
    public List<ScramUsers> ScramUsers { get; init; } = [];

    /// <summary>The largest message of a client that is not logged in.</summary>
    public int MaxReceiveBytes => config.MaxReceiveBytes;

    /// <summary>The clock.</summary>
    public TimeProvider Time => time;

    /// <summary>A mechanism by its name; null if it is not offered.</summary>
    public ISaslMechanism? Find(string name) => mechanisms.FirstOrDefault(mechanism => mechanism.Name == name);

    /// <summary>Whether a delegation token still holds.</summary>
    public bool IsToken(string tokenId) => isToken(tokenId);

    /// <summary>Waits before a refusal is told, so that guessing takes its time.</summary>
    public Task HoldBackAsync() => Task.Delay(config.FailureDelay, time);

    /// <summary>
    /// How long a login holds from now on; null if for as long as the connection. Other nodes with a password log in once: their connection has to last, or
    /// they would count as gone.
    /// </summary>
    /// <param name="user">Who has logged in.</param>
    /// <param name="until">When the token ends by which that was; null for none.</param>
    public TimeSpan? SessionOf(string user, DateTimeOffset? until)
    {
        TimeSpan? most = user == userOfNodes ? null : config.MaxSession;
        TimeSpan? left = until - time.GetUtcNow();
        return left < TimeSpan.Zero ? TimeSpan.Zero : left is null || most < left ? most : left;
    }
}
