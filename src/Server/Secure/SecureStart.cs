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

    // The brokers of one process authenticate to each other as this user, with a random password.
    private const string NodeUser = "compat-node";

    private readonly string _firstUser;
    private readonly SettingFiles _files;
    private readonly TimeProvider _time;
    private readonly string _nodePassword = Convert.ToHexString(RandomNumberGenerator.GetBytes(32));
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

    /// <summary>Whether no override replaces <see cref="LoginModules"/>.</summary>
    public bool OwnsLoginModules { get; private set; }

    /// <summary>The value of sasl.jaas.config for the present users.</summary>
    public string LoginModules
    {
        get
        {
            string users = string.Concat(Users.Append((Name: NodeUser, Password: _nodePassword)).Select(user => $" \"user_{Escape(user.Name)}\"=\"{Escape(user.Password)}\""));
            return $"{PlainModule} required username=\"{NodeUser}\" password=\"{_nodePassword}\"{users}; {ScramModule} required{users};";
        }
    }

    /// <summary>Whether the users are also access keys for IAM logins.</summary>
    public bool HasAwsIam { get; init; }

    /// <summary>Name what was replaced: listeners of the file or the environment, and the certificate authority.</summary>
    public IEnumerable<string> Warnings => new[] { _listenerWarning, _authority?.Warning }.OfType<string>();

    public OwnAuthority Authority => _authority ?? throw new InvalidOperationException("There are no settings yet.");

    /// <summary>Adds settings to those of the command line. The certificates that they name are created by <see cref="PrepareAsync"/>.</summary>
    /// <exception cref="ConfigException">A listener would be unprotected.</exception>
    public ConfigInputs Protect(ConfigInputs inputs)
    {
        _ownDirectory = VolumeOf(inputs) is null ? Path.Combine(Path.GetDirectoryName(inputs.Host.DataDirectory)!, "certificates") : null;
        _authority = new OwnAuthority(_files, _ownDirectory ?? VolumeOf(inputs)!, _time);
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
            ("ssl.keystore.location", _authority.ServerFile),
            ("ssl.truststore.type", "PEM"),
            ("ssl.truststore.location", _authority.AuthorityFile),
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
    public async Task PrepareAsync(IReadOnlyList<BrokerConfig> configs)
    {
        IEnumerable<ListenerEndpoint> endpoints = configs.SelectMany(config => config.Listeners.Listeners.Concat(config.Listeners.Advertised.Values).Concat(config.Registry.Listeners));
        IEnumerable<string> told = endpoints.Where(endpoint => !endpoint.IsEveryAddress).Select(endpoint => endpoint.Host!);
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
        new ClientInstructions(bootstrapServers, Authority.AuthorityFile, _firstUser, HostShell.Quote).All;

    /// <summary>
    /// The certificates are next to this user's data directories. A container keeps only its volumes, so there they are in the
    /// log directory, where Apache Kafka ignores unknown files but not unknown directories.
    /// </summary>
    private static string? VolumeOf(ConfigInputs inputs) =>
        inputs.Host.IsContainer && ConfigText.SplitList((inputs.Find("log.dirs") ?? inputs.Find("log.dir"))?.Value ?? "") is [var volume, ..] ? volume : null;

    /// <summary>Checks the names of the listeners, and returns whether the given listeners stay.</summary>
    private bool CheckListeners(ConfigInputs inputs)
    {
        bool IsOverridden(string name) => inputs.Overrides.Any(assignment => assignment.Name == name);

        ConfigAssignment? listeners = inputs.Find("listeners");
        bool keeps = listeners is not null && (IsOverridden("listeners") || listeners.Value.Contains($"{Listener}://", StringComparison.OrdinalIgnoreCase));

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
