package compat.kafka;

/** A schema to register. Each method returns a changed copy. */
public final class Schema {
    private final Json json;

    private Schema(Json json) {
        this.json = json;
    }

    public static Schema avro(String text) {
        return new Schema(Json.of("schema", text).with("type", "AVRO"));
    }

    public static Schema jsonSchema(String text) {
        return new Schema(Json.of("schema", text).with("type", "JSON"));
    }

    public static Schema protobuf(String text) {
        return new Schema(Json.of("schema", text).with("type", "PROTOBUF"));
    }

    public Schema reference(String name, String subject, int version) {
        return new Schema(json.withItem("references", Json.of("name", name).with("subject", subject).with("version", version)));
    }

    Json json() {
        return json;
    }
}
