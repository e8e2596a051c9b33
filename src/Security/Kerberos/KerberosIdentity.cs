using Compat.Security.Jaas;

namespace Compat.Security.Kerberos;

/// <summary>A node's Kerberos principal and keytab, from its Krb5LoginModule.</summary>
public sealed class KerberosIdentity
{
    /// <summary>The SASL mechanism's name.</summary>
    public const string Mechanism = "GSSAPI";

    /// <summary>The login module's class.</summary>
    public const string Module = "Krb5LoginModule";

    private readonly string _service;

    /// <param name="module">The login module.</param>
    /// <param name="service">sasl.kerberos.service.name; null if it is not set.</param>
    /// <exception cref="FormatException">The module names no principal or keytab.</exception>
    public KerberosIdentity(JaasEntry module, string? service)
    {
        Principal = module.Options.GetValueOrDefault("principal") is { Length: > 0 } principal ? principal : throw Missing("principal");
        Keytab = KeytabOf(module) ?? throw Missing("keyTab");
        _service = service is { Length: > 0 } ? service : module.Options.GetValueOrDefault("serviceName") ?? Principal.Split('/', '@')[0];

        static FormatException Missing(string option) => new($"{Module} needs the option {option}; a ticket cache or a password is not supported");
    }

    /// <summary>The name, such as kafka/broker.example@EXAMPLE.</summary>
    public string Principal { get; }

    /// <summary>The path of the file with its keys.</summary>
    public string Keytab { get; }

    /// <summary>default_realm of krb5.conf; null if there is none.</summary>
    public static string? DefaultRealm => Gss.IsInstalled ? Gss.FindDefaultRealm() : null;

    /// <summary>Why Kerberos cannot work on this machine; null if it can.</summary>
    internal static string? MissingLibrary => Gss.IsInstalled ? null : "Kerberos needs Linux with MIT's library libgssapi_krb5.so.2, which the package libgssapi-krb5-2 has";

    /// <summary>Serializes logins to other nodes, so that an unresponsive KDC blocks only one thread.</summary>
    internal SemaphoreSlim Turn { get; } = new(1);

    /// <summary>The path in a module's option keyTab, which may be a file: URL; null if it has none.</summary>
    public static string? KeytabOf(JaasEntry module) => module.Options.GetValueOrDefault("keyTab") is not { Length: > 0 } path ? null
        : path.StartsWith("file:", StringComparison.OrdinalIgnoreCase) ? path["file:".Length..] : path;

    /// <summary>Why no client can log in now; null if the keytab has the principal's keys and the replay cache is writable.</summary>
    public string? FindProblem()
    {
        if (MissingLibrary is { } missing)
        {
            return missing;
        }

        try
        {
            nint credentials = Gss.Acquire(Principal, Keytab, isClient: false);
            _ = Gss.ReleaseCredentials(out _, ref credentials);
            return KerberosEnvironment.FindReplayCacheProblem();
        }
        catch (KerberosException e)
        {
            return e.Message;
        }
    }

    /// <summary>The principal of the node at a host, in this node's realm. The host is not looked up, because reverse DNS in a container gives another name.</summary>
    internal string PrincipalAt(string host) => $"{_service}/{host.ToLowerInvariant()}{(Principal.LastIndexOf('@') is >= 0 and var at ? Principal[at..] : "")}";
}
