using System.Runtime.InteropServices;
using System.Text;

namespace Compat.Security.Kerberos;

/// <summary>
/// The GSS-API (RFC 2744) of MIT Kerberos, which is loaded at the first call. .NET's NegotiateAuthentication takes its keytab from the process's
/// environment, but each listener has its own.
/// </summary>
internal static unsafe partial class Gss
{
    public const int ContinueNeeded = 1;

    private const string Library = "libgssapi_krb5.so.2";
    private const string Krb5 = "libkrb5.so.3";

    /// <summary>Whether this machine has the library.</summary>
    public static bool IsInstalled => NativeLibrary.TryLoad(Library, out _);

    /// <summary>The object identifier 1.2.840.113554.1.2.2. Credentials have no other mechanism, so a client cannot negotiate a weaker one.</summary>
    private static ReadOnlySpan<byte> KerberosOid => [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x12, 0x01, 0x02, 0x02];

    /// <summary>default_realm of krb5.conf; null if it has none.</summary>
    public static string? FindDefaultRealm()
    {
        if (CreateLibraryContext(out nint context) != 0)
        {
            return null;
        }

        string? realm = GetDefaultRealm(context, out nint text) == 0 ? Marshal.PtrToStringUTF8(text) : null;
        FreeDefaultRealm(context, text);
        FreeLibraryContext(context);
        return realm;
    }

    /// <summary>A value in the section libdefaults of krb5.conf; null if it has none.</summary>
    public static string? FindDefault(string name)
    {
        if (CreateLibraryContext(out nint context) != 0)
        {
            return null;
        }

        string? value = null;
        if (GetProfile(context, out nint profile) == 0)
        {
            if (GetProfileString(profile, "libdefaults", name, 0, 0, out nint text) == 0)
            {
                value = Marshal.PtrToStringUTF8(text);
                ReleaseProfileString(text);
            }

            ReleaseProfile(profile);
        }

        FreeLibraryContext(context);
        return value;
    }

    /// <summary>A principal's name, which the caller releases.</summary>
    public static nint NameOf(string principal)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(principal);
        fixed (byte* data = bytes)
        {
            Check(ImportName(out int minor, new Buffer(data, bytes.Length), 0, out nint name), minor);
            return name;
        }
    }

    /// <summary>Credentials from a keytab, which the caller releases.</summary>
    /// <param name="principal">The principal that owns them.</param>
    /// <param name="keytab">The file with the keys.</param>
    /// <param name="isClient">Whether they are for logins to other nodes. That may contact the KDC, and caches the tickets in memory.</param>
    public static nint Acquire(string principal, string keytab, bool isClient)
    {
        const int Initiate = 1;
        const int Accept = 2;
        string[] entries = isClient ? ["client_keytab", $"FILE:{keytab}", "ccache", $"MEMORY:{principal}:{keytab}"] : ["keytab", $"FILE:{keytab}"];
        nint name = NameOf(principal);
        nint* texts = stackalloc nint[4];
        for (int i = 0; i < entries.Length; i++)
        {
            texts[i] = Marshal.StringToCoTaskMemUTF8(entries[i]);
        }

        fixed (byte* oid = KerberosOid)
        {
            var mechanism = new Buffer(oid, KerberosOid.Length);
            int major = AcquireFrom(out int minor, name, 0, new Buffer(&mechanism, 1), isClient ? Initiate : Accept, new Buffer(texts, entries.Length / 2), out nint credentials, 0, 0);
            for (int i = 0; i < entries.Length; i++)
            {
                Marshal.FreeCoTaskMem(texts[i]);
            }

            _ = ReleaseName(out _, ref name);
            Check(major, minor);
            return credentials;
        }
    }

    /// <summary>Copies a buffer of the library and releases it.</summary>
    public static byte[] Take(ref Buffer buffer)
    {
        byte[] bytes = new ReadOnlySpan<byte>(buffer.Data, (int)buffer.Length).ToArray();
        _ = ReleaseBuffer(out _, ref buffer);
        return bytes;
    }

    /// <exception cref="KerberosException">The status is an error.</exception>
    public static void Check(int major, int minor)
    {
        const int GssCode = 1;
        const int MechanismCode = 2;
        const int Failure = 13 << 16;
        if (major is not (0 or ContinueNeeded))
        {
            // Only the general failure needs the mechanism's code. For other errors it may be meaningless.
            throw new KerberosException(major == Failure ? Describe(minor, MechanismCode)
                : minor == 0 ? Describe(major, GssCode)
                : $"{Describe(major, GssCode)} ({Describe(minor, MechanismCode)})");
        }
    }

    [LibraryImport(Library, EntryPoint = "gss_accept_sec_context")]
    public static partial int AcceptContext(
        out int minor, ref nint context, nint credentials, in Buffer input, nint bindings, out nint client, nint mechanism, out Buffer output, nint flags, nint seconds, nint delegated);

    [LibraryImport(Library, EntryPoint = "gss_init_sec_context")]
    public static partial int InitiateContext(
        out int minor, nint credentials, ref nint context, nint target, nint mechanism, int flags, int seconds, nint bindings, in Buffer input, nint actualMechanism, out Buffer output,
        nint actualFlags, nint actualSeconds);

    [LibraryImport(Library, EntryPoint = "gss_wrap")]
    public static partial int Wrap(out int minor, nint context, int encrypts, int quality, in Buffer input, nint isEncrypted, out Buffer output);

    [LibraryImport(Library, EntryPoint = "gss_unwrap")]
    public static partial int Unwrap(out int minor, nint context, in Buffer input, out Buffer output, nint isEncrypted, nint quality);

    [LibraryImport(Library, EntryPoint = "gss_display_name")]
    public static partial int DisplayName(out int minor, nint name, out Buffer text, nint type);

    [LibraryImport(Library, EntryPoint = "gss_delete_sec_context")]
    public static partial int DeleteContext(out int minor, ref nint context, nint output);

    [LibraryImport(Library, EntryPoint = "gss_release_cred")]
    public static partial int ReleaseCredentials(out int minor, ref nint credentials);

    [LibraryImport(Library, EntryPoint = "gss_release_name")]
    public static partial int ReleaseName(out int minor, ref nint name);

    private static string Describe(int status, int kind)
    {
        int more = 0;
        _ = DisplayStatus(out _, status, kind, 0, ref more, out Buffer text);
        return Encoding.UTF8.GetString(Take(ref text));
    }

    [LibraryImport(Library, EntryPoint = "gss_import_name")]
    private static partial int ImportName(out int minor, in Buffer text, nint type, out nint name);

    [LibraryImport(Library, EntryPoint = "gss_acquire_cred_from")]
    private static partial int AcquireFrom(out int minor, nint name, int seconds, in Buffer mechanisms, int usage, in Buffer store, out nint credentials, nint actualMechanisms, nint actualSeconds);

    [LibraryImport(Library, EntryPoint = "gss_display_status")]
    private static partial int DisplayStatus(out int minor, int status, int kind, nint mechanism, ref int more, out Buffer text);

    [LibraryImport(Library, EntryPoint = "gss_release_buffer")]
    private static partial int ReleaseBuffer(out int minor, ref Buffer buffer);

    [LibraryImport(Krb5, EntryPoint = "krb5_init_context")]
    private static partial int CreateLibraryContext(out nint context);

    [LibraryImport(Krb5, EntryPoint = "krb5_get_default_realm")]
    private static partial int GetDefaultRealm(nint context, out nint realm);

    [LibraryImport(Krb5, EntryPoint = "krb5_free_default_realm")]
    private static partial void FreeDefaultRealm(nint context, nint realm);

    [LibraryImport(Krb5, EntryPoint = "krb5_get_profile")]
    private static partial int GetProfile(nint context, out nint profile);

    [LibraryImport(Krb5, EntryPoint = "profile_get_string", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint GetProfileString(nint profile, string section, string name, nint subname, nint fallback, out nint text);

    [LibraryImport(Krb5, EntryPoint = "profile_release_string")]
    private static partial void ReleaseProfileString(nint text);

    [LibraryImport(Krb5, EntryPoint = "profile_release")]
    private static partial void ReleaseProfile(nint profile);

    [LibraryImport(Krb5, EntryPoint = "krb5_free_context")]
    private static partial void FreeLibraryContext(nint context);

    /// <summary>A count and a pointer. On little-endian machines, buffers, object identifiers and sets all have this layout.</summary>
    public readonly struct Buffer(void* data, int length)
    {
        public readonly nint Length = length;
        public readonly void* Data = data;
    }
}
