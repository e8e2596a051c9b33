using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Compat.Platform.Files;
using Compat.Security.Tls;
using Compat.Server.Commands;
using Compat.Server.Tests.Hosting;
using Compat.Tools.Tests;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Server.Tests.Security;

/// <summary><c>compat --secure --user NAME:PASSWORD</c>, and the certificates that it makes.</summary>
[Trait("Needs", "Time")]
public sealed class SecureStartTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("compat-secure-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task One_line_starts_a_broker_that_encrypts_and_lets_in_only_its_users()
    {
        Dictionary<string, string> environment = new() { ["COMPAT_DATA_HOME"] = _directory.FullName };
        using ServerProcess process = ServerProcess.Start(["--secure", "--user", "alice:s:ecret", "--ephemeral", "--override", "listeners=SASL_SSL://localhost:0"], environment);
        await process.UntilAsync(() => process.Output.Any(line => line.Contains("librdkafka: ", StringComparison.Ordinal)), "a line for librdkafka");

        string authority = Assert.Single(Directory.GetFiles(_directory.FullName, "ca.pem", SearchOption.AllDirectories));
        Assert.Contains(process.Output, line => line.Contains(authority, StringComparison.Ordinal) && line.Contains("sasl.username=alice", StringComparison.Ordinal));
        Assert.DoesNotContain(process.Output.Concat(process.Errors), line => line.Contains("s:ecret", StringComparison.Ordinal));
        using SslStream client = await ConnectAsync(process.Port, authority);
        Assert.Equal(SystemFeatures.NewestTls, client.SslProtocol);
        await AssertRedriveAsync("there is no topic nowhere", process.Port, authority, "s:ecret");
        await AssertRedriveAsync("login", process.Port, authority, "other");
        const UnixFileMode OnlyOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(Path.GetDirectoryName(authority)!) == OnlyOwner);
        foreach (string file in Directory.GetFiles(Path.GetDirectoryName(authority)!))
        {
            // A container may mount this file, and run as another user.
            UnixFileMode others = file == authority ? UnixFileMode.GroupRead | UnixFileMode.OtherRead : UnixFileMode.None;
            Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite | others), file);
        }
    }

    [Fact]
    public async Task A_start_that_replaces_the_authority_warns()
    {
        Dictionary<string, string> environment = new() { ["COMPAT_DATA_HOME"] = _directory.FullName };
        string[] arguments = ["--secure", "--user", "alice:secret", "--ephemeral", "--port", "0"];
        using (ServerProcess first = ServerProcess.Start(arguments, environment))
        {
            await first.ReadyAsync();
        }

        string authority = Assert.Single(Directory.GetFiles(_directory.FullName, "ca.pem", SearchOption.AllDirectories));
        await File.WriteAllTextAsync(authority, "", TestContext.Current.CancellationToken);
        using ServerProcess second = ServerProcess.Start(arguments, environment);
        await second.ReadyAsync();

        Assert.Contains(second.Output, line => line.Contains($"Clients with a copy of {authority} need the new file", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Users_come_from_a_file_and_a_variable_and_no_password_stays_in_the_process_list()
    {
        string file = Path.Combine(_directory.FullName, "users");
        await File.WriteAllTextAsync(file, "# users\r\n\r\nalice:from-file \r\n", Encoding.Unicode, TestContext.Current.CancellationToken);
        Dictionary<string, string> environment = new()
        {
            ["COMPAT_DATA_HOME"] = _directory.FullName,
            ["COMPAT_USERS"] = "bob:from-variable",
            ["KAFKA_LISTENERS"] = "PLAINTEXT://localhost:1",
        };
        string[] secrets = ["--user", "carol:sécret", "--user=dan:secret", "--override", "delegation.token.secret.key=se=cret"];
        using ServerProcess process = ServerProcess.Start(["--secure", "--users-file", file, .. secrets, "--ephemeral", "--port", "0"], environment);
        await process.UntilAsync(() => process.Output.Any(line => line.Contains("librdkafka: ", StringComparison.Ordinal)), "a line for librdkafka");

        Assert.Contains(process.Output, line => line.EndsWith("write SASL_SSL://localhost:1 to listen there", StringComparison.Ordinal));
        Assert.Contains("security.protocol=SASL_SSL", process.Output);
        string authority = Assert.Single(Directory.GetFiles(_directory.FullName, "ca.pem", SearchOption.AllDirectories));
        await AssertRedriveAsync("there is no topic nowhere", process.Port, authority, "from-file");
        await AssertRedriveAsync("there is no topic nowhere", process.Port, authority, "from-variable", "bob");
        await AssertRedriveAsync("there is no topic nowhere", process.Port, authority, "secret", "dan");

        await File.WriteAllTextAsync(file, "erin:added", TestContext.Current.CancellationToken);
        await process.UntilAsync(() => process.Output.Any(line => line.Contains("users file has changed", StringComparison.Ordinal)), "the reload");
        await AssertRedriveAsync("there is no topic nowhere", process.Port, authority, "added", "erin");
        await AssertRedriveAsync("Invalid username or password", process.Port, authority, "from-file");
        if (OperatingSystem.IsLinux())
        {
            string shown = (await File.ReadAllTextAsync($"/proc/{process.Id}/cmdline", TestContext.Current.CancellationToken)).Replace('\0', ' ');
            Assert.EndsWith("--user carol:******* --user=dan:****** --override delegation.token.secret.key=******* --ephemeral --port 0 ", shown, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_users_file_that_is_empty_at_the_start_is_watched_too()
    {
        string file = Path.Combine(_directory.FullName, "users");
        await File.WriteAllTextAsync(file, "", TestContext.Current.CancellationToken);
        Dictionary<string, string> environment = new() { ["COMPAT_DATA_HOME"] = _directory.FullName };
        string[] arguments = ["--secure", "--users-file", file, "--user", "alice:secret", "--ephemeral", "--port", "0"];
        using ServerProcess process = ServerProcess.Start(arguments, environment);
        await process.ReadyAsync();

        await File.WriteAllTextAsync(file, "erin:added", TestContext.Current.CancellationToken);

        await process.UntilAsync(() => process.Output.Any(line => line.Contains("against 2 user", StringComparison.Ordinal)), "the reload");
    }

    [Fact]
    public async Task The_metrics_of_a_secured_container_need_a_login_over_TLS_and_its_health_does_not()
    {
        Dictionary<string, string> environment = new()
        {
            ["DOTNET_RUNNING_IN_CONTAINER"] = "true",
            ["KAFKA_LOG_DIRS"] = Path.Combine(_directory.FullName, "volume"),
            ["KAFKA_LISTENERS"] = "SASL_SSL://localhost:0",
        };
        string[] arguments = ["--secure", "--user", "alice:secret", "--override", "metrics.port=0"];
        using ServerProcess process = ServerProcess.Start(arguments, environment);
        await process.ReadyAsync();
        string port = Regex.Match(process.ReadyLine, @"health on port (\d+)").Groups[1].Value;
        SslClientAuthenticationOptions tls = new() { CertificateChainPolicy = TrustOf(Path.Combine(environment["KAFKA_LOG_DIRS"], "ca.pem")) };
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = tls });

        Assert.Equal(HttpStatusCode.OK, await GetAsync("/health/live", login: null, "http"));
        foreach (string page in (string[])["/metrics", "/public_metrics", "/groups"])
        {
            Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync(page, login: null));
            Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync(page, "alice:wrong"));
            Assert.Equal(HttpStatusCode.OK, await GetAsync(page, "alice:secret"));
            Assert.Equal(HttpStatusCode.Forbidden, await GetAsync(page, "alice:secret", "http"));
        }

        await process.UntilAsync(() => process.Output.Concat(process.Errors).Any(line => line.Contains("on metrics.port", StringComparison.Ordinal)), "the failed login");

        async Task<HttpStatusCode> GetAsync(string page, string? login, string scheme = "https")
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"{scheme}://localhost:{port}{page}");
            request.Headers.Authorization = login is null ? null : new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
            using HttpResponseMessage response = await http.SendAsync(request, TestContext.Current.CancellationToken);
            return response.StatusCode;
        }
    }

    [Fact]
    public void A_malformed_line_of_a_users_file_is_named_and_not_repeated()
    {
        Assert.Equal([("a", "b:c #d"), ("e", "f")], SecureUsers.ParseLines(" a : b:c #d\t\r\n\n#x\re:f", "users"));
        FormatException refusal = Assert.Throws<FormatException>(() => SecureUsers.ParseLines("a:b\r\n\r\nalice=secret", "users").ToList());
        Assert.Equal("line 3 of users is malformed; a user is NAME:PASSWORD", refusal.Message);
    }

    /// <summary>A container goes, and its volume stays. Other containers reach it by the name that it advertises.</summary>
    [Fact]
    public async Task In_a_container_the_certificates_are_on_the_volume_and_for_the_advertised_name()
    {
        string volume = Path.Combine(_directory.FullName, "volume");
        Dictionary<string, string> environment = new()
        {
            ["COMPAT_DATA_HOME"] = Path.Combine(_directory.FullName, "home"),
            ["DOTNET_RUNNING_IN_CONTAINER"] = "true",
            ["KAFKA_LOG_DIRS"] = volume,
            ["KAFKA_LISTENERS"] = "SASL_SSL://localhost:0",
            ["KAFKA_ADVERTISED_LISTENERS"] = "SASL_SSL://kafka.example:9092",
        };
        using ServerProcess process = ServerProcess.Start(["--secure", "--user", "alice:secret"], environment);
        await process.UntilAsync(() => process.Output.Any(line => line.Contains("librdkafka: ", StringComparison.Ordinal)), "a line for librdkafka");

        using SslStream client = await ConnectAsync(process.Port, Path.Combine(volume, "ca.pem"), "kafka.example");
        Assert.True(client.IsAuthenticated);
        Assert.False(Directory.Exists(environment["COMPAT_DATA_HOME"]));
    }

    /// <summary>Nobody knows the user by which the brokers log in at each other, and nobody has to name it.</summary>
    [Fact]
    public async Task A_cluster_with_access_rules_needs_no_rule_for_its_brokers()
    {
        string[] settings = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:alice", "listeners=SASL_SSL://localhost:0"];
        using ServerProcess process = ServerProcess.Start(
            ["--secure", "--user", "alice:secret", "--ephemeral", "--brokers", "3", .. settings.SelectMany(setting => new[] { "--override", setting })],
            new Dictionary<string, string> { ["COMPAT_DATA_HOME"] = _directory.FullName });

        await process.UntilAsync(() => process.Output.Any(line => line.Contains("librdkafka: ", StringComparison.Ordinal)), "a line for librdkafka");
    }

    [Fact]
    public async Task Brokers_that_start_together_have_one_authority()
    {
        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(() => new OwnAuthority(new SettingFiles(), _directory.FullName, TimeProvider.System).PrepareAsync(["localhost"]))));

        using X509Certificate2 trusted = X509CertificateLoader.LoadCertificateFromFile(Path.Combine(_directory.FullName, "ca.pem"));
        using X509Certificate2 server = X509CertificateLoader.LoadCertificateFromFile(Path.Combine(_directory.FullName, "server.pem"));
        using var chain = new X509Chain { ChainPolicy = { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck } };
        chain.ChainPolicy.CustomTrustStore.Add(trusted);
        Assert.True(chain.Build(server));
    }

    [Fact]
    public async Task A_machine_may_have_a_name_that_is_none_for_a_certificate()
    {
        var authority = new OwnAuthority(new SettingFiles(), _directory.FullName, TimeProvider.System);
        string[] names = ["localhost", "my_laptop", "Jürgens-Rechner", new string('x', 64), "a..b", "", "fe80::1%2"];
        await authority.PrepareAsync(names);
        string made = File.ReadAllText(authority.ServerFile);
        await authority.PrepareAsync(names);
        Assert.Equal(made, File.ReadAllText(authority.ServerFile));
    }

    [Theory]
    [InlineData("--user", "--secure")]
    [InlineData("--user NAME:PASSWORD", "--secure")]
    [InlineData("--user is NAME:PASSWORD", "--secure", "--user", "alice")]
    [InlineData("--user is NAME:PASSWORD", "--secure", "--user", ":secret")]
    [InlineData("--user NAME:PASSWORD", "--secure", "alice:secret")]
    [InlineData("unknown option --usr; did you mean --user?", "--usr=alice:secret", "--secure")]
    [InlineData("with --secure it has to be SASL_SSL://kafka:9092", "--secure", "--user", "alice:secret", "--override", "advertised.listeners=PLAINTEXT://kafka:9092")]
    [InlineData("it has to be SASL_SSL://localhost:9192", "--secure", "--user", "alice:secret", "--override", "LISTENERS=PLAINTEXT://localhost:9192")]
    [InlineData("it has to be SASL_SSL://:1,CONTROLLER://:2", "--secure", "--user", "alice:secret", "--override", "listeners=CONTROLLER://:2,OUTSIDE://:1,")]
    [InlineData("--secure", "--user", "alice:secret")]
    [InlineData("PLAINTEXT", "--secure", "--user", "alice:secret", "--ephemeral", "--override", "listeners=PLAINTEXT://localhost:0", "--override", "inter.broker.listener.name=PLAINTEXT")]
    public async Task A_secure_start_refuses_settings_that_admit_everybody_or_nobody(string expected, params string[] arguments)
    {
        using ServerProcess process = ServerProcess.Start(arguments, new Dictionary<string, string> { ["COMPAT_DATA_HOME"] = _directory.FullName });
        Assert.NotEqual(0, await process.ExitAsync());
        await process.UntilAsync(() => process.Errors.Concat(process.Output).Any(line => line.Contains(expected, StringComparison.Ordinal)), expected);
        Assert.DoesNotContain(process.Output.Concat(process.Errors), line => line.Contains("secret", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Certificates_are_kept_until_they_end_or_the_machine_has_another_name()
    {
        var time = new FakeTimeProvider(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
        var authority = new OwnAuthority(new SettingFiles(), _directory.FullName, time);
        async Task<(string Authority, string Server)> PrepareAsync(params string[] names)
        {
            await authority.PrepareAsync(names);
            return (File.ReadAllText(authority.AuthorityFile), File.ReadAllText(authority.ServerFile));
        }

        (string Authority, string Server) first = await PrepareAsync("localhost", "127.0.0.1");
        Assert.Equal(first, await PrepareAsync("localhost"));
        (string Authority, string Server) renamed = await PrepareAsync("localhost", "other");
        time.Advance(TimeSpan.FromDays(380));
        (string Authority, string Server) renewed = await PrepareAsync("localhost", "other");
        File.WriteAllText(authority.AuthorityFile, "broken");
        (string Authority, string Server) repaired = await PrepareAsync("localhost", "other");

        Assert.Equal([first.Authority, first.Authority], [renamed.Authority, renewed.Authority]);
        Assert.Equal(4, new HashSet<string> { first.Server, renamed.Server, renewed.Server, repaired.Server }.Count);
        Assert.NotEqual(first.Authority, repaired.Authority);
    }

    /// <summary>Its client takes the settings that Kafka's tools take.</summary>
    private async Task AssertRedriveAsync(string expected, int port, string authority, string password, string user = "alice")
    {
        string file = Path.Combine(_directory.FullName, "client.properties");
        await File.WriteAllTextAsync(file, $"""
            security.protocol=SASL_SSL
            ssl.truststore.type=PEM
            ssl.truststore.location={Paths.WithSlashes(authority)}
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="{user}" password="{password}";
            """);
        ToolResult result = await ToolCall.RunAsync("redrive", "nowhere", "-b", $"localhost:{port}", "--command-config", file);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
    }

    private static async Task<SslStream> ConnectAsync(int port, string authority, string name = "localhost")
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync("localhost", port);
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = name, CertificateChainPolicy = TrustOf(authority) });
        return stream;
    }

    private static X509ChainPolicy TrustOf(string authority)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(X509CertificateLoader.LoadCertificateFromFile(authority));
        return trust;
    }
}
