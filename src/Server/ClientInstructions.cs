using System.Globalization;
using System.Text;

namespace Compat.Server;

/// <summary>
/// How clients connect to a broker that <c>--secure</c> protects, each in the form of its own: what is pasted has to arrive as it is, whatever blanks, quotation
/// marks and backslashes the name of the user and of the directory have.
/// </summary>
/// <param name="bootstrapServers">The broker.</param>
/// <param name="authority">The file with the certificate to trust.</param>
/// <param name="user">Who logs in.</param>
/// <param name="isWindows">Whether commands are for a shell of Windows.</param>
internal sealed class ClientInstructions(string bootstrapServers, string authority, string user, bool isWindows)
{
    private const string Password = "PASSWORD";

    /// <summary>One text for each kind of client.</summary>
    public IEnumerable<string> All => [Java, Librdkafka, Python, CSharp, JavaScript, Go];

    private string Java => string.Join('\n',
    [
        "Java, in client.properties:",
        $"bootstrap.servers={bootstrapServers}",
        "security.protocol=SASL_SSL",
        "sasl.mechanism=PLAIN",
        $"sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=\"{ForProperties(WithBackslashes(user, '"'))}\" password=\"{Password}\";",
        "ssl.truststore.type=PEM",
        $"ssl.truststore.location={ForProperties(authority)}",
    ]);

    private string Librdkafka =>
        $"librdkafka: kcat -L -b {bootstrapServers} -X security.protocol=SASL_SSL -X sasl.mechanisms=PLAIN"
        + $" -X {ForShell($"ssl.ca.location={authority}")} -X {ForShell($"sasl.username={user}")} -X sasl.password={Password}";

    private string Python =>
        $"Python: KafkaProducer(bootstrap_servers='{bootstrapServers}', security_protocol='SASL_SSL', sasl_mechanism='PLAIN', "
        + $"ssl_cafile='{WithBackslashes(authority, '\'')}', sasl_plain_username='{WithBackslashes(user, '\'')}', sasl_plain_password='{Password}')";

    private string CSharp =>
        $"C#, Confluent.Kafka: new ClientConfig {{ BootstrapServers = {Quoted(bootstrapServers)}, SecurityProtocol = SecurityProtocol.SaslSsl, SaslMechanism = SaslMechanism.Plain, "
        + $"SslCaLocation = {Quoted(authority)}, SaslUsername = {Quoted(user)}, SaslPassword = {Quoted(Password)} }}";

    private string JavaScript =>
        $"JavaScript, KafkaJS: new Kafka({{ brokers: [{QuotedServers}], ssl: {{ ca: [fs.readFileSync({Quoted(authority)})] }}, "
        + $"sasl: {{ mechanism: \"plain\", username: {Quoted(user)}, password: {Quoted(Password)} }} }})";

    private string Go => $$"""
        Go, sarama:
        pem, _ := os.ReadFile({{Quoted(authority)}})
        roots := x509.NewCertPool()
        roots.AppendCertsFromPEM(pem)
        config := sarama.NewConfig()
        config.Net.TLS.Enable, config.Net.TLS.Config = true, &tls.Config{RootCAs: roots}
        config.Net.SASL.Enable, config.Net.SASL.User, config.Net.SASL.Password = true, {{Quoted(user)}}, {{Quoted(Password)}}
        client, err := sarama.NewClient([]string{{{QuotedServers}}}, config)
        """.ReplaceLineEndings("\n");

    private string QuotedServers => string.Join(", ", bootstrapServers.Split(',').Select(Quoted));

    /// <summary>A string literal of C#, JavaScript and Go.</summary>
    private static string Quoted(string text) => $"\"{WithBackslashes(text, '"')}\"";

    private static string WithBackslashes(string text, char quote) =>
        text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace($"{quote}", $"\\{quote}", StringComparison.Ordinal);

    /// <summary>Java reads such a file as Latin-1, and a backslash as the beginning of an escape.</summary>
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

    private string ForShell(string text) =>
        text.All(letter => char.IsLetterOrDigit(letter) || "_-+=:,./@%".Contains(letter, StringComparison.Ordinal) || (isWindows && letter == '\\')) ? text
        : isWindows ? $"\"{text}\""
        : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
