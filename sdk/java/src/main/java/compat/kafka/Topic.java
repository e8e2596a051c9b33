package compat.kafka;

/** A topic to create. Each method returns a changed copy. */
public final class Topic {
    private final Json json;

    private Topic(Json json) {
        this.json = json;
    }

    /** A topic with one partition and up to three replicas. */
    public static Topic named(String name) {
        return new Topic(Json.of("topic", name));
    }

    public Topic partitions(int count) {
        return new Topic(json.with("partitions", count));
    }

    public Topic replicas(int count) {
        return new Topic(json.with("replicas", count));
    }

    public Topic setting(String name, Object value) {
        return new Topic(json.withEntry("settings", name, value));
    }

    Json json() {
        return json;
    }
}
