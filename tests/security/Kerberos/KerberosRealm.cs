namespace Compat.Security.Tests.Kerberos;

/// <summary>Debian's MIT KDC on a loopback port, with a keytab for the brokers and one for each user. It starts with the first test that needs it.</summary>
public sealed class KerberosRealm : IDisposable
{
    public const string Broker = "kafka/localhost@COMPAT.TEST";

    private readonly HeldPorts _port = new(1);
    private readonly TemporaryDirectory _directory = new();
    private ChildProcess? _kdc;

    public string Config => PathOf("krb5.conf");

    public string Kdc => $"127.0.0.1:{_port[0]}";

    private Dictionary<string, string> Variables => new() { ["KRB5_CONFIG"] = Config, ["KRB5_KDC_PROFILE"] = Config };

    public string PathOf(string file) => Path.Combine(_directory.Path, file);

    /// <summary>Without the packages the test is skipped, unless COMPAT_REQUIRE_CLIENTS is 1.</summary>
    public async Task RequireAsync()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The test needs MIT Kerberos on Linux.");
        Programs.Require("/usr/sbin/kadmin.local", "/usr/sbin/kdb5_util", "/usr/sbin/krb5kdc", "kinit", "kcat");
        RequireSaslPlugin();

        _kdc ??= await StartAsync();
        _kdc.Watch();
        await Wait.UntilAsync(
            async () => (await ChildProcess.RunAsync("kinit", ["-k", "-t", PathOf("alice.keytab"), "-c", "MEMORY:probe", "alice"], Variables))?.ExitCode == 0,
            () => Task.FromResult($"the KDC serves; {_kdc.Evidence}"));
    }

    /// <summary>Runs kcat with a user's keytab, and returns all that it prints.</summary>
    public async Task<string> KcatAsync(string user, int port, params string[] arguments)
    {
        (_, string output, string error) = (await ChildProcess.RunAsync("kcat", KcatArguments(port, arguments), KcatVariables(user)))!.Value;
        return output + error;
    }

    /// <summary>Waits until kcat reports a refused login. It would go on trying until its time-out.</summary>
    public async Task AssertRefusedAsync(string user, int port, params string[] arguments)
    {
        using ChildProcess kcat = ChildProcess.Start("kcat", KcatArguments(port, ["-C", "-t", "a", .. arguments]), environment: KcatVariables(user)).Watch();
        await Wait.UntilAsync(
            () => kcat.ErrorText.Contains("invalid credentials with SASL mechanism GSSAPI", StringComparison.Ordinal), () => $"the login is refused; {kcat.Evidence}");
    }

    public void Dispose()
    {
        _kdc?.Dispose();
        _directory.Dispose();
        _port.Dispose();
    }

    // kcat starts without the plugin, and fails only at the login.
    private static void RequireSaslPlugin()
    {
        string[] folders = ["/usr/lib", "/usr/lib64", .. Directory.GetDirectories("/usr/lib", "*-linux-*")];
        if (!folders.Any(folder => File.Exists(Path.Combine(folder, "sasl2", "libgssapiv2.so"))))
        {
            Programs.Missing("The GSSAPI plugin of libsasl2", "install libsasl2-modules-gssapi-mit");
        }
    }

    private static string[] KcatArguments(int port, string[] arguments)
    {
        string[] settings = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanisms=GSSAPI", "sasl.kerberos.min.time.before.relogin=0", "broker.address.family=v4"];
        return ["-b", $"localhost:{port}", "-m", "60", .. settings.SelectMany(setting => new[] { "-X", setting }), .. arguments];
    }

    private Dictionary<string, string> KcatVariables(string user) => new(Variables) { ["KRB5_CLIENT_KTNAME"] = PathOf($"{user}.keytab"), ["KRB5CCNAME"] = "MEMORY:kcat" };

    private async Task<ChildProcess> StartAsync()
    {
        await File.WriteAllTextAsync(Config, $$"""
            [libdefaults]
            default_realm = COMPAT.TEST
            dns_lookup_kdc = false
            dns_canonicalize_hostname = false
            qualify_shortname = ""
            udp_preference_limit = 1
            [kdcdefaults]
            kdc_listen = ""
            kdc_tcp_listen = {{Kdc}}
            [realms]
            COMPAT.TEST = {
              kdc = {{Kdc}}
              database_name = {{PathOf("principals")}}
              key_stash_file = {{PathOf("stash")}}
            }

            """);
        await RunAsync("kdb5_util", "create", "-s", "-P", "master");
        foreach ((string principal, string file) in new[] { (Broker, "broker"), ("other/localhost", "other"), ("alice", "alice"), ("etl/host-7", "etl") })
        {
            await RunAsync("kadmin.local", "addprinc", "-randkey", principal);
            await RunAsync("kadmin.local", "ktadd", "-k", PathOf($"{file}.keytab"), principal);
        }

        return ChildProcess.Start("/usr/sbin/krb5kdc", ["-n"], environment: Variables);
    }

    private async Task RunAsync(string tool, params string[] arguments)
    {
        (int exitCode, _, string error) = (await ChildProcess.RunAsync($"/usr/sbin/{tool}", arguments, Variables))!.Value;
        Assert.True(exitCode == 0, error);
    }
}
