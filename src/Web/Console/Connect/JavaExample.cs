namespace Compat.Web.Console.Connect;

/// <summary>The example for Apache Kafka's Java client.</summary>
internal static class JavaExample
{
    private const string Variable = "System.getenv(\"NAME\")";
    private const string Copy = "mvn -q dependency:copy -DoutputDirectory=lib -Dartifact=";
    private const string Install = $"{Copy}org.apache.kafka:kafka-clients:4.1.0 && {Copy}org.slf4j:slf4j-api:1.7.36";

    private const string Quote = """


            static String quoted(String text) {
                return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
            }
        """;

    public static Example Of(ClientSetup access, string topic) => new("java", "Java", "App.java", Install, "java -cp \"lib/*\" App.java", $$"""
        import java.time.Duration;
        import java.util.List;
        import java.util.Properties;
        import org.apache.kafka.clients.consumer.KafkaConsumer;
        import org.apache.kafka.clients.producer.KafkaProducer;
        import org.apache.kafka.clients.producer.ProducerRecord;
        import org.apache.kafka.common.serialization.StringDeserializer;
        import org.apache.kafka.common.serialization.StringSerializer;

        public class App {
            public static void main(String[] args) throws Exception {
                var config = new Properties();
        {{Example.Lines(access, "java", access.Java, Variable, (name, value) => $"        config.put({name}, {value});")}}{{Login(access)}}

                try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                    producer.send(new ProducerRecord<>("{{topic}}", "hello from Java")).get();
                }

                config.put("group.id", "java-app");
                config.put("auto.offset.reset", "earliest");
                try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                    consumer.subscribe(List.of("{{topic}}"));
                    while (true) {
                        consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println(record.value()));
                    }
                }
            }{{(access.Mechanism is null ? "" : Quote)}}
        }
        """);

    private static string Login(ClientSetup access) => access.Mechanism switch
    {
        null => "",
        ClientSetup.OAuth => Jaas(access, "clientId", ClientSetup.ClientId, "clientSecret", ClientSetup.ClientSecret)
            + $"\n        System.setProperty(\"org.apache.kafka.sasl.oauthbearer.allowed.urls\", {Example.Expression(ClientSetup.TokenUrl, Variable)});",
        _ => Jaas(access, "username", access.UserName, "password", ClientSetup.Password),
    };

    private static string Jaas(ClientSetup access, string userOption, ClientSetting user, string secretOption, ClientSetting secret) => $"""

                config.put("sasl.jaas.config", "{access.LoginModule} required"
                    + " {userOption}=" + quoted({Example.Expression(user, Variable)})
                    + " {secretOption}=" + quoted({Example.Expression(secret, Variable)}) + ";");
        """;
}
