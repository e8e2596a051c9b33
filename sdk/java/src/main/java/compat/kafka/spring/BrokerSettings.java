package compat.kafka.spring;

import compat.kafka.internal.Warnings;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The brokers that an {@link EmbeddedKafka} describes. The port is the first broker's, or 0 for free ports. */
record BrokerSettings(int count, int port, Map<String, String> values) {
    private static final String PROTOCOLS = "listener.security.protocol.map";
    private static final String CONTROLLER_LISTENERS = "controller.listener.names";
    private static final List<String> IGNORED =
            List.of("port", "log.dir", "log.dirs", "process.roles", "controller.quorum.voters", "controller.quorum.bootstrap.servers");
    private static final List<String> LISTENER_SETTINGS =
            List.of("listeners", "advertised.listeners", "inter.broker.listener.name", PROTOCOLS, CONTROLLER_LISTENERS);

    static BrokerSettings of(EmbeddedKafka annotation, UnaryOperator<String> placeholders) {
        int count = count(annotation);
        int port = firstPort(annotation.ports(), count);
        Map<String, String> values = read(annotation, placeholders);
        values.putIfAbsent("num.partitions", String.valueOf(annotation.partitions()));
        IGNORED.forEach(values::remove);

        addSecuredDefaultListener(values, port);
        List<String> listeners = clientListeners(values);
        if (listeners.stream().anyMatch(listener -> isSecured(listener, values))) {
            if (!values.containsKey("security.inter.broker.protocol")) {
                values.putIfAbsent("inter.broker.listener.name", name(listeners.get(0)));
            }
            return new BrokerSettings(count, 0, values);
        }

        // As a setting, the listener would keep its port even if another context holds it.
        LISTENER_SETTINGS.forEach(values::remove);
        int listenerPort = listenerPort(listeners);
        return new BrokerSettings(count, listenerPort == 0 ? port : listenerPort, values);
    }

    private static int count(EmbeddedKafka annotation) {
        if (annotation.value() == 1) {
            return annotation.count();
        }
        if (annotation.count() != 1 && annotation.count() != annotation.value()) {
            throw new IllegalArgumentException("value and count of @EmbeddedKafka are aliases. Set only one of them.");
        }
        return annotation.value();
    }

    private static int firstPort(int[] ports, int count) {
        if (Arrays.stream(ports).allMatch(port -> port == 0)) {
            return 0;
        }
        String given = "@EmbeddedKafka has the ports " + Arrays.toString(ports);
        if (ports.length != count) {
            throw new IllegalArgumentException(given + ", but count is " + count + ". Give one port per broker.");
        }
        if (!Arrays.equals(ports, IntStream.range(ports[0], ports[0] + count).toArray())) {
            Warnings.print(given + ", but Compat's ports are consecutive. Only the first one applies.");
        }
        return ports[0];
    }

    private static Map<String, String> read(EmbeddedKafka annotation, UnaryOperator<String> placeholders) {
        Properties properties = new Properties();
        String location = placeholders.apply(annotation.brokerPropertiesLocation());
        try {
            if (!location.isBlank()) {
                try (InputStream content = open(location)) {
                    properties.load(content);
                }
                properties.replaceAll((name, value) -> placeholders.apply((String) value));
            }
            for (String line : annotation.brokerProperties()) {
                properties.load(new StringReader(placeholders.apply(line)));
            }
        } catch (IOException error) {
            throw new UncheckedIOException("Cannot read the brokerPropertiesLocation " + location + ": " + error.getMessage(), error);
        }
        Map<String, String> values = new TreeMap<>();
        properties.forEach((name, value) -> values.put((String) name, ((String) value).strip()));
        return values;
    }

    /** Spring's resource loader may be absent. */
    private static InputStream open(String location) throws IOException {
        String path = location.replaceFirst("^(classpath:)?/?", "");
        URL resource = path.contains(":") ? new URL(location) : OptionalClasses.loader().getResource(path);
        if (resource == null) {
            throw new FileNotFoundException("it is not on the class path");
        }
        return resource.openStream();
    }

    /** The protocol map alone can secure the listener of Spring's broker. It is EXTERNAL with KRaft, and PLAINTEXT with ZooKeeper. */
    private static void addSecuredDefaultListener(Map<String, String> values, int port) {
        for (String name : List.of("EXTERNAL", "PLAINTEXT")) {
            if (!values.containsKey("listeners") && isSecured(name, values)) {
                values.put("listeners", name + "://localhost:" + port);
            }
        }
    }

    private static List<String> clientListeners(Map<String, String> values) {
        List<String> controllers = items(values.getOrDefault(CONTROLLER_LISTENERS, "CONTROLLER"));
        return items(values.getOrDefault("listeners", "")).stream().filter(listener -> !controllers.contains(name(listener))).toList();
    }

    private static boolean isSecured(String listener, Map<String, String> values) {
        String protocol = items(values.getOrDefault(PROTOCOLS, "")).stream()
                .filter(entry -> name(entry).equals(name(listener)))
                .map(BrokerSettings::afterLastColon)
                .findFirst()
                .orElse(name(listener));
        return protocol.equals("SSL") || protocol.startsWith("SASL_");
    }

    private static int listenerPort(List<String> listeners) {
        if (listeners.isEmpty()) {
            return 0;
        }
        if (listeners.size() > 1) {
            Warnings.print("@EmbeddedKafka opens only the first of the listeners " + listeners + ", on localhost.");
        }
        String port = afterLastColon(listeners.get(0));
        if (!port.matches("\\d{1,5}")) {
            Warnings.print("@EmbeddedKafka ignores the listeners " + listeners + ", because the first one has no port number.");
            return 0;
        }
        return Integer.parseInt(port);
    }

    private static List<String> items(String list) {
        return Arrays.stream(list.toUpperCase(Locale.ROOT).split(",")).map(String::strip).filter(item -> !item.isEmpty()).toList();
    }

    private static String name(String entry) {
        return entry.split(":", 2)[0].strip();
    }

    static String afterLastColon(String entry) {
        return entry.substring(entry.lastIndexOf(':') + 1).strip();
    }
}
