using Compat.Security.Configuration;
using Compat.Security.Kerberos;
using Compat.Security.Sasl;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

namespace Compat.Brokers.Configuration;

/// <summary>The SASL settings of one listener. It is not a record, because a record would print secrets.</summary>
/// <param name="read">The listener's settings.</param>
/// <param name="broker">The broker's settings, for those that a listener cannot override.</param>
internal sealed class SaslConfig(SettingReader read, SettingReader broker)
{
    private const string Jaas = "sasl.jaas.config";
    private const string MechanismsSetting = "sasl.enabled.mechanisms";

    public int MaxReceiveBytes { get; } = read.Int("sasl.server.max.receive.size", 524_288, null,
        "Maximum request size in bytes before authentication.");

    /// <summary>Empty for a listener that only other nodes have.</summary>
    public IReadOnlyList<string> Enabled { get; private set; } = read.PerBroker.List(MechanismsSetting, "GSSAPI", ListOf(true, false),
        "Enabled SASL mechanisms.");

    public bool HasIam { get; } = read.Bool(IamMechanism.Setting, false,
        "Whether a SASL listener also accepts Amazon MSK's IAM logins, with AWS_MSK_IAM and OAUTHBEARER. Its PLAIN users are the access keys.");

    private readonly string? _sharedJaas = read.PerBroker.Password(Jaas,
        "Login module and its options, in JAAS format.");

    public string[] KerberosRules { get; } = read.PerBroker.List("sasl.kerberos.principal.to.local.rules", "DEFAULT", ListOf(true, false),
        "Rules that map a Kerberos principal to a user name.");

    public string? KerberosService { get; } = read.PerBroker.Text("sasl.kerberos.service.name", null, null,
        "First component of the other nodes' Kerberos principals. If not set, it is the login module's serviceName, or that of this node's principal.");

    public TimeSpan FailureDelay { get; } = ConfigTime.Milliseconds(broker.Int("connection.failed.authentication.delay.ms", 100, AtLeast(0),
        "Delay in milliseconds before the broker responds to a failed authentication."));

    public TimeSpan? MaxSession { get; } = read.Long("connections.max.reauth.ms", 0, null,
        "Time in milliseconds after which a client must reauthenticate; 0 disables reauthentication.") is > 0 and var maxMs ? ConfigTime.Milliseconds(maxMs) : null;

    /// <summary>The supported mechanisms, in Kafka's order.</summary>
    public static IReadOnlyList<string> Mechanisms => [.. OwnLogin.Mechanisms, KerberosIdentity.Mechanism];

    /// <summary><c>listener.name.{listener}.{mechanism}.sasl.jaas.config</c> by mechanism.</summary>
    public Dictionary<string, JaasSetting> JaasByMechanism { get; } = [];

    /// <summary>sasl.jaas.config without a mechanism, of the listener or of all listeners; null if it is not set.</summary>
    public JaasSetting? SharedJaas { get; private set; }

    /// <summary>The mechanism that this node uses to log in to the same listener of other nodes; null if it does not connect.</summary>
    public string? ClientMechanism { get; private set; }

    /// <summary>How tokens are validated and requested; null without OAUTHBEARER.</summary>
    public OAuthConfig? OAuth { get; private set; }

    /// <summary>Whether OAuth keys are set for any listener. One without keys has then probably been overlooked.</summary>
    public bool HasKeysElsewhere { get; private set; }

    /// <summary>The name of the setting with a mechanism's login module.</summary>
    public static string JaasSettingOf(string listener, string mechanism) => ConfigValues.NameForListener($"{listener}.{mechanism}", Jaas);

    /// <summary>Reads and checks the settings.</summary>
    /// <param name="values">The broker's values.</param>
    /// <param name="listener">The listener's name.</param>
    /// <param name="isServed">Whether this node has the listener.</param>
    /// <param name="clientMechanism">Chooses <see cref="ClientMechanism"/> from the enabled mechanisms.</param>
    /// <param name="isFromEnvironment">Whether an environment variable set a name.</param>
    public static SaslConfig From(
        ConfigValues values, string listener, bool isServed, Func<IReadOnlyList<string>, string?> clientMechanism, Func<string, bool> isFromEnvironment)
    {
        var config = new SaslConfig(values.ForListener(listener), values.Read);
        IReadOnlyList<string> enabled = config.Enabled;
        config.ClientMechanism = clientMechanism(enabled);

        // Kafka's default is GSSAPI, but a listener without this setting has more likely been overlooked.
        bool isSet = values.IsSet(MechanismsSetting) || values.IsSetForListener(listener, MechanismsSetting);
        if (isServed && (!isSet || enabled.Count == 0 || enabled.Except(Mechanisms).Any()))
        {
            string offered = $"listener {listener} uses SASL, and the supported mechanisms are {string.Join(", ", Mechanisms)}";
            if (enabled.Contains(IamMechanism.MskName))
            {
                offered += $"; for {IamMechanism.MskName}, enable PLAIN and set {IamMechanism.Setting}=true";
            }

            throw isSet
                ? new ConfigException(MechanismsSetting, string.Join(',', enabled), offered)
                : new ConfigException($"{MechanismsSetting} has to be set: {offered}") { Name = MechanismsSetting };
        }

        if (isServed && config.HasIam && (!enabled.Contains("PLAIN") || enabled.Contains(OAuthConfig.Mechanism)))
        {
            throw new ConfigException(MechanismsSetting, string.Join(',', enabled),
                $"with {IamMechanism.Setting}, listener {listener} needs PLAIN, whose users are the access keys, and must not list OAUTHBEARER, "
                + $"which is another token check; change the list, or set {ConfigValues.NameForListener(listener, IamMechanism.Setting)}=false");
        }

        foreach (string mechanism in Mechanisms)
        {
            if (JaasIn(JaasSettingOf(listener, mechanism)) is { } setting)
            {
                config.JaasByMechanism[mechanism] = setting;
            }
        }

        config.Enabled = isServed ? enabled : [];
        config.SharedJaas = config._sharedJaas is null ? null : JaasIn(ConfigValues.NameForListener(listener, Jaas)) ?? JaasIn(Jaas);
        config.OAuth = enabled.Append(config.ClientMechanism).Contains(OAuthConfig.Mechanism)
            ? OAuthConfig.From(values.ForListener($"{listener}.{OAuthConfig.Mechanism}", listener), config.Enabled.Contains(OAuthConfig.Mechanism), values.Read)
            : null;
        config.HasKeysElsewhere = values.ByListener<string>(OAuthConfig.KeysSetting).Count > 0;
        return config;

        JaasSetting? JaasIn(string name) => values.Given(name) is { } text ? new JaasSetting(name, text, isFromEnvironment(name)) : null;
    }
}

/// <summary>A setting with login modules.</summary>
/// <param name="Name">Its full name.</param>
/// <param name="Text">Its value.</param>
/// <param name="IsFromEnvironment">Whether an environment variable set it.</param>
internal sealed record JaasSetting(string Name, string Text, bool IsFromEnvironment)
{
    /// <summary>Omits the secrets.</summary>
    public override string ToString() => Name;
}
