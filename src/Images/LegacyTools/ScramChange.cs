using System.Globalization;
using System.Security.Cryptography;
using Compat.Images.ZooKeeper;
using Compat.Images.ZooKeeper.Protocol;
using Compat.Security.Sasl;
using Compat.Wire.Messages;

namespace Compat.Images.LegacyTools;

/// <summary>A call of kafka-configs that only sets a user's SCRAM passwords. Scripts make it before the first broker starts.</summary>
internal sealed class ScramChange(string name, List<ScramChange.Password> passwords)
{
    private const int SaltBytes = 24;

    public string Name => name;

    /// <summary>Null for any other call, which needs a broker.</summary>
    /// <exception cref="FormatException">A credential is malformed. The message has no password.</exception>
    public static ScramChange? Parse(LegacyArguments arguments)
    {
        List<string> users = arguments.ValuesOf("entity-type") switch
        {
            [] => arguments.ValuesOf("user"),
            ["users"] => arguments.ValuesOf("entity-name"),
            _ => [],
        };
        if (!arguments.Current.Contains("--alter") || arguments.ValuesOf("delete-config").Count > 0 || users is not [{ Length: > 0 } user]
            || arguments.ValuesOf("add-config") is not [[.. var list, ']']])
        {
            return null;
        }

        List<Password> passwords = [];
        foreach (string entry in list.Split("],", StringSplitOptions.TrimEntries))
        {
            if (entry.Split("=[", 2) is not [("SCRAM-SHA-256" or "SCRAM-SHA-512") and var mechanism, var text])
            {
                return null;
            }

            passwords.Add(ParsePassword(ScramHash.Of(mechanism), text));
        }

        return new ScramChange(user, passwords);
    }

    /// <summary>Returns false if another client has changed the user meanwhile.</summary>
    public Task<bool> TryStoreAsync(ZooKeeperClient client) =>
        StoredUsers.TryWriteAsync(client, name, passwords.ConvertAll(password => CredentialOf(password, RandomNumberGenerator.GetBytes(SaltBytes))));

    /// <summary>Whether ZooKeeper has these passwords already.</summary>
    public async Task<bool> IsStoredAsync(ZooKeeperClient client)
    {
        List<UserScramCredentialRecord> stored = await StoredUsers.ReadAsync(client, name);
        return passwords.TrueForAll(password => stored.Exists(each => each.StoredKey.Span.SequenceEqual(CredentialOf(password, each.Salt.ToArray()).StoredKey.Span)));
    }

    private static Password ParsePassword(ScramHash hash, string text)
    {
        int iterations = ScramHash.MinIterations;
        return text.Split("password=", 2) is [var start, { Length: > 0 } password]
            && (start is "" or "iterations=-1,"
                || (start.Split('=') is ["iterations", [.. var count, ',']] && int.TryParse(count, CultureInfo.InvariantCulture, out iterations)))
            && iterations is >= ScramHash.MinIterations and <= ScramHash.MaxIterations
                ? new Password(hash, iterations, password)
                : throw new FormatException(
                    $"write {hash.Name}=[password=PASSWORD] or {hash.Name}=[iterations=N,password=PASSWORD], with N from {ScramHash.MinIterations} to {ScramHash.MaxIterations}");
    }

    private UserScramCredentialRecord CredentialOf(Password password, byte[] salt)
    {
        ScramHash hash = password.Hash;
        byte[] salted = hash.SaltedPassword(password.Text, salt, password.Iterations);
        return new() { Name = name, Mechanism = hash.Mechanism, Salt = salt, StoredKey = hash.StoredKey(salted), ServerKey = hash.ServerKey(salted), Iterations = password.Iterations };
    }

    /// <summary>It is not a record, because a record would print the password.</summary>
    internal sealed class Password(ScramHash hash, int iterations, string text)
    {
        public ScramHash Hash => hash;

        public int Iterations => iterations;

        public string Text => text;
    }
}
