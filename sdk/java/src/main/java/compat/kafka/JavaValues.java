package compat.kafka;

import java.lang.reflect.Array;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/** Converts Java's own values to strings, lists and maps. */
final class JavaValues {
    /** The toString of a time may omit zero seconds, but JSON libraries write them. */
    private static final Map<Class<?>, DateTimeFormatter> TIME_FORMATS = Map.of(
            Instant.class, DateTimeFormatter.ISO_INSTANT,
            LocalDate.class, DateTimeFormatter.ISO_LOCAL_DATE,
            LocalTime.class, DateTimeFormatter.ISO_LOCAL_TIME,
            LocalDateTime.class, DateTimeFormatter.ISO_LOCAL_DATE_TIME,
            OffsetDateTime.class, DateTimeFormatter.ISO_OFFSET_DATE_TIME);

    private JavaValues() {
    }

    static Object toJsonValue(Object value) {
        if (value instanceof Enum<?> constant) {
            return constant.name();
        }
        if (value instanceof UUID || value instanceof Character || value instanceof Duration) {
            return value.toString();
        }
        if (TIME_FORMATS.containsKey(value.getClass())) {
            return TIME_FORMATS.get(value.getClass()).toFormat().format(value);
        }
        if (value instanceof Record) {
            return components(value);
        }
        if (value.getClass().isArray()) {
            return IntStream.range(0, Array.getLength(value)).mapToObj(index -> Array.get(value, index)).toList();
        }
        throw new IllegalArgumentException("Cannot write a " + value.getClass().getName() + ". Use a String, byte[], Number, Boolean, "
                + "Map, List, record, enum, UUID or Instant. Pass JSON text to Message.ofJson, and a predicate to Message.where.");
    }

    static boolean containsInstant(Object value) {
        if (value instanceof Record || value instanceof Object[]) {
            return containsInstant(toJsonValue(value));
        }
        if (value instanceof Map<?, ?> map) {
            return containsInstant(map.values());
        }
        if (value instanceof Collection<?> items) {
            return items.stream().anyMatch(JavaValues::containsInstant);
        }
        return value instanceof Instant || value instanceof OffsetDateTime;
    }

    private static Map<String, Object> components(Object value) {
        Map<String, Object> members = new LinkedHashMap<>();
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            Method accessor = component.getAccessor();
            try {
                accessor.setAccessible(true);
                members.put(component.getName(), accessor.invoke(value));
            } catch (ReflectiveOperationException | InaccessibleObjectException error) {
                throw new IllegalArgumentException("Cannot call " + accessor + ". Use a Map, or open its package to compat.kafka.", error);
            }
        }
        return members;
    }
}
