using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Security;

/// <summary>
/// A session that expires after connections.max.reauth.ms or with the client's token, unless the client reauthenticates on the same connection (KIP-368). It
/// may do so at any time, with no other request between SaslHandshake and SaslAuthenticate. The owner of a delegation token can also expire it early.
/// </summary>
internal sealed class SaslSession(Func<SaslServer> server, Principal principal, TimeSpan lifetime, string? tokenId) : IClientSession
{
    private long _since = server().Time.GetTimestamp();
    private TimeSpan? _lifetime = lifetime;
    private string? _tokenId = tokenId;
    private SaslConversation? _renewal;

    /// <inheritdoc/>
    public string? Refuse(ApiKey key)
    {
        if (_renewal is not null && key != ApiKey.SaslAuthenticate)
        {
            return $"it sent {key} during reauthentication";
        }

        if (key is ApiKey.SaslHandshake or ApiKey.SaslAuthenticate || !IsOver)
        {
            return null;
        }

        return SaslReply.ExpiryReason;
    }

    private bool IsOver => (_lifetime is { } most && server().Time.GetElapsedTime(_since) > most) || (_tokenId is not null && !server().IsToken(_tokenId));

    /// <summary>Whether the last login was by a delegation token.</summary>
    public bool IsTokenAuthenticated => _tokenId is not null;

    /// <summary>Starts a reauthentication. The second value is the reason to close the connection, or null.</summary>
    public async ValueTask<(SaslHandshakeResponse Response, CloseReason? Refusal)> ChooseAsync(SaslHandshakeRequest request)
    {
        var renewal = new SaslConversation(server(), principal);
        SaslHandshakeResponse response = await renewal.ChooseAsync(request.Mechanism);
        _renewal = renewal;
        return (response, renewal.Refusal);
    }

    /// <summary>Continues the reauthentication; null if none was started.</summary>
    public async ValueTask<(SaslAuthenticateResponse Response, CloseReason? Refusal)?> AnswerAsync(SaslAuthenticateRequest request)
    {
        if (_renewal is not { } renewal)
        {
            return null;
        }

        SaslAuthenticateResponse response = await renewal.AnswerAsync(request);
        if (renewal.Principal is not null)
        {
            _since = server().Time.GetTimestamp();
            _lifetime = renewal.Session;
            _tokenId = renewal.TokenId;
            _renewal = null;
        }

        return (response, renewal.Refusal);
    }
}
