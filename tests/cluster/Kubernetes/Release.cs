using System.Text;
using Compat.Cluster.Tests.Workloads;

namespace Compat.Cluster.Tests.Kubernetes;

/// <summary>A release of deploy/helm/compat in the private Kubernetes. Its namespace enforces the restricted pod profile.</summary>
internal sealed class Release : IAsyncDisposable
{
    public const string Topic = "orders";
    public const int Partitions = 8;

    /// <summary>The values of a secured release, whose user shop may use the topic.</summary>
    public static readonly string[] Secured =
    [
        "--set=secure=true",
        """--set-json=users.shop.acls=[{"resource":{"type":"topic","name":"orders"},"operations":["Read","Write"]},"""
            + """{"resource":{"type":"group","name":"*"},"operations":["Read"]}]""",
    ];

    public static readonly string Chart = Path.Combine(Paths.Repository, "deploy", "helm", "compat");

    private readonly string _namespace = $"test-{Guid.NewGuid():N}"[..13];
    private readonly TemporaryDirectory _directory = new();

    public string Domain => $"{_namespace}.svc.cluster.local";

    public string Bootstrap => $"compat.{Domain}:9092";

    public string[] Kubectl => ["kubectl", "--namespace", _namespace];

    /// <summary>Skips the test outside scripts/kubernetes.sh, so that no test uses a developer's own cluster.</summary>
    public static async Task<Release> CreateAsync()
    {
        Assert.SkipWhen(string.IsNullOrEmpty(Environment.GetEnvironmentVariable("COMPAT_KUBERNETES")), "needs the cluster of scripts/kubernetes.sh");
        var release = new Release();
        await release.KubectlAsync("create", "namespace", release._namespace);
        await release.KubectlAsync("label", "namespace", release._namespace, "pod-security.kubernetes.io/enforce=restricted");
        return release;
    }

    public Task InstallAsync(params string[] options) => HelmAsync(
        ["install", "compat", Chart, "--wait", "--set=image.tag=minimal,image.pullPolicy=Never", $"--set=topics.{Topic}.partitions={Partitions}", .. options]);

    public Task UpgradeAsync(params string[] options) => HelmAsync(["upgrade", "compat", Chart, "--wait", "--reuse-values", .. options]);

    public Task TestAsync() => HelmAsync("test", "compat");

    public Task<string> HelmAsync(params string[] arguments) => RunAsync(["helm", "--namespace", _namespace, .. arguments]);

    /// <summary>Returns the error of an upgrade that must fail.</summary>
    public async Task<string> RefuseUpgradeAsync(params string[] options)
    {
        (int exitCode, _, string error) = (await ChildProcess.RunAsync("helm", ["--namespace", _namespace, "upgrade", "compat", Chart, "--reuse-values", .. options]))!.Value;
        Assert.Equal(1, exitCode);
        return error;
    }

    public Task<string> KubectlAsync(params string[] arguments) => RunAsync([.. Kubectl, .. arguments]);

    /// <summary>The command line of a tool that runs as admin in the first pod.</summary>
    public string[] Tool(params string[] arguments) =>
        [.. Kubectl, "exec", "--stdin", "compat-0", "--", "compat", .. arguments, "--command-config", "/etc/compat/admin.properties"];

    public async Task RestartAsync()
    {
        await KubectlAsync("rollout", "restart", "statefulset/compat");
        await KubectlAsync("rollout", "status", "statefulset/compat", "--timeout=5m");
    }

    public async Task<string> ReadSecretAsync(string name, string key)
    {
        string encoded = await KubectlAsync("get", "secret", name, $"--output=go-template={{{{index .data \"{key}\"}}}}");
        return Encoding.UTF8.GetString(Convert.FromBase64String(encoded));
    }

    /// <summary>librdkafka's settings for the user shop.</summary>
    public async Task<Dictionary<string, string>> LogInAsync(string tls = "compat-tls", string passwords = "compat-passwords") => new()
    {
        ["security.protocol"] = "SASL_SSL",
        ["sasl.mechanism"] = "SCRAM-SHA-512",
        ["sasl.username"] = "shop",
        ["sasl.password"] = await ReadSecretAsync(passwords, "shop"),
        ["ssl.ca.pem"] = await ReadSecretAsync(tls, "ca.crt"),
    };

    public async Task<Workload> StartWorkloadAsync(Dictionary<string, string> login, string? bootstrap = null)
    {
        // The address of a deleted pod answers nothing.
        Dictionary<string, string> settings = new(login) { ["socket.connection.setup.timeout.ms"] = "3000" };
        var workload = new Workload(() => bootstrap ?? Bootstrap, Topic, Partitions) { Login = settings };
        workload.Start();
        await workload.ProgressAsync();
        return workload;
    }

    public string PathOf(string name) => Path.Combine(_directory.Path, name);

    /// <summary>Returns a command's output. If the command fails, the test fails with the state and the logs of the pods.</summary>
    public async Task<string> RunAsync(params string[] command)
    {
        (int exitCode, string output, string error) = (await ChildProcess.RunAsync(command[0], command[1..]))!.Value;
        if (exitCode != 0)
        {
            const string Describe = "kubectl -n $0 get pods; kubectl -n $0 logs --all-containers --ignore-errors --prefix --tail=25 --selector=app.kubernetes.io/name=compat";
            Assert.Fail($"{string.Join(' ', command)}: {exitCode}\n{output}\n{error}\n{await ChildProcess.RunAsync("sh", ["-c", Describe, _namespace])}");
        }

        return output;
    }

    public async ValueTask DisposeAsync()
    {
        await KubectlAsync("delete", "namespace", _namespace, "--wait=false");
        _directory.Dispose();
    }
}
