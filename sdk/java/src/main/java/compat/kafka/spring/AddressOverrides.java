package compat.kafka.spring;

import compat.kafka.internal.SpringProperties;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** Replaces the broker and registry addresses in a context's environment. */
final class AddressOverrides {
    private static final String KEEP_REGISTRY = "compat.keep-schema-registry";
    private static final String BROKER_SOURCE = "Compat brokers";
    private static final String REGISTRY_SOURCE = "Compat schema registry";
    private static final String DYNAMIC_SOURCE = "Dynamic Test Properties";
    private static final List<String> CLIENT_MAPS = Stream.of("", "consumer.", "producer.", "streams.", "admin.")
            .map(client -> "spring.kafka." + client + "properties")
            .toList();

    private final ConfigurableEnvironment environment;
    private final MutablePropertySources sources;
    private final EmbeddedCluster cluster;
    private final Map<String, Object> registry = new HashMap<>();
    /** Each address is judged once, because a stub's placeholder becomes resolvable when the stub starts. */
    private final Set<String> judgedMaps = new HashSet<>();

    AddressOverrides(ConfigurableEnvironment environment, EmbeddedCluster cluster) {
        this.environment = environment;
        this.cluster = cluster;
        sources = environment.getPropertySources();
    }

    void apply() {
        // An earlier @CompatKafka(shared = true) would hide the application's value. It sets the property again for its next test.
        System.getProperties().remove(SpringProperties.SPRING_REGISTRY, System.getProperty(SpringProperties.COMPAT_REGISTRY, ""));
        overrideRegistry();
        overrideBrokers();
    }

    private void overrideBrokers() {
        String address = cluster.kafka().bootstrapServers();
        Map<String, Object> values = new HashMap<>();
        SpringProperties.BROKERS.forEach(name -> values.put(name, address));
        CLIENT_MAPS.stream().flatMap(map -> spellingsInUse(map, "bootstrap.servers").stream()).forEach(name -> values.put(name, address));
        values.put(cluster.addressProperty(), address);
        values.put(SpringProperties.COMPAT_REGISTRY, cluster.kafka().schemaRegistryUrl());
        sources.addFirst(new MapPropertySource(BROKER_SOURCE, values));
    }

    /** An address that the test computes is that of its own stub. So dynamic properties are not judged, and they stay in front. */
    private void overrideRegistry() {
        boolean keep = environment.getProperty(KEEP_REGISTRY, Boolean.class, false);
        PropertySource<?> dynamic = sources.remove(DYNAMIC_SOURCE);
        for (String map : CLIENT_MAPS) {
            List<String> names = spellingsInUse(map, "schema.registry.url");
            if (!names.isEmpty() && judgedMaps.add(map) && names.stream().allMatch(this::isResolvedHttpAddress)) {
                names.forEach(name -> registry.put(name, cluster.kafka().schemaRegistryUrl()));
            }
        }
        MapPropertySource source = new MapPropertySource(REGISTRY_SOURCE, keep ? Map.of() : Map.copyOf(registry));
        if (sources.contains(REGISTRY_SOURCE)) {
            sources.replace(REGISTRY_SOURCE, source);
        } else {
            sources.addFirst(source);
        }
        if (dynamic != null) {
            sources.addFirst(dynamic);
        }
    }

    private List<String> spellingsInUse(String map, String key) {
        return Stream.of(map + "." + key, map + "[" + key + "]", map + ".[" + key + "]").filter(environment::containsProperty).toList();
    }

    private boolean isResolvedHttpAddress(String name) {
        String value = environment.resolvePlaceholders("${" + name + "}").strip();
        boolean awaitsStub = value.contains("${") || value.matches(".*:0(/.*)?");
        return value.matches("(?i)https?://.*") && !awaitsStub;
    }
}
