package compat.kafka;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/** A stored record. Its key and value are null, UTF-8 text, or decoded JSON text for data in the schema registry's format. */
public record KafkaRecord(String topic, int partition, long offset, Instant timestamp,
        String key, String value, byte[] keyBytes, byte[] valueBytes, List<Header> headers) {

    /** A header of a stored record. */
    public record Header(String key, String value, byte[] valueBytes) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Header header && Arrays.deepEquals(parts(), header.parts());
        }

        @Override
        public int hashCode() {
            return Arrays.deepHashCode(parts());
        }

        private Object[] parts() {
            return new Object[] {key, value, valueBytes};
        }
    }

    /** Compares the bytes by content. */
    @Override
    public boolean equals(Object other) {
        return other instanceof KafkaRecord stored && Arrays.deepEquals(parts(), stored.parts());
    }

    @Override
    public int hashCode() {
        return Arrays.deepHashCode(parts());
    }

    private Object[] parts() {
        return new Object[] {topic, partition, offset, timestamp, key, value, keyBytes, valueBytes, headers};
    }

    static KafkaRecord from(Json json) {
        List<Header> headers = json.objects("headers").stream()
                .map(header -> new Header(header.text("key"), header.text("value"), header.bytes("valueBase64")))
                .toList();
        Instant timestamp = Instant.ofEpochMilli(json.number("timestamp"));
        return new KafkaRecord(json.text("topic"), json.integer("partition"), json.number("offset"), timestamp,
                json.text("key"), json.text("value"), json.bytes("keyBase64"), json.bytes("valueBase64"), headers);
    }
}
