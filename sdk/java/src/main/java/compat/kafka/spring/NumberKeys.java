package compat.kafka.spring;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Finds the format in which the application reads number keys. */
final class NumberKeys {
    /** The first one that is set decides. An ErrorHandlingDeserializer has a delegate. */
    private static final List<String> PROPERTIES = List.of(
            "spring.kafka.consumer.properties.spring.deserializer.key.delegate.class",
            "spring.kafka.consumer.key-deserializer");
    private static final String PACKAGE = "org.apache.kafka.common.serialization.";
    private static final Map<String, String> FORMATS = Map.of(
            PACKAGE + "ShortDeserializer", "short",
            PACKAGE + "IntegerDeserializer", "int",
            PACKAGE + "LongDeserializer", "long",
            PACKAGE + "FloatDeserializer", "float",
            PACKAGE + "DoubleDeserializer", "double");

    private NumberKeys() {
    }

    static Optional<String> format(UnaryOperator<String> placeholders) {
        return PROPERTIES.stream()
                .map(name -> placeholders.apply("${" + name + ":}").strip())
                .filter(deserializer -> !deserializer.isEmpty())
                .findFirst()
                .map(FORMATS::get);
    }
}
