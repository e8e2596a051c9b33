using Compat.Log.Configuration;
using Compat.Security.Configuration;
using Compat.Security.Sasl;

namespace Compat.Brokers.Configuration;

/// <summary>How clients of one listener log in. Holds secrets, so it is no record, which would print them.</summary>
internal sealed class SaslConfig
{
    private const string Jaas = "sasl.jaas.config";

    /// <summary>What this broker offers, in the order in which Kafka names it.</summary>
    public static IReadOnlyList<string> Mechanisms => OwnLogin.Mechanisms;

    /// <summary>sasl.enabled.mechanisms; none for a listener that only other nodes have.</summary>
    public required IReadOnlyList<string> Enabled { get; init; }

    /// <summary><c>listener.name.{listener}.{mechanism}.sasl.jaas.config</c> by mechanism.</summary>
    public required IReadOnlyDictionary<string, JaasSetting> JaasByMechanism { get; init; }

    /// <summary>sasl.jaas.config without a mechanism, of the listener or of all listeners; null if it is not set.</summary>
    public required JaasSetting? SharedJaas { get; init; }

    /// <summary>The mechanism by which this node logs in at the same listener of others; null if it does not.</summary>
    public required string? ClientMechanism { get; init; }

    /// <summary>How tokens are checked and made; null without OAUTHBEARER.</summary>
    public required OAuthConfig? OAuth { get; init; }

    /// <summary>Whether OAuth keys are set for any listener. One without keys has then probably been overlooked.</summary>
    public required bool HasKeysElsewhere { get; init; }

    /// <summary>sasl.server.max.receive.size: the largest message before a client is logged in.</summary>
    public required int MaxReceiveBytes { get; init; }

    /// <summary>connection.failed.authentication.delay.ms: how long a refusal is held back.</summary>
    public required TimeSpan FailureDelay { get; init; }

    /// <summary>connections.max.reauth.ms: how long a login holds; null for as long as the connection.</summary>
    public required TimeSpan? MaxSession { get; init; }

    /// <summary>The name of the setting with a mechanism's login module.</summary>
    public static string JaasSettingOf(string listener, string mechanism) => $"listener.name.{listener}.{mechanism}.{Jaas}".ToLowerInvariant();

    internal static SaslConfig From(ConfigValues values, string listener, bool isServed, string? clientMechanism, Func<string, bool> isFromEnvironment)
    {
        JaasSetting? JaasIn(string name) => values.Given(name) is { } text ? new JaasSetting(name, text, isFromEnvironment(name)) : null;
        object? OAuthSetting(string name) => name is OAuthConfig.AllowedUrls or OAuthConfig.AllowedFiles
            ? values.Optional<object>(name) : values.ForMechanism<object>(listener, OAuthConfig.Mechanism, name);
        string[] enabled = values.ForListener<string[]>(listener, "sasl.enabled.mechanisms")!;
        string[] unknown = [.. enabled.Except(Mechanisms)];
        if (isServed && (unknown.Length > 0 || enabled.Length == 0))
        {
            const string Setting = "sasl.enabled.mechanisms";
            string offered = $"listener {listener} uses SASL, for which there are {string.Join(", ", Mechanisms)}";
            throw values.IsSet(Setting) || values.IsSetForListener(listener, Setting)
                ? new ConfigException(Setting, string.Join(',', enabled), offered)
                : new ConfigException($"{Setting} has to be set: {offered}") { Name = Setting };
        }

        long maxSessionMs = values.ForListener<long>(listener, "connections.max.reauth.ms");
        return new SaslConfig
        {
            Enabled = isServed ? enabled : [],
            ClientMechanism = clientMechanism,
            JaasByMechanism = Mechanisms
                .Select(mechanism => (Mechanism: mechanism, Setting: JaasIn(JaasSettingOf(listener, mechanism))))
                .Where(entry => entry.Setting is not null)
                .ToDictionary(entry => entry.Mechanism, entry => entry.Setting!),
            SharedJaas = JaasIn($"listener.name.{listener.ToLowerInvariant()}.{Jaas}") ?? JaasIn(Jaas),
            OAuth = enabled.Append(clientMechanism).Contains(OAuthConfig.Mechanism)
                ? OAuthConfig.From(SecurityConfig.SettingsOf(OAuthSetting), isServed && enabled.Contains(OAuthConfig.Mechanism)) : null,
            HasKeysElsewhere = values.ByListener<string>(OAuthConfig.KeysSetting).Count > 0,
            MaxReceiveBytes = values.ForListener<int>(listener, "sasl.server.max.receive.size"),
            FailureDelay = ConfigTime.Milliseconds(values.Required<int>("connection.failed.authentication.delay.ms")),
            MaxSession = maxSessionMs > 0 ? ConfigTime.Milliseconds(maxSessionMs) : null,
        };
    }
}

/// <summary>A setting with login modules.</summary>
/// <param name="Name">Its full name.</param>
/// <param name="Text">Its value.</param>
/// <param name="IsFromEnvironment">Whether an environment variable set it.</param>
internal sealed record JaasSetting(string Name, string Text, bool IsFromEnvironment)
{
    /// <summary>Without the secrets.</summary>
    public override string ToString() => Name;
}
