using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Compat.Client.Cluster;
using Compat.Security.Sasl;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Configs;

/// <summary>kafka-configs for SCRAM credentials. No message contains a password.</summary>
internal static class ScramConfigs
{
    private const int SaltBytes = 24;

    public static bool IsMechanism(string name) => name == ScramHash.Sha256.Name || name == ScramHash.Sha512.Name;

    /// <summary>Prints the credentials of one user, or of all users for null.</summary>
    public static async Task DescribeAsync(ToolRun run, KafkaClient client, string? user)
    {
        run.Call = "describeUserScramCredentials";
        DescribeUserScramCredentialsResponse response = await client.SendAsync(
            Destination.Any, new DescribeUserScramCredentialsRequest { Users = user is null ? null : [new() { Name = user }] });
        ToolException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        foreach (DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult result in response.Results
            .Where(each => each.ErrorCode != ErrorCode.ResourceNotFound).OrderBy(each => each.User, StringComparer.Ordinal))
        {
            ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage);
            IEnumerable<string> credentials = result.CredentialInfos.Select(each => $"{NameOf(each.Mechanism)}=iterations={each.Iterations}").Sorted();
            run.Print($"SCRAM credential configs for user-principal '{run.OneLine(result.User)}' are {string.Join(", ", credentials)}", new()
            {
                ["entity"] = new Dictionary<string, object?> { ["user"] = result.User },
                ["credentials"] = result.CredentialInfos.Select(each => new Dictionary<string, object?> { ["mechanism"] = NameOf(each.Mechanism), ["iterations"] = each.Iterations }),
            });
        }
    }

    public static async Task AlterAsync(ToolRun run, KafkaClient client, string user, ConfigChanges changes)
    {
        var request = new AlterUserScramCredentialsRequest();
        changes.Deleted.ForEach(name => request.Deletions.Add(new() { Name = user, Mechanism = ScramHash.Of(name).Mechanism }));
        request.Upsertions.AddRange(changes.Added.Select(each => Parse(run, user, ScramHash.Of(each.Key), each.Value)));
        run.Call = "alterUserScramCredentials";
        foreach (AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult result in (await client.SendAsync(Destination.Controller, request)).Results)
        {
            ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage);
        }
    }

    private static AlterUserScramCredentialsRequest.ScramCredentialUpsertion Parse(ToolRun run, string user, ScramHash hash, string text)
    {
        Match match = Regex.Match(text, @"\A(?:iterations=(-?[0-9]{0,9}),)?password=(.*)\z");
        if (!match.Success)
        {
            throw new ToolException($"Invalid credential property {hash.Name.Replace('-', '_')}={ConfigChanges.Hidden}")
            {
                Advice = $"Write {hash.Name}=[password=PASSWORD] or {hash.Name}=[iterations=N,password=PASSWORD].",
            };
        }

        int iterations = match.Groups[1].Value is "" or "-1" ? ScramHash.MinIterations : JavaText.ParseInt(match.Groups[1].Value);
        string password = match.Groups[2].Value;
        if (iterations < ScramHash.MinIterations)
        {
            throw new ToolException($"Iterations {iterations} is less than the minimum {ScramHash.MinIterations} required for {hash.Name}");
        }

        // The broker sees only the hash, and hashing with a huge count would take minutes before it refuses.
        ToolException.ThrowIfError(password.Length == 0 ? ErrorCode.UnacceptableCredential : ErrorCode.None, "Password must not be empty");
        ToolException.ThrowIfError(iterations > ScramHash.MaxIterations ? ErrorCode.UnacceptableCredential : ErrorCode.None, "Too many iterations");
        if (password.Contains(",iterations=", StringComparison.Ordinal))
        {
            run.Warn("Everything after password= is the password. Write iterations= first.");
        }

        byte[] salt = RandomNumberGenerator.GetBytes(SaltBytes);
        return new() { Name = user, Mechanism = hash.Mechanism, Iterations = iterations, Salt = salt, SaltedPassword = hash.SaltedPassword(password, salt, iterations) };
    }

    private static string NameOf(sbyte mechanism) => ScramHash.Find(mechanism)?.Name ?? "UNKNOWN";
}
