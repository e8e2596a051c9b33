using System.Net;
using Xunit.Sdk;
using Xunit.v3;

namespace Compat.Tests;

/// <summary>Separates the test process and its children from the user's data and settings. It runs before every fixture and test.</summary>
internal sealed class TestEnvironment : ITestPipelineStartup
{
    private static readonly string[] SettingPrefixes = ["KAFKA_", "KCAT_", "OAUTH_", "REDPANDA_", "SCHEMA_REGISTRY_", "COMPAT_CONTROL_"];

    // The other COMPAT_ variables configure the tests themselves.
    private static readonly string[] SettingNames =
    [
        "COMPAT_BOOTSTRAP_SERVERS", "COMPAT_CLUSTER", "COMPAT_IMAGE", "COMPAT_REGISTRY_URL", "COMPAT_SCRIPT_FOLDER", "COMPAT_STRICT", "COMPAT_USERS",
        "ADVERTISED_HOST", "ADVERTISED_PORT", "ADV_HOST", "BROKER_ID", "CLUSTER_ID", "JMX_PORT", "LOG_DIR", "NODE_ID", "NODE_ROLE", "ZOOKEEPER_CONNECT",
        "BASH_ENV", "LANGUAGE", "NO_COLOR",
    ];

    private readonly DirectoryInfo _dataHome = Directory.CreateTempSubdirectory("compat-test-home-");

    /// <summary>The variables that give a process another temporary directory, on every system.</summary>
    public static Dictionary<string, string> TemporaryFilesIn(string directory) => new() { ["TMPDIR"] = directory, ["TMP"] = directory };

    public ValueTask StartAsync(IMessageSink diagnosticMessageSink)
    {
        foreach (string name in Environment.GetEnvironmentVariables().Keys.Cast<string>().Where(IsSetting))
        {
            Environment.SetEnvironmentVariable(name, null);
        }

        Environment.SetEnvironmentVariable("COMPAT_DATA_HOME", _dataHome.FullName);
        Environment.SetEnvironmentVariable("LC_ALL", OperatingSystem.IsMacOS() ? "en_US.UTF-8" : "C.UTF-8");

        // Aspire would otherwise export the key of the user's development certificate, for which macOS opens a dialog.
        Environment.SetEnvironmentVariable("ASPIRE_DCP_USE_DEVELOPER_CERTIFICATE", "false");

        // kcat would otherwise read the user's kcat.conf.
        string kcatConfig = Path.Combine(_dataHome.FullName, "kcat.conf");
        File.WriteAllText(kcatConfig, "");
        Environment.SetEnvironmentVariable("KCAT_CONFIG", kcatConfig);

        // After su, the PATH may have a folder that this user cannot search. A missing program would then count as a forbidden one.
        string[] folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        Environment.SetEnvironmentVariable("PATH", string.Join(Path.PathSeparator, folders.Where(Directory.Exists)));

        ConnectLocallyWithoutProxy();
        return ValueTask.CompletedTask;
    }

    public ValueTask StopAsync()
    {
        _dataHome.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    private static bool IsSetting(string name) =>
        SettingNames.Contains(name) || SettingPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    // Children keep the proxy for other hosts, because some of them restore packages.
    private static void ConnectLocallyWithoutProxy()
    {
        HttpClient.DefaultProxy = new WebProxy();
        string? exempt = Environment.GetEnvironmentVariable("no_proxy") ?? Environment.GetEnvironmentVariable("NO_PROXY");
        string hosts = exempt == "*" ? exempt : $"localhost,127.0.0.1,::1,{exempt}".TrimEnd(',');
        Environment.SetEnvironmentVariable("no_proxy", hosts);
        Environment.SetEnvironmentVariable("NO_PROXY", hosts);
    }
}
