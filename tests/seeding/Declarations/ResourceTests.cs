using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;

namespace Compat.Seeding.Tests.Declarations;

public sealed class ResourceTests
{
    public const string User = """
        apiVersion: kafka.strimzi.io/v1beta2
        kind: KafkaUser
        metadata: {name: ann, labels: {strimzi.io/cluster: main}}
        spec:
          authentication: {type: scram-sha-512}
          authorization:
            type: simple
            acls:
              - resource: {type: topic, name: orders}
                operations: [Read, Describe]
              - {resource: {type: group, name: app-, patternType: prefix}, operation: Read, host: 10.0.0.1, type: deny}
              - {resource: {type: cluster}, operations: [IdempotentWrite]}
          quotas: {producerByteRate: 1024, requestPercentage: 55}

        """;

    public const string Secret = "---\n{apiVersion: v1, kind: Secret, metadata: {name: ann}, data: {password: c2Vjw6k=}}\n";

    private const string Topic = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {name: a}\n";

    [Fact]
    public void Topics_of_Strimzi_and_jikkou_are_read_and_other_kinds_skipped()
    {
        var declared = Declared.Yaml("""
            apiVersion: v1
            kind: List
            items:
              - apiVersion: kafka.strimzi.io/v1beta2
                kind: KafkaTopic
                metadata: {name: my-orders}
                spec: {topicName: My_Orders, partitions: 3, replicas: 2, config: {retention.ms: -1}}
                status: {observedGeneration: 1}
              - {apiVersion: platform.confluent.io/v1beta1, kind: KafkaTopic, metadata: {name: c}, spec: {partitionCount: 1}}
              - {apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka}
            ---
            apiVersion: kafka.jikkou.io/v1
            kind: KafkaTopicList
            items:
              - metadata: {name: j}
                spec: {partitions: 2, configs: {cleanup.policy: compact}, configMapRefs: [shared]}
              - metadata: {name: old, annotations: {jikkou.io/delete: true}}
            ---
            {apiVersion: core.jikkou.io/v1, kind: ConfigMap, metadata: {name: shared}, data: {segment.ms: 100}}
            """);
        Assert.Equal(["My_Orders 3 2 retention.ms=-1", "j 2 -1 cleanup.policy=compact segment.ms=100"], declared.Topics());
        Assert.Equal(["a.yaml:9", "a.yaml:10", "a.yaml:17"], declared.Log.Lines.Select(line => line.Split(": ")[0]));
    }

    [Fact]
    public void A_user_has_a_password_ACLs_and_quotas()
    {
        var declared = new Declared { ["a.yaml"] = User, ["b.yaml"] = Secret };
        Assert.Equal("secé", Assert.Single(declared.Read().Users).Password);
        Assert.Equal(
            ["User:ann Read Topic orders", "User:ann Describe Topic orders", "User:ann@10.0.0.1 not Read Group app-...", "User:ann IdempotentWrite Cluster kafka-cluster"], declared.Acls());
        Assert.Equal(["ann producer_byte_rate 1024", "ann request_percentage 55"], declared.Read().Quotas.Select(each => $"{each.Quota.Entity[0].EntityName} {each.Quota.Key} {each.Quota.Value}"));
    }

    [Theory]
    [InlineData("b.yaml", "{apiVersion: v1, kind: Secret, metadata: {name: vault}, stringData: {pin: 0123}}")]
    [InlineData("/run/secrets/vault", "0123\r\n")]
    [InlineData("/run/secrets/vault/pin", "0123")]
    public void A_password_may_be_in_a_secret_of_another_name(string path, string content)
    {
        string user = User.Replace("scram-sha-512", "scram-sha-512, password: {valueFrom: {secretKeyRef: {name: vault, key: pin}}}", StringComparison.Ordinal);
        Assert.Equal("0123", Assert.Single(new Declared { ["a.yaml"] = user, [path] = content }.Read().Users).Password);
    }

    [Fact]
    public void A_user_without_a_password_is_a_warning_if_no_listener_offers_SCRAM()
    {
        var declared = Declared.Yaml(User);
        DeclarationSet set = declared.Read();
        Assert.Empty(set.Users);
        Assert.NotEmpty(set.Acls);
        Assert.Contains("the user ann is not created", Assert.Single(declared.Log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void The_error_for_a_missing_password_has_the_document_to_add()
    {
        var config = Declared.ConfigOf("listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT", "sasl.enabled.mechanisms=SCRAM-SHA-512");
        string error = new Declared { Config = config, ["a.yaml"] = User }.Error();
        Assert.StartsWith("a.yaml:3: the user ann has no password", error, StringComparison.Ordinal);
        Assert.Equal("PASSWORD", Assert.Single(Declared.Yaml($"{User}---\n{error[error.IndexOf('{', StringComparison.Ordinal)..]}").Read().Users).Password);
    }

    [Fact]
    public void A_declared_password_wins_over_a_saved_credential_and_conflicts_with_another_password()
    {
        DeclarationSet set = Declared.Yaml(User + Secret).Read();
        set.Add(new DeclaredUser("ann", "state") { Credential = new() { Mechanism = 2, StoredKey = new byte[64], ServerKey = new byte[64], Iterations = 4096 } });
        Assert.Equal("secé", Assert.Single(set.Users).Password);
        Assert.Throws<SeedException>(() => set.Add(new DeclaredUser("ann", "b.yaml:1") { Password = "other" }));
    }

    [Fact]
    public void A_TLS_user_is_the_subject_of_a_certificate()
    {
        var declared = Declared.Yaml(User.Replace("scram-sha-512", "tls", StringComparison.Ordinal));
        Assert.Empty(declared.Read().Users);
        Assert.Equal("User:CN=ann Read Topic orders", declared.Acls()[0]);
    }

    [Theory]
    [InlineData("[Read,", "[Raed,", "10: unknown operation \"Raed\"; did you mean Read?")]
    [InlineData("1024", "0", "13: Quota producer_byte_rate must be greater than 0")]
    [InlineData("c2Vjw6k=", "plain text", "15: a value under data must be base 64; put plain text under stringData")]
    [InlineData("c2Vjw6k=", "''", "3: the user ann has no valid password")]
    [InlineData("{password:", "{pass:", "15: the Secret \"ann\" has no key password under stringData or data")]
    public void A_mistake_in_a_user_is_named(string right, string wrong, string error) =>
        Assert.Equal($"a.yaml:{error}", Declared.Yaml((User + Secret).Replace(right, wrong, StringComparison.Ordinal)).Error());

    [Theory]
    [InlineData(Topic + "spec:\n  configs: {}", "5: unknown key \"configs\"; did you mean config?")]
    [InlineData(Topic + "sepc: {}", "4: unknown key \"sepc\"; did you mean spec?")]
    [InlineData("apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopik", "1: unknown kind KafkaTopik; did you mean KafkaTopic?")]
    [InlineData("apiVersion: kafka.strimzy.io/v1\nkind: KafkaTopic", "1: unknown apiVersion kafka.strimzy.io/v1; did you mean kafka.strimzi.io/v1?")]
    [InlineData("apiVerson: kafka.strimzi.io/v1\nkind: KafkaTopic", "1: unknown key \"apiVerson\"; did you mean apiVersion?")]
    public void A_mistake_in_a_topic_is_named(string text, string error) => Assert.Equal($"a.yaml:{error}", Declared.Yaml(text).Error());
}
