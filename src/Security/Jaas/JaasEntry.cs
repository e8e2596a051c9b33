namespace Compat.Security.Jaas;

/// <summary>A login module of a JAAS configuration. It is not a record, because a record would print its secret options.</summary>
/// <param name="module">The Java class, such as org.apache.kafka.common.security.plain.PlainLoginModule.</param>
/// <param name="options">Its options.</param>
public sealed class JaasEntry(string module, IReadOnlyDictionary<string, string> options)
{
    private const string UserPrefix = "user_";

    /// <summary>The options by name.</summary>
    public IReadOnlyDictionary<string, string> Options => options;

    /// <summary>The passwords by user, from options such as <c>user_alice="secret"</c>.</summary>
    public Dictionary<string, string> Users => options
        .Where(option => option.Key.StartsWith(UserPrefix, StringComparison.Ordinal))
        .ToDictionary(option => option.Key[UserPrefix.Length..], option => option.Value, StringComparer.Ordinal);

    /// <summary>The user name and password with which this node logs in to other nodes; null if there are none.</summary>
    public (string User, string Password)? Own =>
        options.TryGetValue("username", out string? user) && options.TryGetValue("password", out string? password) ? (user, password) : null;

    /// <summary>The same module with other options.</summary>
    public JaasEntry WithOptions(IReadOnlyDictionary<string, string> others) => new(module, others);

    /// <summary>Whether the module's class has this name, in any package.</summary>
    public bool Is(string name) => module == name || module.EndsWith($".{name}", StringComparison.Ordinal);
}
