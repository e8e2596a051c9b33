package compat.kafka;

import java.nio.file.Path;
import java.util.List;

/** The options of a cluster. Each method returns a changed copy. */
public final class KafkaOptions {
    private final Json json;

    private KafkaOptions(Json json) {
        this.json = json;
    }

    /** One broker on a free port. */
    public static KafkaOptions defaults() {
        return new KafkaOptions(Json.EMPTY);
    }

    public KafkaOptions brokers(int count) {
        return new KafkaOptions(json.with("brokers", count));
    }

    public KafkaOptions topic(Topic topic) {
        return new KafkaOptions(json.withItem("topics", topic.json()));
    }

    public KafkaOptions setting(String name, Object value) {
        return new KafkaOptions(json.withEntry("settings", name, value));
    }

    /** Adds a file or folder with seed data or a saved state. */
    public KafkaOptions seed(Path path) {
        return new KafkaOptions(json.withItem("from", path.toAbsolutePath().toString()));
    }

    public KafkaOptions racks(String... names) {
        return new KafkaOptions(json.with("racks", List.of(names)));
    }

    /** Limits clients to the requests of a Kafka release, such as "3.7". */
    public KafkaOptions release(String release) {
        return new KafkaOptions(json.with("release", release));
    }

    /** Sets the first broker's port. */
    public KafkaOptions port(int port) {
        return new KafkaOptions(json.with("port", port));
    }

    /** Names the findings that do not fail the test, such as "unread-input". Each failure names its finding. */
    public KafkaOptions allow(String... findings) {
        return new KafkaOptions(json.with("allow", List.of(findings)));
    }

    /** Makes {@link TestKafka#close} fail for all warnings, including those of later releases. */
    public KafkaOptions warningsAsErrors() {
        return new KafkaOptions(json.with("warningsAsErrors", true));
    }

    /** Sets the {@link Message#keyFormat} of sent number keys that have neither a format nor a subject. */
    public KafkaOptions numberKeyFormat(String format) {
        return new KafkaOptions(json.with("numberKeyFormat", format));
    }

    Json json() {
        return json;
    }
}
