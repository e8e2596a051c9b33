package compat.kafka;

import java.time.Instant;
import java.util.Arrays;

/**
 * A record to send, or the key, value and headers that an expected record must have. Each method returns a changed copy.
 * Data is a String, a byte[], or a Map, List, Number or Boolean that is written as JSON.
 */
public final class Message {
    private final Json json;

    private Message(Json json) {
        this.json = json;
    }

    public static Message of(Object value) {
        return new Message(Json.of("value", value));
    }

    /** A JSON value. As an expectation, it matches JSON that has at least its members. */
    public static Message ofJson(String text) {
        return new Message(Json.of("value", JsonParser.parse(text)));
    }

    /** Matches every value. */
    public static Message any() {
        return new Message(Json.EMPTY);
    }

    public Message key(Object key) {
        return new Message(json.with("key", key));
    }

    public Message header(String name, Object value) {
        return new Message(json.withItem("headers", Arrays.asList(name, value)));
    }

    public Message partition(int partition) {
        return new Message(json.with("partition", partition));
    }

    public Message timestamp(Instant time) {
        return new Message(json.with("timestamp", time.toEpochMilli()));
    }

    /** Serializes the value with the subject's latest schema. */
    public Message valueSubject(String subject) {
        return new Message(json.with("valueSubject", subject));
    }

    /** Selects a message of a Protobuf schema. */
    public Message valueMessage(String name) {
        return new Message(json.with("valueMessage", name));
    }

    public Message keySubject(String subject) {
        return new Message(json.with("keySubject", subject));
    }

    public Message keyMessage(String name) {
        return new Message(json.with("keyMessage", name));
    }

    Json json() {
        return json;
    }
}
