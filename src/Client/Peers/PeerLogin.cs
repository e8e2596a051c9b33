using Compat.Platform;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Peers;

/// <summary>
/// Reauthenticates a link between its requests, before its SASL session expires. A node whose connection breaks counts as down, so the link
/// must outlive the session.
/// </summary>
internal static class PeerLogin
{
    /// <summary>The fraction of the session's lifetime after which the link reauthenticates.</summary>
    internal const double Share = 0.85;

    private const short HandshakeVersion = 1;
    private const short AuthenticateVersion = 1;

    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromDays(1);

    /// <summary>Reauthenticates until the link breaks or the session no longer expires. Never throws.</summary>
    public static async Task KeepAsync(PeerLink link, IRenewableLogin login, TimeProvider time)
    {
        TimeSpan left = login.Lifetime;
        while (left > TimeSpan.Zero)
        {
            long start = time.GetTimestamp();
            TimeSpan pause = TimeSpan.FromTicks(Math.Clamp((left * Share).Ticks, MinPause.Ticks, MaxPause.Ticks));
            await ((Task)link.Broken).WaitAsync(pause, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (link.IsBroken)
            {
                return;
            }

            // If no token is available now, retry before the session expires.
            left = await login.ReauthenticationMessageAsync() is { } message ? await ReauthenticateAsync(link, login.Mechanism, message) : left - time.GetElapsedTime(start);
        }
    }

    /// <summary>Returns the new session's lifetime; zero if it is unlimited, or if the login was rejected and the link is closed.</summary>
    private static async Task<TimeSpan> ReauthenticateAsync(PeerLink link, string mechanism, byte[] message)
    {
        (Task<PeerResult<SaslHandshakeResponse>> choosing, Task<PeerResult<SaslAuthenticateResponse>> proving) = link.AskTogetherAsync(
            new SaslHandshakeRequest { Mechanism = mechanism }, HandshakeVersion, new SaslAuthenticateRequest { AuthBytes = message }, AuthenticateVersion);
        using PeerResult<SaslHandshakeResponse> chosen = await choosing;
        using PeerResult<SaslAuthenticateResponse> proved = await proving;
        if (!proved.IsAnswered)
        {
            return TimeSpan.Zero;
        }

        if (proved.Response.AuthBytes.Length > 0)
        {
            // After an error challenge the peer accepts only its acknowledgement, so the next request would be lost.
            link.Break("it refused this node's next token");
            return TimeSpan.Zero;
        }

        return proved.Response.ErrorCode == ErrorCode.None ? TimeSpan.FromMilliseconds(proved.Response.SessionLifetimeMs) : TimeSpan.Zero;
    }
}
