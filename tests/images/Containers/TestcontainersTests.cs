namespace Compat.Images.Tests.Containers;

/// <summary>
/// Replays what the Kafka module of each Testcontainers library does: the variables, the command that waits for a script, the script with the
/// module's edits of the image, and the condition that it waits for.
/// </summary>
[Trait("Needs", "NativeBinary")]
public class TestcontainersTests
{
    private const string Id = "4L6g3nShT-eMCtK--X86sw";
    private const string Running = "Transitioning from RECOVERY to RUNNING";
    private const string Started = @"\[KafkaServer id=\d+\] started";
    private const string Advertise = "export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9093,BROKER://$(hostname -i):9092";
    private const string Steps = "/etc/confluent/docker";
    private const string SkipChecks = $"echo '' > {Steps}/ensure";
    private const string ConfigureAndLaunch = $". {Steps}/bash-config\n{Steps}/configure\n{Steps}/launch";

    private static readonly string[] WithZooKeeper =
    [
        "KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092", "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
        "KAFKA_INTER_BROKER_LISTENER_NAME=BROKER", "KAFKA_BROKER_ID=1", "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1", "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS=1",
        "KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR=1", "KAFKA_TRANSACTION_STATE_LOG_MIN_ISR=1", $"KAFKA_LOG_FLUSH_INTERVAL_MESSAGES={long.MaxValue}",
        "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0",
    ];

    private static readonly string[] WithQuorum =
    [
        .. WithZooKeeper[2..], "KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092,CONTROLLER://0.0.0.0:9094", "KAFKA_NODE_ID=1",
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT", "KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9094",
    ];

    private static readonly string[] WithKRaft = [.. WithQuorum, "KAFKA_PROCESS_ROLES=broker,controller", "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER"];

    // The .NET module does the same for Apache's image, and ends the listeners with a comma.
    [Theory]
    [InlineData("/etc/kafka/docker/run", "")]
    [InlineData($"{Steps}/run", "")]
    [InlineData("exec /etc/kafka/docker/run", ",")]
    public Task Java_and_dotnet_with_KRaft(string start, string end) =>
        ReplayAsync([.. WithKRaft, $"CLUSTER_ID={Id}"], entrypoint: null, $"{Advertise}{end}\n{start}", Running);

    [Fact]
    public Task Java_with_ZooKeeper() => ReplayAsync(
        [.. WithZooKeeper, "KAFKA_ZOOKEEPER_CONNECT=localhost:2181"], ["sh", "-c"], $"{Advertise}\n{SkipChecks}\n{ZooKeeper("/tmp/")}\n{Steps}/run", Started);

    [Fact]
    public Task Dotnet_with_ZooKeeper() => ReplayAsync(
        [.. WithQuorum, $"CLUSTER_ID={Id}", "KAFKA_ZOOKEEPER_CONNECT=localhost:2181"], ["/bin/sh", "-c"], $"{SkipChecks}\n{ZooKeeper("")}\n{Advertise},\nexec {Steps}/run", Started);

    [Fact]
    public Task Python_with_ZooKeeper() => ReplayAsync(
        WithZooKeeper, entrypoint: null, $"{ZooKeeper("")}\nexport KAFKA_ZOOKEEPER_CONNECT='localhost:2181'\n{Advertise}\n{ConfigureAndLaunch}", Started, shell: "sh");

    [Fact]
    public Task Python_with_KRaft() => ReplayAsync(
        [.. WithKRaft, $"CLUSTER_ID={Id}"], entrypoint: null, $"{Format(Id)}\n{Advertise}\n{ConfigureAndLaunch}", "Kafka Server started", shell: "sh",
        check: $"kafka-cluster cluster-id --bootstrap-server localhost:9093 | grep {Id}");

    // The module formats with a random id, whatever WithClusterID has put into the variable.
    [Fact]
    public Task Go() => ReplayAsync(
        [.. WithKRaft, "CLUSTER_ID=test-cluster", "KAFKA_REST_BOOTSTRAP_SERVERS=PLAINTEXT://0.0.0.0:9093"], ["sh", "-c"],
        $"{Advertise}\n{Format("\"$(kafka-storage random-uuid)\"")}\n{SkipChecks}\n{ConfigureAndLaunch}", Running, shell: "bash");

    // The module waits for the health check, or for all exposed ports.
    [Fact]
    public Task Node_with_ZooKeeper() => ReplayAsync(
        [.. WithZooKeeper, "KAFKA_ADVERTISED_LISTENERS=BROKER://localhost:9092", "KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE=false", "KAFKA_ZOOKEEPER_CONNECT=localhost:2181"],
        ["sh", "-c"], $"{Advertise}\n{SkipChecks}\n{ZooKeeper("")}\n{Steps}/run", line: "",
        check: "dub wait localhost 2181 100 && nc -vz -w 1 localhost 9093 && cat /proc/net/tcp* | awk '{print $2}' | grep -i :0885");

    [Fact]
    public Task Node_with_KRaft_and_a_SCRAM_user() => ReplayAsync(
        [.. WithKRaft, $"CLUSTER_ID={Id}", "KAFKA_ADVERTISED_LISTENERS=BROKER://localhost:9092"], ["sh", "-c"],
        $"{Advertise}\n{Format($"{Id} --add-scram \"SCRAM-SHA-512=[name=ann,password=secret]\"")}\n{Steps}/run", line: "",
        check: "kafka-configs --bootstrap-server localhost:9093 --describe --entity-type users --entity-name ann | grep SCRAM-SHA-512");

    private static string ZooKeeper(string folder) => $"echo 'clientPort=2181' > {folder}zookeeper.properties\nzookeeper-server-start {folder}zookeeper.properties &";

    private static string Format(string id) =>
        $"sed -i '/KAFKA_ZOOKEEPER_CONNECT/d' {Steps}/configure\necho 'kafka-storage format --ignore-formatted -t {id} -c /etc/kafka/kafka.properties' >> {Steps}/configure";

    private static async Task ReplayAsync(string[] environment, string[]? entrypoint, string script, string line, string shell = "", string check = "true")
    {
        const string Script = "/tmp/testcontainers_start.sh";
        string command = $"while [ ! -f {Script} ]; do sleep 0.1; done; {shell} {Script}";
        await using Container container = await Container.StartAsync(
            new() { Environment = environment, Entrypoint = entrypoint, Command = entrypoint is null ? ["sh", "-c", command] : [command] });

        container.Copy(Script, $"#!/bin/bash\n{script}\n");
        await container.LoggedAsync(line);
        await container.HealthyAsync();

        await container.ShellAsync(check);
        Assert.Equal("hello", await container.ShellAsync(
            "echo hello | kafka-console-producer --bootstrap-server localhost:9093 --topic t"
            + " && kafka-console-consumer --bootstrap-server localhost:9093 --topic t --from-beginning --max-messages 1 --timeout-ms 100000"));
        Assert.Equal("1654", await container.BrokerUserAsync());
    }
}
