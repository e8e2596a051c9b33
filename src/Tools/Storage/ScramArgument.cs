using System.Globalization;
using System.Security.Cryptography;
using Compat.Security.Sasl;
using Compat.Wire.Messages;

namespace Compat.Tools.Storage;

/// <summary>Reads <c>SCRAM-SHA-256=[name=ann,password=secret]</c>. No error message repeats a password.</summary>
internal static class ScramArgument
{
    private const int SaltBytes = 32;

    /// <exception cref="FormatException">The argument is wrong.</exception>
    public static UserScramCredentialRecord Parse(string argument)
    {
        if (argument.Trim().Split('=', 2) is not [var mechanism, var list])
        {
            throw new FormatException("Failed to find equals sign in SCRAM argument");
        }

        ScramHash hash = ScramHash.Of(mechanism);
        Dictionary<string, string> parts = hash.Name == mechanism ? PartsOf(list) : throw new FormatException($"The add-scram mechanism {mechanism} is not supported.");
        string name = Take("name") ?? throw new FormatException("You must supply 'name' to add-scram");
        byte[]? salt = Decode(Take("salt"), "salt");
        int iterations = ParseIterations(Take("iterations"), hash);
        (string? password, byte[]? salted) = (Take("password"), Decode(Take("saltedpassword"), "saltedPassword"));
        string? problem = password is null && salted is null ? "You must supply one of 'password' or 'saltedpassword' to add-scram"
            : password is null && salt is null ? "You must supply 'salt' with 'saltedpassword' to add-scram"
            : parts.Count > 0 ? $"Unknown SCRAM configurations: {string.Join(", ", parts.Keys.Order(StringComparer.Ordinal))}"
            : null;
        if (problem is not null)
        {
            throw new FormatException(problem);
        }

        salt ??= RandomNumberGenerator.GetBytes(SaltBytes);
        salted = password is null ? salted : hash.SaltedPassword(password, salt, iterations);
        return new UserScramCredentialRecord
        {
            Name = name,
            Mechanism = hash.Mechanism,
            Salt = salt,
            StoredKey = hash.StoredKey(salted),
            ServerKey = hash.ServerKey(salted),
            Iterations = iterations,
        };

        string? Take(string key) => parts.Remove(key, out string? value) ? value : null;
    }

    private static Dictionary<string, string> PartsOf(string list)
    {
        if (list is not ['[', .. var inner, ']'])
        {
            throw new FormatException($"Expected configuration string to {(list.StartsWith('[') ? "end with ]" : "start with [")}");
        }

        var parts = new Dictionary<string, string>();
        foreach (string part in inner.TrimEnd(',').Split(','))
        {
            if (part.Trim().Split('=', 2) is not [var key, var value])
            {
                throw new FormatException("No equals sign found in SCRAM component; a password cannot contain a comma");
            }

            parts[key] = value is ['"', .. var quoted, '"'] ? quoted : value;
        }

        return parts;
    }

    private static int ParseIterations(string? text, ScramHash hash) =>
        text is null ? ScramHash.MinIterations
            : !int.TryParse(text, CultureInfo.InvariantCulture, out int count) ? throw new FormatException($"Failed to parse iterations count: {text}")
            : count is >= ScramHash.MinIterations and <= ScramHash.MaxIterations ? count
            : throw new FormatException(
                $"The 'iterations' value must be {(count < ScramHash.MinIterations ? $">= {ScramHash.MinIterations}" : $"<= {ScramHash.MaxIterations}")} "
                + $"for add-scram using {hash.Name.Replace('-', '_')}");

    private static byte[]? Decode(string? text, string name)
    {
        if (text is null)
        {
            return null;
        }

        // Java accepts Base64 without padding.
        byte[] bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text.PadRight((text.Length + 3) / 4 * 4, '='), bytes, out int length) ? bytes[..length] : throw new FormatException($"Failed to decode given {name}");
    }
}
