using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Security.Tls;

namespace Compat.Brokers.Security;

/// <summary>The TLS and SASL of one listener. Changed settings apply to the next connection.</summary>
/// <param name="tls">Its TLS settings; null without encryption.</param>
/// <param name="sasl">Its current SASL mechanisms; null without SASL.</param>
/// <param name="versions">Answers ApiVersions before the login.</param>
internal sealed class ListenerSecurity(TlsSettings? tls, Func<SaslServer>? sasl, VersionsAnswer versions) : IListenerSecurity
{
    /// <inheritdoc/>
    public IByteChannel Protect(IByteChannel channel) => tls is null ? channel : new TlsChannel(channel, tls);

    /// <inheritdoc/>
    public ValueTask<bool> LogInAsync(Connection connection, IByteChannel channel, FrameReader reader) =>
        sasl is null ? new ValueTask<bool>(true) : new SaslLogin(sasl, versions, connection, channel, reader).RunAsync();
}
