using System.Runtime.InteropServices;
using System.Text;
using Compat.Platform;

namespace Compat.Security.Kerberos;

/// <summary>One side of a Kerberos login. It is a handle, because a client may disconnect midway. Its methods throw
/// <see cref="KerberosException"/>.</summary>
internal sealed class KerberosContext(KerberosIdentity own) : SafeHandle(0, ownsHandle: true)
{
    /// <summary>The security layer of RFC 4752 that adds nothing to later messages. Kafka has no other one.</summary>
    public const byte NoSecurityLayer = 1;

    private nint _credentials;

    public override bool IsInvalid => handle == 0 && _credentials == 0;

    /// <summary>Whether the peer has proved its identity.</summary>
    public bool IsEstablished { get; private set; }

    /// <summary>The client's principal, once an accepted context is established.</summary>
    public string? Client { get; private set; }

    /// <summary>Answers a client's token. Each login reads the keytab, so new keys need no restart.</summary>
    public unsafe byte[] Accept(ReadOnlySpan<byte> token)
    {
        if (_credentials == 0)
        {
            _credentials = Gss.Acquire(own.Principal, own.Keytab, isClient: false);
        }

        fixed (byte* data = token)
        {
            int major = Gss.AcceptContext(out int minor, ref handle, _credentials, new Gss.Buffer(data, token.Length), 0, out nint client, 0, out Gss.Buffer output, 0, 0, 0);
            Client = major == 0 && Gss.DisplayName(out _, client, out Gss.Buffer name, 0) == 0 ? Encoding.UTF8.GetString(Gss.Take(ref name)) : null;
            _ = Gss.ReleaseName(out _, ref client);
            IsEstablished = Client is not null;
            return Finish(major, minor, ref output);
        }
    }

    /// <summary>The first token for a server. After a cancellation, the request to the KDC ends in the background.</summary>
    public async Task<byte[]> BeginAsync(string host, CancellationToken cancellation)
    {
        await own.Turn.WaitAsync(cancellation);

        // The reference keeps the handle alive if the caller disposes of it meanwhile.
        bool isReferenced = false;
        DangerousAddRef(ref isReferenced);
        Task<byte[]> token = BlockingCall.Start(() =>
        {
            try
            {
                return Initiate(host, []);
            }
            finally
            {
                DangerousRelease();
                own.Turn.Release();
            }
        });
        return await token.WaitAsync(cancellation);
    }

    /// <summary>The next token for a server. The first call blocks while it asks the KDC for tickets.</summary>
    public unsafe byte[] Initiate(string host, ReadOnlySpan<byte> token)
    {
        const int MutualAuthentication = 2;
        const int Integrity = 32;
        if (_credentials == 0)
        {
            _credentials = Gss.Acquire(own.Principal, own.Keytab, isClient: true);
        }

        nint target = Gss.NameOf(own.PrincipalAt(host));
        fixed (byte* data = token)
        {
            int major = Gss.InitiateContext(
                out int minor, _credentials, ref handle, target, 0, MutualAuthentication | Integrity, 0, 0, new Gss.Buffer(data, token.Length), 0, out Gss.Buffer output, 0, 0);
            _ = Gss.ReleaseName(out _, ref target);
            IsEstablished = major == 0;
            return Finish(major, minor, ref output);
        }
    }

    /// <summary>The signed message that offers or chooses <see cref="NoSecurityLayer"/>.</summary>
    public unsafe byte[] WriteLayer()
    {
        byte* layer = stackalloc byte[] { NoSecurityLayer, 0, 0, 0 };
        return Finish(Gss.Wrap(out int minor, handle, 0, 0, new Gss.Buffer(layer, sizeof(int)), 0, out Gss.Buffer output), minor, ref output);
    }

    /// <summary>The security layers in the other side's signed message, as bits.</summary>
    public unsafe byte ReadLayers(ReadOnlySpan<byte> message)
    {
        fixed (byte* data = message)
        {
            byte[] content = Finish(Gss.Unwrap(out int minor, handle, new Gss.Buffer(data, message.Length), out Gss.Buffer output, 0, 0), minor, ref output);
            if (content.Length < sizeof(int))
            {
                throw new KerberosException("the choice of a security layer is too short");
            }

            return content[0];
        }
    }

    protected override bool ReleaseHandle()
    {
        _ = Gss.DeleteContext(out _, ref handle, 0);
        _ = Gss.ReleaseCredentials(out _, ref _credentials);
        return true;
    }

    private byte[] Finish(int major, int minor, ref Gss.Buffer output)
    {
        byte[] bytes = Gss.Take(ref output);
        Gss.Check(major, minor);
        GC.KeepAlive(this);
        return bytes;
    }
}
