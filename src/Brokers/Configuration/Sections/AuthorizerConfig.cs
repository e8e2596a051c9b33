using Compat.Text.Settings;

namespace Compat.Brokers.Configuration;

/// <summary>The settings of authorization.</summary>
internal sealed class AuthorizerConfig(SettingReader read = default)
{
    /// <summary>The class of Apache Kafka whose rules are built in.</summary>
    public const string StandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    private readonly string _class = read.Text("authorizer.class.name", "", ClassRule,
        "Class that authorizes requests. If empty, all requests are allowed.");

    private readonly string _superUsers = read.Password("super.users",
        "Users with all permissions, as semicolon-separated User:name entries.") ?? "";

    public bool AllowsWithoutAcl { get; init; } = read.Bool("allow.everyone.if.no.acl.found", false,
        "Whether resources without an ACL are open to all users.");

    /// <summary>The principals in super.users.</summary>
    public IReadOnlySet<string> SuperUsers { get => field ??= Names.ToHashSet(StringComparer.Ordinal); init; }

    // The classes for ZooKeeper mode have the same rules.
    private static ConfigRule ClassRule => new("empty or StandardAuthorizer", value => value
        is "" or StandardAuthorizer or "kafka.security.authorizer.AclAuthorizer" or "kafka.security.auth.SimpleAclAuthorizer"
        ? null : $"it must be empty or {StandardAuthorizer}, whose rules are built in; Java classes are not loaded");

    private string[] Names => _superUsers.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Reads the settings; null if authorizer.class.name is not set, so that all requests are allowed.</summary>
    /// <exception cref="ConfigException">A super user has no type.</exception>
    public static AuthorizerConfig? From(SettingReader read)
    {
        var config = new AuthorizerConfig(read);
        if (string.IsNullOrEmpty(config._class))
        {
            return null;
        }

        if (config.Names.FirstOrDefault(name => !name.Contains(':', StringComparison.Ordinal)) is { } unknown)
        {
            string problem = $"{unknown} has no type; a user is written as User:{unknown}, with semicolons between several";
            throw new ConfigException("super.users", config._superUsers, problem);
        }

        return config;
    }
}
