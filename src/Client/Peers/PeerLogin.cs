using Compat.Platform;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Peers;

/// <summary>
/// Keeps the login of a link that would end before the link does. A node whose connection breaks counts as gone, so it proves itself again in time, between
/// its requests.
/// </summary>
internal static class PeerLogin
{
    /// <summary>The share of its life after which a login is proved again.</summary>
    internal const double Share = 0.85;

    private const short HandshakeVersion = 1;
    private const short AuthenticateVersion = 1;

    private static readonly TimeSpan LeastPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromDays(1);

    /// <summary>Proves it again and again until the link breaks, or the login never ends. Never throws.</summary>
    public static async Task KeepAsync(PeerLink link, IRenewableLogin login, TimeProvider time)
    {
        TimeSpan left = login.Lifetime;
        while (left > TimeSpan.Zero)
        {
            long start = time.GetTimestamp();
            TimeSpan pause = TimeSpan.FromTicks(Math.Clamp((left * Share).Ticks, LeastPause.Ticks, LongestPause.Ticks));
            await ((Task)link.Broken).WaitAsync(pause, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (link.IsBroken)
            {
                return;
            }

            // Without a token now, there may be one before the login ends.
            left = await login.ProveAgainAsync() is { } message ? await ProveAsync(link, login.Mechanism, message) : left - time.GetElapsedTime(start);
        }
    }

    /// <summary>Returns how long the login holds then; nothing if for ever, or if it was refused and the other side ends the link.</summary>
    private static async Task<TimeSpan> ProveAsync(PeerLink link, string mechanism, byte[] message)
    {
        (Task<PeerAnswer<SaslHandshakeResponse>> choosing, Task<PeerAnswer<SaslAuthenticateResponse>> proving) = link.AskTogetherAsync(
            new SaslHandshakeRequest { Mechanism = mechanism }, HandshakeVersion, new SaslAuthenticateRequest { AuthBytes = message }, AuthenticateVersion);
        using PeerAnswer<SaslHandshakeResponse> chosen = await choosing;
        using PeerAnswer<SaslAuthenticateResponse> proved = await proving;
        if (!proved.IsAnswered)
        {
            return TimeSpan.Zero;
        }

        if (proved.Response.AuthBytes.Length > 0)
        {
            // Nothing else is taken after such an answer, so that the next request would be lost.
            link.Break("it refused this node's next token");
            return TimeSpan.Zero;
        }

        return proved.Response.ErrorCode == ErrorCode.None ? TimeSpan.FromMilliseconds(proved.Response.SessionLifetimeMs) : TimeSpan.Zero;
    }
}
