package compat.kafka;

import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** An immutable JSON object. A JSON library could conflict with the application's version of it. */
record Json(Map<?, ?> members) {
    static final Json EMPTY = new Json(Map.of());

    static Json of(String name, Object value) {
        return EMPTY.with(name, value);
    }

    static Json parse(String text) {
        if (JsonParser.parse(text) instanceof Map<?, ?> members) {
            return new Json(members);
        }
        throw new IllegalArgumentException("Not a JSON object: " + text);
    }

    Json with(String name, Object value) {
        Map<Object, Object> copy = new LinkedHashMap<>(members);
        copy.put(name, value);
        return new Json(copy);
    }

    Json without(String name) {
        Map<Object, Object> copy = new LinkedHashMap<>(members);
        copy.remove(name);
        return new Json(copy);
    }

    /** Adds an item to the array with this name. */
    Json withItem(String name, Object item) {
        List<Object> items = new ArrayList<>(list(name));
        items.add(item);
        return with(name, items);
    }

    /** Adds a member to the object with this name. */
    Json withEntry(String name, String key, Object value) {
        Json entries = has(name) ? (Json) members.get(name) : EMPTY;
        return with(name, entries.with(key, value));
    }

    boolean has(String name) {
        return members.get(name) != null;
    }

    String text(String name) {
        return (String) members.get(name);
    }

    long number(String name) {
        if (members.get(name) instanceof Number number) {
            return number.longValue();
        }
        throw new IllegalArgumentException(name + " is not a number");
    }

    int integer(String name) {
        return Math.toIntExact(number(name));
    }

    boolean flag(String name) {
        return Boolean.TRUE.equals(members.get(name));
    }

    byte[] bytes(String name) {
        return has(name) ? Base64.getDecoder().decode(text(name)) : null;
    }

    List<String> texts(String name) {
        return list(name).stream().map(String.class::cast).toList();
    }

    List<Json> objects(String name) {
        return list(name).stream().map(item -> new Json((Map<?, ?>) item)).toList();
    }

    List<?> list(String name) {
        return has(name) ? (List<?>) members.get(name) : List.of();
    }

    @Override
    public String toString() {
        return write(members);
    }

    private static String write(Object value) {
        if (value == null || value instanceof Number || value instanceof Boolean || value instanceof Json) {
            return String.valueOf(value);
        }
        if (value instanceof CharSequence) {
            return quote(value.toString());
        }
        if (value instanceof byte[] bytes) {
            return write(Map.of("base64", Base64.getEncoder().encodeToString(bytes)));
        }
        if (value instanceof Collection<?> items) {
            return items.stream().map(Json::write).collect(Collectors.joining(",", "[", "]"));
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> quote(entry.getKey().toString()) + ":" + write(entry.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        return write(JavaValues.toJsonValue(value));
    }

    static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (char character : text.toCharArray()) {
            if (character == '"' || character == '\\') {
                quoted.append('\\').append(character);
            } else if (character < ' ') {
                quoted.append(String.format("\\u%04x", (int) character));
            } else {
                quoted.append(character);
            }
        }
        return quoted.append('"').toString();
    }
}
