using Compat.Brokers.Transport;
using Compat.Platform;
using Compat.Security.Tls;

namespace Compat.Brokers.Security;

/// <summary>What protects one listener. What a change of the settings replaces, the next connection finds.</summary>
/// <param name="tls">How it encrypts; null if it does not.</param>
/// <param name="sasl">How clients log in, as of now; null if they need not.</param>
/// <param name="versions">Answers ApiVersions before the login.</param>
internal sealed class ListenerSecurity(TlsSettings? tls, Func<SaslServer>? sasl, VersionsAnswer versions) : IListenerSecurity
{
    /// <inheritdoc/>
    public IByteChannel Protect(IByteChannel channel) => tls is null ? channel : new TlsChannel(channel, tls);

    /// <inheritdoc/>
    public ValueTask<bool> LogInAsync(Connection connection, IByteChannel channel, FrameReader reader) =>
        sasl is null ? new ValueTask<bool>(true) : new SaslLogin(sasl, versions, connection, channel, reader).RunAsync();
}
