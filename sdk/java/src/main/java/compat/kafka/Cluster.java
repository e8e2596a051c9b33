package compat.kafka;

import compat.kafka.internal.StrictTest;
import compat.kafka.internal.WarningList;
import compat.kafka.internal.Warnings;
import java.util.LinkedHashSet;
import java.util.Set;

/** A cluster on a server. All views of one {@link TestKafka} share it. */
final class Cluster {
    /** Further warnings are printed at once. */
    private static final int MAX_PENDING = 100;

    private final Server server;
    private final Json description;
    private final boolean attached;
    private final Json options;
    private final Set<String> pending = new LinkedHashSet<>();
    private final LargeCounts largeCounts = new LargeCounts();
    private boolean failsStrict;
    private boolean closed;

    private Cluster(Server server, Json description, boolean attached, Json options) {
        this.server = server;
        this.description = description;
        this.attached = attached;
        this.options = options;
    }

    /** The server does not know Java's values and their warnings, so this package applies the options for them. */
    static Cluster create(Json options) {
        Server server = Server.shared();
        Json body = options.without("strict").without("warningsAsErrors").without("numberKeyFormat");
        Json description = server.request("POST", "/clusters", body);
        return new Cluster(server, description, false, options);
    }

    static Cluster attach() {
        Server server = new Server(runVariable("COMPAT_CONTROL_URL"), runVariable("COMPAT_CONTROL_TOKEN"));
        return new Cluster(server, server.request("GET", "/clusters/" + runVariable("COMPAT_CLUSTER"), Json.EMPTY), true, Json.EMPTY);
    }

    Json description() {
        return description;
    }

    /** Returns null if number keys are sent as text. */
    String numberKeyFormat() {
        return options.text("numberKeyFormat");
    }

    LargeCounts largeCounts() {
        return largeCounts;
    }

    Json currentState() {
        return server.request("GET", path(), Json.EMPTY);
    }

    Json call(String operation, Json body, long waitMs) {
        boolean strict = options.flag("strict") || options.flag("warningsAsErrors") || StrictTest.isRunning();
        Json result = server.request("POST", path() + "/" + operation, body, waitMs, strict);
        collectWarnings(result);
        return result;
    }

    /** Adds one of the fixed set of warnings that fail a strict test. A new warning uses {@link #warn}. */
    synchronized void warnStrictly(String warning) {
        failsStrict = true;
        warn(warning);
    }

    synchronized void warn(String warning) {
        if (pending.size() < MAX_PENDING) {
            pending.add(warning);
        } else {
            Warnings.print(warning);
        }
    }

    synchronized WarningList takeWarnings() {
        if (!closed) {
            call("warnings", Json.of("strict", false), 0);
        }
        WarningList warnings = new WarningList(pending, failsStrict);
        failsStrict = false;
        pending.clear();
        return warnings;
    }

    /** The warnings stay pending, so that JUnit also gets those of a test that closes its own cluster. */
    synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        if (attached) {
            call("warnings", Json.EMPTY, 0);
        } else {
            collectWarnings(server.request("DELETE", path(), Json.EMPTY));
        }
        if (new WarningList(pending, failsStrict).fails(options.flag("strict"), options.flag("warningsAsErrors"))) {
            throw new AssertionError(String.join("\n", pending));
        }
        pending.forEach(Warnings::print);
    }

    private void collectWarnings(Json response) {
        for (String warning : response.texts("warnings")) {
            if (response.list("advisory").contains(warning)) {
                warn(warning);
            } else {
                warnStrictly(warning);
            }
        }
    }

    private String path() {
        return "/clusters/" + description.text("id");
    }

    private static String runVariable(String name) {
        String value = System.getenv(name);
        if (value == null || value.isEmpty()) {
            throw new CompatException(name + " is not set. Start the tests with: compat run -- COMMAND");
        }
        return value;
    }
}
