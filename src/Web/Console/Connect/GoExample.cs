namespace Compat.Web.Console.Connect;

/// <summary>The example for sarama. Its lines are indented with four spaces here, and with tabs in the result.</summary>
internal static class GoExample
{
    private const string Variable = "os.Getenv(\"NAME\")";

    public static Example Of(ClientSetup access, string topic) => new("go", "Go", "main.go", Install(access), "go run .", WithTabs($$"""
        package main

        import (
            "context"{{(access.Authority is null ? "" : "\n    \"crypto/tls\"\n    \"crypto/x509\"")}}
            "fmt"
            "log"{{(access.Authority is null && access.Mechanism is null ? "" : "\n    \"os\"")}}

            "github.com/IBM/sarama"{{(IsScram(access) ? "\n    \"github.com/xdg-go/scram\"" : "")}}
        )

        func main() {
            brokers := []string{{{access.QuotedServers}}}
            config := sarama.NewConfig()
            config.ClientID = "go-app"
            config.Version = sarama.V2_1_0_0
            config.Producer.Return.Successes = true
            config.Consumer.Offsets.Initial = sarama.OffsetOldest{{Tls(access)}}{{Sasl(access)}}

            producer, err := sarama.NewSyncProducer(brokers, config)
            check(err)
            _, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: "{{topic}}", Value: sarama.StringEncoder("hello from Go")})
            check(err)

            group, err := sarama.NewConsumerGroup(brokers, "go-app", config)
            check(err)
            for {
                check(group.Consume(context.Background(), []string{"{{topic}}"}, printer{}))
            }
        }

        type printer struct{}

        func (printer) Setup(sarama.ConsumerGroupSession) error   { return nil }
        func (printer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

        func (printer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
            for record := range claim.Messages() {
                fmt.Println(string(record.Value))
                session.MarkMessage(record, "")
            }
            return nil
        }

        func check(err error) {
            if err != nil {
                log.Fatal(err)
            }
        }{{LoginType(access)}}
        """));

    private static bool IsScram(ClientSetup access) => access.Mechanism is not (null or ClientSetup.Plain or ClientSetup.OAuth);

    private static string Install(ClientSetup access) => "go mod init app && go get github.com/IBM/sarama" + (IsScram(access) ? " github.com/xdg-go/scram" : "");

    private static string WithTabs(string text) => text.Replace("\n        ", "\n\t\t", StringComparison.Ordinal).Replace("\n    ", "\n\t", StringComparison.Ordinal);

    private static string Tls(ClientSetup access) => access.Authority is null ? "" : $$"""


            authority, err := os.ReadFile({{SourceText.Quoted(access.Authority)}})
            check(err)
            config.Net.TLS.Enable = true
            config.Net.TLS.Config = &tls.Config{RootCAs: x509.NewCertPool()}
            config.Net.TLS.Config.RootCAs.AppendCertsFromPEM(authority)
        """ + (access.Certificate is not { } own ? "" : $$"""

            own, err := tls.LoadX509KeyPair({{SourceText.Quoted(own)}}, {{SourceText.Quoted(own)}})
            check(err)
            config.Net.TLS.Config.Certificates = []tls.Certificate{own}
        """);

    private static string Sasl(ClientSetup access) => access.Mechanism is null ? "" : $"""


            config.Net.SASL.Enable = true
            config.Net.SASL.Mechanism = "{access.Mechanism}"

        """ + (access.Mechanism == ClientSetup.OAuth ? "    config.Net.SASL.TokenProvider = login{}" : $"""
            config.Net.SASL.User = {Example.Expression(access.UserName, Variable)}
            config.Net.SASL.Password = {Example.Expression(ClientSetup.Password, Variable)}
        """) + (IsScram(access) ? "\n    config.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &login{} }" : "");

    private static string LoginType(ClientSetup access) => access.Mechanism switch
    {
        null or ClientSetup.Plain => "",
        ClientSetup.OAuth => $$"""


            type login struct{}

            func (login) Token() (*sarama.AccessToken, error) {
                return &sarama.AccessToken{Token: {{Example.Expression(ClientSetup.Token, Variable)}}}, nil
            }
            """,
        _ => $$"""


            type login struct{ *scram.ClientConversation }

            func (l *login) Begin(user, password, authorizationID string) error {
                client, err := scram.SHA{{access.Mechanism[^3..]}}.NewClient(user, password, authorizationID)
                if err == nil {
                    l.ClientConversation = client.NewConversation()
                }
                return err
            }
            """,
    };
}
