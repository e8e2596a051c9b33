package compat.kafka;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads JSON into maps, lists, strings, numbers and booleans. */
final class JsonParser {
    private final String text;
    private int position;

    private JsonParser(String text) {
        this.text = text;
    }

    static Object parse(String text) {
        JsonParser parser = new JsonParser(text);
        Object value = parser.value();
        if (!text.substring(parser.position).isBlank()) {
            throw parser.invalid();
        }
        return value;
    }

    private Object value() {
        if (accept("{")) {
            return object();
        }
        if (accept("[")) {
            List<Object> items = new ArrayList<>();
            readItems("]", () -> items.add(value()));
            return items;
        }
        if (accept("\"")) {
            return string();
        }
        if (accept("true")) {
            return true;
        }
        if (accept("false")) {
            return false;
        }
        return accept("null") ? null : number();
    }

    private Map<String, Object> object() {
        Map<String, Object> members = new LinkedHashMap<>();
        readItems("}", () -> {
            require("\"");
            String name = string();
            require(":");
            members.put(name, value());
        });
        return members;
    }

    private void readItems(String end, Runnable readItem) {
        if (accept(end)) {
            return;
        }
        do {
            readItem.run();
        } while (accept(","));
        require(end);
    }

    private BigDecimal number() {
        int start = position;
        skip("+-.0123456789eE");
        if (position == start) {
            throw invalid();
        }
        return new BigDecimal(text.substring(start, position));
    }

    private String string() {
        StringBuilder result = new StringBuilder();
        for (char character = next(); character != '"'; character = next()) {
            result.append(character == '\\' ? escaped() : character);
        }
        return result.toString();
    }

    private char escaped() {
        char character = next();
        return switch (character) {
            case '"', '\\', '/' -> character;
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> (char) Integer.parseInt(new String(new char[] {next(), next(), next(), next()}), 16);
            default -> throw invalid();
        };
    }

    private char next() {
        if (position == text.length()) {
            throw invalid();
        }
        return text.charAt(position++);
    }

    private void skip(String characters) {
        while (position < text.length() && characters.indexOf(text.charAt(position)) >= 0) {
            position++;
        }
    }

    private boolean accept(String token) {
        skip(" \t\r\n");
        if (!text.startsWith(token, position)) {
            return false;
        }
        position += token.length();
        return true;
    }

    private void require(String token) {
        if (!accept(token)) {
            throw invalid();
        }
    }

    private IllegalArgumentException invalid() {
        return new IllegalArgumentException("Invalid JSON at character " + position);
    }
}
