using System.Globalization;
using System.Text;
using Compat.Web.Console.Connect;
using static Compat.Web.Console.Connect.SourceText;

namespace Compat.Server.Secure;

/// <summary>
/// Connection examples for a broker with <c>--secure</c>. Each uses its language's quoting, so that it can be pasted even if the
/// user or directory name has spaces, quotes or backslashes.
/// </summary>
/// <param name="bootstrapServers">The broker's addresses.</param>
/// <param name="authority">The file with the certificate to trust.</param>
/// <param name="user">The user name.</param>
/// <param name="forShell">Quotes a word for the user's shell.</param>
internal sealed class ClientInstructions(string bootstrapServers, string authority, string user, Func<string, string> forShell)
{
    private const string Password = "PASSWORD";

    /// <summary>One text for each kind of client.</summary>
    public IEnumerable<string> All => [Java, Librdkafka, Python, CSharp, JavaScript, Go];

    private ClientSetup Access => new(bootstrapServers, authority, "PLAIN", user);

    private string Java => string.Join('\n',
    [
        "Java, in client.properties:",
        $"bootstrap.servers={bootstrapServers}",
        $"sasl.jaas.config={Access.LoginModule} required username={ForProperties(Quoted(user))} password=\"{Password}\";",
        .. Access.Java.Select(setting => $"{setting.Name}={ForProperties(setting.Value)}"),
    ]);

    private string Librdkafka =>
        $"librdkafka: kcat -L -b {forShell(bootstrapServers)}"
        + string.Concat(Access.Librdkafka.Select(setting => $" -X {forShell($"{setting.Name}={(setting.IsVariable ? Password : setting.Value)}")}"));

    private string Python =>
        $"Python: KafkaProducer(bootstrap_servers='{bootstrapServers}', security_protocol='SASL_SSL', sasl_mechanism='PLAIN', "
        + $"ssl_cafile='{WithBackslashes(authority, '\'')}', sasl_plain_username='{WithBackslashes(user, '\'')}', sasl_plain_password='{Password}')";

    private string CSharp =>
        $"C#, Confluent.Kafka: new ClientConfig {{ BootstrapServers = {Quoted(bootstrapServers)}, SecurityProtocol = SecurityProtocol.SaslSsl, SaslMechanism = SaslMechanism.Plain, "
        + $"SslCaLocation = {Quoted(authority)}, SaslUsername = {Quoted(user)}, SaslPassword = {Quoted(Password)} }}";

    private string JavaScript =>
        $"JavaScript, KafkaJS: new Kafka({{ brokers: [{Access.QuotedServers}], ssl: {{ ca: [fs.readFileSync({Quoted(authority)})] }}, "
        + $"sasl: {{ mechanism: \"plain\", username: {Quoted(user)}, password: {Quoted(Password)} }} }})";

    private string Go => $$"""
        Go, sarama:
        pem, _ := os.ReadFile({{Quoted(authority)}})
        roots := x509.NewCertPool()
        roots.AppendCertsFromPEM(pem)
        config := sarama.NewConfig()
        config.Net.TLS.Enable, config.Net.TLS.Config = true, &tls.Config{RootCAs: roots}
        config.Net.SASL.Enable, config.Net.SASL.User, config.Net.SASL.Password = true, {{Quoted(user)}}, {{Quoted(Password)}}
        client, err := sarama.NewClient([]string{{{Access.QuotedServers}}}, config)
        """.ReplaceLineEndings("\n");

    /// <summary>Java reads a properties file as Latin-1, and treats a backslash as an escape.</summary>
    private static string ForProperties(string text)
    {
        var escaped = new StringBuilder(text.Length);
        foreach (char letter in text)
        {
            _ = letter == '\\' ? escaped.Append(@"\\")
                : char.IsAscii(letter) ? escaped.Append(letter)
                : escaped.Append(CultureInfo.InvariantCulture, $"\\u{(int)letter:X4}");
        }

        return escaped.ToString();
    }
}
