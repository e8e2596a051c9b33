using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Client.Peers;

/// <summary>
/// Reauthenticates a link between its requests, before its SASL session expires. A node whose connection breaks counts as down, so the link
/// must outlive the session.
/// </summary>
internal sealed class PeerLogin(PeerLink link, IRenewableLogin login, TimeProvider time) : ILoginChannel
{
    // The fraction of a session after which the link reauthenticates.
    private const double RenewalShare = 0.85;

    // The fraction after which requests wait for a late renewal, because they could arrive after the session's end.
    private const double UsableShare = 0.9;

    // Kafka refuses more frequent reauthentications.
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);

    // Requests keep flowing for as long as possible while an identity provider is down.
    private static readonly TimeSpan MaxMargin = TimeSpan.FromSeconds(1);

    private bool _hasAsked;

    /// <summary>Reauthenticates until the link breaks or the session no longer expires. Never throws.</summary>
    public async Task KeepAsync()
    {
        try
        {
            var session = new LoginResult(null, login.Lifetime);
            while (session.Problem is null)
            {
                link.BeginSession(Longer(session.Lifetime * UsableShare, session.Lifetime - MaxMargin));
                if (session.Lifetime == TimeSpan.Zero)
                {
                    return;
                }

                session = await RenewWithinAsync(session.Lifetime);
            }

            link.Break($"reauthentication failed: {session.Problem}");
        }
        catch (Exception e)
        {
            // Otherwise the held requests would wait until their timeouts.
            link.Break($"reauthentication failed: {e.Message}");
        }
    }

    /// <inheritdoc/>
    public async Task<TResponse> AskAsync<TResponse>(IRequest<TResponse> request, short version)
        where TResponse : class, IWireMessage<TResponse>
    {
        _hasAsked = true;

        // The response keeps its frame, which the garbage collector frees.
        PeerResult<TResponse> answer = await link.AskForLoginAsync(request, version);
        if (!answer.IsAnswered)
        {
            throw new IOException(answer.Reason);
        }

        return answer.Response;
    }

    private static TimeSpan Longer(TimeSpan first, TimeSpan second) => first > second ? first : second;

    /// <summary>Renews a session near its end. An attempt that got no token or ticket is repeated while the session lasts.</summary>
    private async Task<LoginResult> RenewWithinAsync(TimeSpan lifetime)
    {
        long start = time.GetTimestamp();
        _hasAsked = false;
        while (true)
        {
            TimeSpan left = lifetime - time.GetElapsedTime(start);
            await link.DelayAsync(Longer(left * RenewalShare, MinPause));
            if (link.IsBroken)
            {
                return new LoginResult(await link.Broken);
            }

            LoginResult result = await login.RenewAsync(this);
            if (_hasAsked || time.GetElapsedTime(start) >= lifetime)
            {
                return result;
            }
        }
    }
}
