using System.Security.Cryptography;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Configuration.Sources;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Platform.Shells;
using Compat.Security.Sasl;
using Compat.Security.Tls;
using Compat.Text.Settings;

namespace Compat.Server.Secure;

/// <summary>
/// <c>--secure --user NAME:PASSWORD</c>: settings for TLS with generated certificates, and SASL for only these users. Overrides
/// on the command line still apply, but no listener may be unprotected.
/// </summary>
internal sealed class SecureStart
{
    private const string Origin = "--secure";
    private const string Listener = "SASL_SSL";
    private const string LoginSetting = "sasl.jaas.config";
    private const string PlainModule = "org.apache.kafka.common.security.plain.PlainLoginModule";
    private const string ScramModule = "org.apache.kafka.common.security.scram.ScramLoginModule";

    // The nodes log in at each other as this user. Without a cluster secret, its password is random.
    private const string NodeUser = "compat-node";

    private readonly string _firstUser;
    private readonly SettingFiles _files;
    private readonly TimeProvider _time;
    private readonly string _randomPassword = Convert.ToHexString(RandomNumberGenerator.GetBytes(32));
    private OwnAuthority? _authority;
    private string? _ownDirectory;
    private string? _listenerWarning;

    public SecureStart(IReadOnlyList<(string Name, string Password)> users, SettingFiles files, TimeProvider time)
    {
        Users = users;
        _firstUser = users[0].Name;
        _files = files;
        _time = time;
    }

    /// <summary>The users. A changed users file replaces them.</summary>
    public IReadOnlyList<(string Name, string Password)> Users { get; set; }

    /// <summary>The secret of a cluster of several processes; null without one. A changed file replaces it.</summary>
    public ClusterSecret? Secret { get; set; }

    /// <summary>The folder with the user's tls.crt and tls.key; null to generate certificates.</summary>
    public string? CertificateFolder { get; init; }

    /// <summary>Whether no override replaces <see cref="LoginModules"/>.</summary>
    public bool OwnsLoginModules { get; private set; }

    /// <summary>The value of sasl.jaas.config for the present users.</summary>
    public string LoginModules
    {
        get
        {
            string password = Secret?.NodePassword ?? _randomPassword;
            string users = string.Concat(Users.Append((Name: NodeUser, Password: password)).Select(user => $" \"user_{Escape(user.Name)}\"=\"{Escape(user.Password)}\""));
            return $"{PlainModule} required username=\"{NodeUser}\" password=\"{password}\"{users}; {ScramModule} required{users};";
        }
    }

    /// <summary>Whether the users are also access keys for IAM logins.</summary>
    public bool HasAwsIam { get; init; }

    /// <summary>Name what was replaced: listeners of the file or the environment, and the certificate authority.</summary>
    public IEnumerable<string> Warnings => new[] { _listenerWarning, _authority?.Warning }.OfType<string>();

    public OwnAuthority Authority => _authority ?? throw new InvalidOperationException("There are no settings yet.");

    private string KeyStore => CertificateFolder is null ? Authority.ServerFile : Path.Combine(CertificateFolder, "tls.crt");

    // A public authority's Secret has no ca.crt. The nodes then trust the issuers in their own chain.
    private string TrustStore => CertificateFolder switch
    {
        null => Authority.AuthorityFile,
        _ when Path.Combine(CertificateFolder, "ca.crt") is var authority && _files.Exists(authority) => authority,
        _ => KeyStore,
    };

    /// <summary>Adds settings to those of the command line. The certificates that they name are created by <see cref="PrepareAsync"/>.</summary>
    /// <exception cref="ConfigException">A listener would be unprotected.</exception>
    public ConfigInputs Protect(ConfigInputs inputs)
    {
        _ownDirectory = VolumeOf(inputs) is null ? FindOwnDirectory(inputs) : null;
        _authority = new OwnAuthority(_files, _ownDirectory ?? VolumeOf(inputs)!, _time) { SharedKey = Secret?.AuthorityKey };
        OwnsLoginModules = !inputs.Overrides.Any(assignment => assignment.Name == LoginSetting);
        (string Name, string Value)[] settings =
        [
            ("listeners", inputs.Host.IsContainer ? $"{Listener}://:9092" : $"{Listener}://localhost:9092"),
            ("listener.security.protocol.map", $"{Listener}:{Listener},CONTROLLER:{Listener}"),
            ("inter.broker.listener.name", Listener),
            ("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512"),
            ("sasl.mechanism.inter.broker.protocol", "PLAIN"),
            ("sasl.mechanism.controller.protocol", "PLAIN"),
            (LoginSetting, LoginModules),
            ("java.security.auth.login.config", ""),
            ("ssl.keystore.type", "PEM"),
            ("ssl.keystore.location", KeyStore),
            ("ssl.truststore.type", "PEM"),
            ("ssl.truststore.location", TrustStore),
        ];

        ConfigAssignment[] iam = HasAwsIam ? [new(IamMechanism.Setting, "true", "--aws-iam")] : [];
        bool keepsListeners = CheckListeners(inputs);
        string superUsers = inputs.Find("super.users") is { Value.Length: > 0 } given ? $"{given.Value};" : "";
        return inputs with
        {
            Overrides =
            [
                .. settings.Where(setting => !keepsListeners || setting.Name != "listeners").Select(setting => new ConfigAssignment(setting.Name, setting.Value, Origin)),
                .. iam,
                .. inputs.Overrides,

                // The brokers' own user is exempt from ACLs.
                new ConfigAssignment("super.users", $"{superUsers}User:{NodeUser}", Origin),
            ],
        };
    }

    /// <summary>Creates any missing certificates, for this machine's names and all advertised hosts.</summary>
    /// <exception cref="IOException">The certificates cannot be stored.</exception>
    /// <exception cref="FormatException">Other processes could not log in.</exception>
    public async Task PrepareAsync(IReadOnlyList<BrokerConfig> configs)
    {
        if (configs is [{ Quorum.HasOthers: true }] && OwnsLoginModules && Secret is null)
        {
            throw new FormatException(ClusterSecret.Missing);
        }

        if (CertificateFolder is not null)
        {
            return;
        }

        IEnumerable<ListenerEndpoint> endpoints = configs.SelectMany(config => config.Listeners.Listeners.Concat(config.Listeners.Advertised.Values).Concat(config.Registry.Listeners));
        IEnumerable<string> told = endpoints.Where(endpoint => !endpoint.IsEveryAddress).Select(endpoint => endpoint.Host!).Concat(ControllerHostsOf(configs[0]));
        try
        {
            if (_ownDirectory is not null)
            {
                HostMachine.CreatePrivateDirectory(_ownDirectory);
            }

            await Authority.PrepareAsync([.. HostMachine.FindAllNames().Union(told, StringComparer.OrdinalIgnoreCase)]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"--secure cannot store its certificates in {Path.GetDirectoryName(Authority.ServerFile)}: {e.Message}", e);
        }
    }

    /// <summary>Client settings that are ready to paste, except for the password, which must not be logged.</summary>
    public IEnumerable<string> Describe(string bootstrapServers) =>
        new ClientInstructions(bootstrapServers, TrustStore, _firstUser, HostShell.Quote).All;

    /// <summary>
    /// The certificates are next to this user's data directories. A container keeps only its volumes, so there they are in the
    /// log directory, where Apache Kafka ignores unknown files but not unknown directories.
    /// </summary>
    private static string? VolumeOf(ConfigInputs inputs) =>
        inputs.Host.IsContainer && ConfigText.SplitList((inputs.Find("log.dirs") ?? inputs.Find("log.dir"))?.Value ?? "") is [var volume, ..] ? volume : null;

    private static IEnumerable<string> ControllerHostsOf(BrokerConfig config) => config.Listeners.ControllerListeners
        .Concat(config.Listeners.AdvertisedControllers.Values)
        .Where(endpoint => !endpoint.IsEveryAddress)
        .Select(endpoint => endpoint.Host!)
        .Concat(config.Quorum.Voters.Where(voter => voter.NodeId == config.Node.NodeId).Select(voter => voter.Host));

    // A cluster's node must replace neither the authority of this user's own broker nor the certificate of another node on this machine.
    private string FindOwnDirectory(ConfigInputs inputs)
    {
        string directory = Path.Combine(Path.GetDirectoryName(inputs.Host.DataDirectory)!, "certificates");
        string id = (inputs.Find("node.id") ?? inputs.Find("broker.id"))?.Value.Trim() ?? "1";
        return Secret is null ? directory : Path.Combine(directory, $"node-{id}");
    }

    /// <summary>Checks the names of the listeners, and returns whether the given listeners stay.</summary>
    private bool CheckListeners(ConfigInputs inputs)
    {
        bool IsOverridden(string name) => inputs.Overrides.Any(assignment => assignment.Name == name);

        ConfigAssignment? listeners = inputs.Find("listeners");
        bool isInCluster = Secret is not null || inputs.Find("controller.quorum.voters")?.Value.Contains(',', StringComparison.Ordinal) == true;
        bool keeps = listeners is not null && (isInCluster || IsOverridden("listeners") || listeners.Value.Contains($"{Listener}://", StringComparison.OrdinalIgnoreCase));

        // A user's own map may give any name a protocol, so only the loaded configuration can be checked.
        if (!IsOverridden("listener.security.protocol.map"))
        {
            foreach (ConfigAssignment? given in (ConfigAssignment?[])[keeps ? listeners : null, inputs.Find("advertised.listeners")])
            {
                if (given is not null && Corrected(given) is { } corrected)
                {
                    throw new ConfigException(given.Name, given.Value, $"with --secure it has to be {corrected}", given.Origin);
                }
            }
        }

        if (!keeps && listeners is not null && Corrected(listeners) is { } meant)
        {
            _listenerWarning = $"--secure ignores listeners={listeners.Value} ({listeners.Origin}); write {meant} to listen there";
        }

        return keeps;
    }

    /// <summary>The corrected value, with one client listener and the controller listeners; null if it is already correct.</summary>
    private static string? Corrected(ConfigAssignment listeners)
    {
        static bool IsNamed(string entry, string name) => entry.StartsWith($"{name}://", StringComparison.OrdinalIgnoreCase);

        string[] entries = [.. ConfigText.SplitList(listeners.Value).Where(entry => entry.Contains("://", StringComparison.Ordinal))];
        string[] clients = [.. entries.Where(entry => !IsNamed(entry, "CONTROLLER"))];
        if (clients.All(entry => IsNamed(entry, Listener)))
        {
            return null;
        }

        string client = clients.FirstOrDefault(entry => IsNamed(entry, Listener)) ?? clients[0];
        return string.Join(',', entries.Except(clients).Prepend(Listener + client[client.IndexOf("://", StringComparison.Ordinal)..]));
    }

    private static string Escape(string text) => text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
}
