package compat.kafka;

import java.time.Instant;
import java.util.List;

/** A request of a Kafka client. */
public record KafkaRequest(String api, int version, String client, int broker, List<String> topics, String group,
        List<String> errors, boolean answered, String fault, Instant timestamp) {

    static KafkaRequest from(Json json) {
        return new KafkaRequest(json.text("api"), json.integer("version"), json.text("client"), json.integer("broker"),
                json.texts("topics"), json.text("group"), json.texts("errors"), json.flag("answered"), json.text("fault"),
                Instant.ofEpochMilli(json.number("timestamp")));
    }
}
