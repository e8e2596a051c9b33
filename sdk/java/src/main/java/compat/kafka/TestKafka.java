package compat.kafka;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A Kafka cluster with a schema registry, and with its data in memory. {@link CompatKafka} passes one to a test.
 * The {@code expect} methods wait for at most 30 seconds, and then throw {@link AssertionError}.
 */
public final class TestKafka implements AutoCloseable {
    private final Server server;
    private final Json cluster;
    private final Long withinMs;
    private final AtomicBoolean closed;

    /** The place of a record in its topic. */
    public record Position(int partition, long offset) {
    }

    /** Identifies an added fault. */
    public record Fault(int id) {
    }

    /** Identifies a snapshot. */
    public record Snapshot(int id) {
    }

    private TestKafka(Server server, Json cluster, Long withinMs, AtomicBoolean closed) {
        this.server = server;
        this.cluster = cluster;
        this.withinMs = withinMs;
        this.closed = closed;
    }

    /** Starts a cluster without JUnit. */
    public static TestKafka create(KafkaOptions options) {
        Server server = Server.shared();
        return new TestKafka(server, server.request("POST", "/clusters", options.json()), null, new AtomicBoolean());
    }

    /** Discards the cluster and closes its ports. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            server.request("DELETE", path(), Json.EMPTY);
        }
    }

    /** Returns a view of this cluster whose expectations wait for this time. */
    public TestKafka within(Duration limit) {
        return new TestKafka(server, cluster, limit.toMillis(), closed);
    }

    public String bootstrapServers() {
        return cluster.text("bootstrapServers");
    }

    public String schemaRegistryUrl() {
        return cluster.text("schemaRegistryUrl");
    }

    public String consoleUrl() {
        return cluster.text("consoleUrl");
    }

    public void createTopic(Topic topic) {
        call("create-topic", topic.json());
    }

    public void compact(String topic) {
        call("compact", Json.of("topic", topic));
    }

    /** Writes a record, and creates a missing topic. */
    public Position send(String topic, Message message) {
        Json position = call("send", message.json().with("topic", topic));
        return new Position(position.integer("partition"), position.number("offset"));
    }

    /** Returns all committed records. */
    public List<KafkaRecord> read(String topic) {
        return records(call("read", Json.of("topic", topic)));
    }

    /** Returns the schema's id. */
    public int registerSchema(String subject, Schema schema) {
        return call("register-schema", schema.json().with("subject", subject)).integer("id");
    }

    /** Waits until an old or new record matches. */
    public KafkaRecord expectRecord(String topic, Message match) {
        return KafkaRecord.from(expect("record", match.json().with("topic", topic)));
    }

    public void expectNoRecord(String topic, Message match, Duration duration) {
        within(duration).expect("no-record", match.json().with("topic", topic));
    }

    /** Waits until the topic has that many records. More are a failure, but 0 waits until it is empty. */
    public List<KafkaRecord> expectCount(String topic, int count) {
        return records(expect("count", Json.of("topic", topic).with("count", count)));
    }

    public void expectCommit(String group, String topic, int partition, long offset) {
        expect("commit", partition(topic, partition).with("group", group).with("offset", offset));
    }

    /** Waits until the group has committed all current records. */
    public void expectCaughtUp(String group, String topic) {
        expect("caught-up", Json.of("group", group).with("topic", topic));
    }

    public void expectMembers(String group, int count) {
        expect("members", Json.of("group", group).with("count", count));
    }

    /** Waits until the group has that many members, and they have all partitions. */
    public void expectBalanced(String group, int count) {
        expect("balanced", Json.of("group", group).with("count", count));
    }

    /** Waits until the fault has hit that many requests, and returns its hits. */
    public int expectHits(Fault fault, int count) {
        return expect("hits", Json.of("fault", fault.id()).with("count", count)).integer("hits");
    }

    public List<Broker> brokers() {
        return server.request("GET", path(), Json.EMPTY).objects("brokers").stream().map(Broker::from).toList();
    }

    /** Starts stopped brokers concurrently, because each waits for a majority of the controllers. */
    public void start(int... brokers) {
        Executor newThread = task -> new Thread(task).start();
        List<CompletableFuture<Void>> starts = Arrays.stream(brokers)
                .mapToObj(broker -> CompletableFuture.runAsync(() -> call("start", Json.of("broker", broker)), newThread))
                .toList();
        try {
            starts.forEach(CompletableFuture::join);
        } catch (CompletionException error) {
            throw new CompatException(error.getCause().getMessage(), error.getCause());
        }
    }

    /** Shuts a broker down cleanly. It keeps its port and data. */
    public void stop(int broker) {
        call("stop", Json.of("broker", broker));
    }

    /** Stops and starts a broker. */
    public void restart(int broker) {
        call("restart", Json.of("broker", broker));
    }

    /** Ends a broker without a shutdown, like kill -9. */
    public void kill(int broker) {
        call("kill", Json.of("broker", broker));
    }

    /** Freezes a broker, like SIGSTOP. */
    public void pause(int broker) {
        call("pause", Json.of("broker", broker));
    }

    /** Continues a paused broker. */
    public void resume(int broker) {
        call("resume", Json.of("broker", broker));
    }

    /** Simulates a full disk. */
    public void fillDisk(int broker) {
        call("fill-disk", Json.of("broker", broker));
    }

    /** Simulates a failed disk. */
    public void breakDisk(int broker) {
        call("break-disk", Json.of("broker", broker));
    }

    /** Ends a disk fault. */
    public void repairDisk(int broker) {
        call("repair-disk", Json.of("broker", broker));
    }

    /** Ends a broker's isolation. */
    public void rejoin(int broker) {
        call("rejoin", Json.of("broker", broker));
    }

    /** Disconnects a broker from the other brokers. */
    public void isolate(int broker) {
        call("isolate", Json.of("broker", broker));
    }

    /** Disconnects a broker from the other brokers and from clients. */
    public void isolateFromAll(int broker) {
        call("isolate", Json.of("broker", broker).with("fromClients", true));
    }

    public void moveLeader(String topic, int partition, int broker) {
        call("move-leader", partition(topic, partition).with("broker", broker));
    }

    public int leader(String topic, int partition) {
        return call("leader", partition(topic, partition)).integer("broker");
    }

    public int coordinator(String group) {
        return call("coordinator", Json.of("group", group)).integer("broker");
    }

    public int controller() {
        return call("controller", Json.EMPTY).integer("broker");
    }

    public Fault addFault(FaultRule rule) {
        return new Fault(call("add-fault", rule.json()).integer("fault"));
    }

    /** Ends a fault, and releases the requests that it holds. */
    public void removeFault(Fault fault) {
        call("remove-fault", Json.of("fault", fault.id()));
    }

    public void clearFaults() {
        call("clear-faults", Json.EMPTY);
    }

    /** Moves the brokers' clock forward, and returns its new time. */
    public Instant advanceClock(Duration duration) {
        return Instant.ofEpochMilli(call("advance-clock", Json.of("ms", duration.toMillis())).number("now"));
    }

    public Snapshot snapshot() {
        return new Snapshot(call("snapshot", Json.EMPTY).integer("snapshot"));
    }

    /** Writes a state file, such as failure.tar.zst. */
    public void save(Path file) {
        call("save", Json.of("path", file.toAbsolutePath().toString()));
    }

    /** Restarts the brokers with the data of a snapshot. */
    public void restore(Snapshot snapshot) {
        call("restore", Json.of("snapshot", snapshot.id()));
    }

    /** Restarts the brokers with the data of a state file. */
    public void restore(Path file) {
        call("restore", Json.of("path", file.toAbsolutePath().toString()));
    }

    public OptionalLong committed(String group, String topic, int partition) {
        Json result = call("committed", partition(topic, partition).with("group", group));
        return result.has("offset") ? OptionalLong.of(result.number("offset")) : OptionalLong.empty();
    }

    /** Returns the clients' last 10,000 requests. */
    public List<KafkaRequest> traffic() {
        return call("traffic", Json.EMPTY).objects("requests").stream().map(KafkaRequest::from).toList();
    }

    /** Describes what the brokers saw. It does not throw, so that it cannot hide a test's failure. */
    public String report() {
        try {
            return call("report", Json.EMPTY).text("text");
        } catch (CompatException error) {
            return "No report: " + error.getMessage();
        }
    }

    private String path() {
        return "/clusters/" + cluster.text("id");
    }

    private Json call(String operation, Json body) {
        return server.request("POST", path() + "/" + operation, body);
    }

    private Json expect(String subject, Json body) {
        return call("expect-" + subject, body.with("withinMs", withinMs));
    }

    private static Json partition(String topic, int partition) {
        return Json.of("topic", topic).with("partition", partition);
    }

    private static List<KafkaRecord> records(Json result) {
        return result.objects("records").stream().map(KafkaRecord::from).toList();
    }
}
