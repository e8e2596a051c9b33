namespace Compat.Web.Console.Connect;

/// <summary>The example for KafkaJS.</summary>
internal static class JavaScriptExample
{
    private const string Variable = "process.env.NAME";

    public static Example Of(ClientSetup access, string topic) => new("javascript", "JavaScript", "app.mjs", "npm install kafkajs", "node app.mjs", $$"""
        {{(access.Authority is null ? "" : "import { readFileSync } from \"node:fs\";\n")}}import kafkajs from "kafkajs";

        const kafka = new kafkajs.Kafka({
          brokers: [{{access.QuotedServers}}],
          clientId: "javascript-app",{{Tls(access)}}{{Sasl(access)}}
        });

        const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
        await producer.connect();
        await producer.send({ topic: "{{topic}}", messages: [{ value: "hello from JavaScript" }] });

        const consumer = kafka.consumer({ groupId: "javascript-app" });
        await consumer.connect();
        await consumer.subscribe({ topics: ["{{topic}}"], fromBeginning: true });
        await consumer.run({ eachMessage: async ({ message }) => console.log(message.value?.toString()) });
        """);

    private static string Tls(ClientSetup access) =>
        access.Authority is null ? ""
        : $"\n  ssl: {{ ca: {Read(access.Authority)}{(access.Certificate is { } own ? $", cert: {Read(own)}, key: {Read(own)}" : "")} }},";

    private static string Read(string file) => $"readFileSync({SourceText.Quoted(file)})";

    private static string Sasl(ClientSetup access) => access.Mechanism switch
    {
        null => "",
        ClientSetup.OAuth => $"\n  sasl: {{ mechanism: \"oauthbearer\", oauthBearerProvider: async () => ({{ value: {Example.Expression(ClientSetup.Token, Variable)} }}) }},",
        _ => $"\n  sasl: {{ mechanism: \"{(access.Mechanism == ClientSetup.Plain ? "plain" : $"scram-sha-{access.Mechanism[^3..]}")}\", "
            + $"username: {Example.Expression(access.UserName, Variable)}, password: {Example.Expression(ClientSetup.Password, Variable)} }},",
    };
}
