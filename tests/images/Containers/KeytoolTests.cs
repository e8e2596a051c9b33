namespace Compat.Images.Tests.Containers;

/// <summary>The image's keytool script, on stores that Java's keytool has written.</summary>
public class KeytoolTests
{
    private static readonly string Stores = Path.Combine(Paths.Repository, "tests", "security", "Stores");

    [Theory]
    [InlineData("server.jks", "-storepass store-pw", 0, "server, PrivateKeyEntry,\nCertificate fingerprint (SHA-256): EB:E7:96:9A")]
    [InlineData("server.jks", "-v", 0, "Owner: CN=localhost,O=Test")]
    [InlineData("trust.jks", "-storepass store-pw -alias CA -rfc", 0, "Entry type: trustedCertEntry\n-----BEGIN CERTIFICATE-----")]
    [InlineData("marked-legacy.p12", "-storepass store-pw", 0, "contains 2 entries")]
    [InlineData("marked.p12", "-storepass store-pw -alias alice", 0, "alice, trustedCertEntry,\nCertificate fingerprint (SHA-256): 44:C0:E7:01")]
    [InlineData("server.jks", "-storepass wrong", 1, "password")]
    [InlineData("server.p12", "-storepass wrong", 1, "password")]
    [InlineData("server.p12", "-storepass store-pw -alias ca", 1, "alias <ca> does not exist")]
    [InlineData("ca.pem", "-v", 1, "no JKS or PKCS12 store")]
    [InlineData("missing.jks", "-v", 1, "does not exist")]
    [InlineData("server.jks", "-genkeypair", 1, "has only -list")]
    public async Task It_lists_a_store_or_says_why_not(string store, string options, int exitCode, string expected)
    {
        (int actual, string output, string error) = await ListAsync(Path.Combine(Stores, store), options);

        Assert.Equal(exitCode, actual);
        Assert.Contains(expected, exitCode == 0 ? output : error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(30)]
    [InlineData(900)]
    public async Task A_truncated_store_is_damaged(int length)
    {
        using var directory = new TemporaryDirectory();
        string path = Path.Combine(directory.Path, "short.jks");
        File.WriteAllBytes(path, File.ReadAllBytes(Path.Combine(Stores, "server.jks"))[..length]);

        Assert.Equal((1, "", $"keytool error: {path} is damaged"), await ListAsync(path, "-v"));
    }

    private static async Task<(int ExitCode, string Output, string Error)> ListAsync(string store, string options)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the script needs GNU's tools");
        Programs.Require("bash", "openssl");
        return (await ChildProcess.RunAsync("bash", [Path.Combine(Paths.Repository, "docker", "keytool"), "-list", "-keystore", store, .. options.Split(' ')]))!.Value;
    }
}
