using Compat.Brokers.Configuration.Sources;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Server.Commands;
using Compat.Server.Secure;
using Compat.Testing;
using Compat.Testing.Cluster;
using Compat.Tools.Framework;

namespace Compat.Server.TestClusters;

/// <summary><c>--secure</c> for a cluster in memory. It has the same certificates as this user's other brokers.</summary>
internal sealed class SecureCluster(ClusterArguments arguments)
{
    private readonly SecureStart _secure =
        new(SecureUsers.Read(CommandLine.Of(arguments), HostMachine.ReadEnvironment()), new SettingFiles(), HostMachine.Time);

    /// <summary>The certificate that clients must trust, after <see cref="ProtectAsync"/>.</summary>
    public string AuthorityFile => _secure.Authority.AuthorityFile;

    /// <summary>Adds the settings, and creates missing certificates.</summary>
    public async Task<TestKafkaOptions> ProtectAsync(TestKafkaOptions options)
    {
        var settings = new Dictionary<string, string>(options.Settings);
        settings.TryAdd("listeners", $"SASL_SSL://localhost:{options.Port ?? 0}");
        ConfigInputs inputs = _secure.Protect(new ConfigInputs
        {
            // A container would keep the certificates in its log directory, which is in memory here.
            Host = HostMachine.DetectProfile(HostMachine.ReadEnvironment()) with { IsContainer = false },
            Overrides = [.. settings.Select(setting => new ConfigAssignment(setting.Key, setting.Value, options.OriginOfSettings))],
        });
        foreach (ConfigAssignment setting in inputs.Overrides)
        {
            settings[setting.Name] = setting.Value;
        }

        TestKafkaOptions secured = options with { Settings = settings };
        var configs = ClusterConfigs.Create(secured);
        var ofClients = configs[0].Listeners.Listeners.Where(listener => !ClusterNetwork.IsInternal(listener.Port));
        if (ofClients.FirstOrDefault(listener => listener.Protocol == SecurityProtocol.Plaintext) is { } open)
        {
            throw new FormatException($"with --secure no listener may be PLAINTEXT; write {open.Name}:SASL_SSL in listener.security.protocol.map");
        }

        await _secure.PrepareAsync(configs);
        return secured;
    }
}
