using System.Diagnostics;

namespace Compat.Cluster.Tests.Compose;

/// <summary>
/// What the examples mount at /etc/kafka/secrets, made anew: stores of the same kind as theirs, which are PKCS12 with the authority beside the key although
/// they are called .jks, and the JAAS file.
/// </summary>
internal sealed class ComposeSecrets : IDisposable
{
    private const string Password = "abcdefgh";

    private readonly TemporaryDirectory _directory = new();

    private ComposeSecrets()
    {
    }

    /// <summary>client-sasl.properties, for librdkafka.</summary>
    public static IReadOnlyDictionary<string, string> SaslClient { get; } = new Dictionary<string, string>
    {
        ["security.protocol"] = "sasl_plaintext",
        ["sasl.mechanism"] = "PLAIN",
        ["sasl.username"] = "alice",
        ["sasl.password"] = "alice-secret",
    };

    public string Path => _directory.Path;

    /// <summary>client-ssl.properties, for librdkafka.</summary>
    public IReadOnlyDictionary<string, string> TlsClient => new Dictionary<string, string>
    {
        ["security.protocol"] = "ssl",
        ["ssl.ca.location"] = At("ca.pem"),
        ["ssl.keystore.location"] = At("client.keystore.jks"),
        ["ssl.keystore.password"] = Password,
        ["ssl.endpoint.identification.algorithm"] = "none",
    };

    public static ComposeSecrets WithLogins()
    {
        ComposeSecrets secrets = new();
        File.WriteAllText(
            secrets.At("broker_jaas.conf"),
            """
            // A comment, as the example has one.
            KafkaServer {
                org.apache.kafka.common.security.plain.PlainLoginModule required
                username="admin"
                password="admin-secret"
                user_admin="admin-secret"
                user_alice="alice-secret";
            };
            """);
        return secrets;
    }

    /// <summary>Makes the stores with openssl, and with Java's keytool if it is there.</summary>
    public static async Task<ComposeSecrets> CreateAsync()
    {
        Programs.Require("openssl");
        ComposeSecrets secrets = new();
        Assert.True(await secrets.RunAsync("openssl", "req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.pem -days 3650 -subj /O=apache/OU=kafka/CN=localhost"));
        bool hasKeytool = Programs.IsInstalled("keytool")
            && await secrets.RunAsync("keytool", $"-importcert -noprompt -alias caroot -file ca.pem -keystore kafka.truststore.jks -storepass {Password}");
        if (!hasKeytool)
        {
            Assert.True(await secrets.RunAsync("openssl", $"pkcs12 -export -nokeys -in ca.pem -out kafka.truststore.jks -passout pass:{Password}"));
        }

        foreach (string name in new[] { "kafka01", "client" })
        {
            string store = $"{name}.keystore.jks";
            Assert.True(await secrets.RunAsync("openssl", $"req -newkey rsa:2048 -nodes -keyout {name}.key -out {name}.csr -subj /CN=Unknown"));
            Assert.True(await secrets.RunAsync("openssl", $"x509 -req -in {name}.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 3650 -out {name}.pem"));
            Assert.True(await secrets.RunAsync("openssl", $"pkcs12 -export -name localhost -inkey {name}.key -in {name}.pem -certfile ca.pem -out {store} -passout pass:{Password}"));
            if (hasKeytool)
            {
                Assert.True(await secrets.RunAsync("keytool", $"-importcert -noprompt -alias caroot -file ca.pem -keystore {store} -storepass {Password}"));
            }
        }

        foreach (string file in new[] { "kafka_keystore_creds", "kafka_ssl_key_creds", "kafka_truststore_creds" })
        {
            await File.WriteAllTextAsync(secrets.At(file), $"{Password}\n");
        }

        return secrets;
    }

    public void Dispose() => _directory.Dispose();

    private string At(string file) => System.IO.Path.Combine(Path, file);

    private async Task<bool> RunAsync(string program, string arguments)
    {
        try
        {
            using Process process = Process.Start(new ProcessStartInfo(program, arguments) { WorkingDirectory = Path, RedirectStandardError = true, RedirectStandardOutput = true })!;
            Task<string> said = process.StandardError.ReadToEndAsync();
            string output = await process.StandardOutput.ReadToEndAsync();
            await process.WaitForExitAsync();
            Assert.True(process.ExitCode == 0, $"{program} {arguments}\n{output}\n{await said}");
            return true;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }
}
