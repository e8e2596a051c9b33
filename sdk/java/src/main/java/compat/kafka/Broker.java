package compat.kafka;

/** The state of one broker. */
public record Broker(int id, String address, boolean running, boolean paused, boolean isolated) {
    static Broker from(Json json) {
        return new Broker(json.integer("id"), json.text("address"), json.flag("running"), json.flag("paused"), json.flag("isolated"));
    }
}
