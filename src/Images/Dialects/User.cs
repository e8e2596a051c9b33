namespace Compat.Images.Dialects;

/// <summary>A user that variables declare. It is not a record, because a record would print the password.</summary>
internal sealed class User(string name, string password)
{
    /// <summary>The mechanisms that check a password.</summary>
    public static string[] Mechanisms => ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"];

    public string Name => name;

    public string Password => password;

    /// <summary>Gives a listener the login modules that admit these users. The node logs in at others as <paramref name="own"/>.</summary>
    public static void AddModules(Translation translation, string listener, User? own, IEnumerable<User> admitted, string origin)
    {
        string options = (own is null ? "" : $" username={Quote(own.Name)} password={Quote(own.Password)}")
            + string.Concat(admitted.Select(user => $" {Quote($"user_{user.Name}")}={Quote(user.Password)}"));
        foreach (string mechanism in Mechanisms)
        {
            string module = mechanism == "PLAIN" ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
            translation.Default(
                $"listener.name.{listener}.{mechanism}.sasl.jaas.config".ToLowerInvariant(), $"org.apache.kafka.common.security.{module} required{options};", origin);
        }
    }

    private static string Quote(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal).ReplaceLineEndings("\\n")}\"";
}
