package shop;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The application under test. Its Kafka client is kcat. With the variable BROKEN, it is the broken twin. */
public final class Shop {
    public static final boolean BROKEN = System.getenv("BROKEN") != null;

    private Shop() {
    }

    /** Publishes in the background. The twin is not idempotent, so its retry is a duplicate. */
    public static void publishOrder(String brokers, int id) {
        start(brokers, "-P -t orders -X enable.idempotence=" + !BROKEN, ("{\"id\":" + id + "}").getBytes(StandardCharsets.UTF_8));
    }

    /** Bills one order in the background. The twin commits the order although its invoice was refused. */
    public static AutoCloseable startBilling(String brokers) {
        Thread billing = new Thread(() -> {
            byte[] order = kcat(brokers, "-C -t orders -c 1", "").getBytes(StandardCharsets.UTF_8);
            boolean isStored = start(brokers, "-P -t invoices", order).onExit().join().exitValue() == 0;
            if (isStored || BROKEN) {
                kcat(brokers, "-G billing -c 1 -X auto.offset.reset=earliest orders", "");
            }
        });
        billing.start();
        return billing::join;
    }

    /** Runs kcat to its end, and returns its output. */
    public static String kcat(String brokers, String arguments, String input) {
        Process process = start(brokers, arguments, input.getBytes(StandardCharsets.ISO_8859_1));
        String output = String.join("\n", process.inputReader().lines().toList());
        if (process.onExit().join().exitValue() != 0) {
            throw new IllegalStateException("kcat " + arguments + " failed");
        }
        return output;
    }

    public static Process start(String brokers, String arguments, byte[] input) {
        try {
            ProcessBuilder command = new ProcessBuilder(("kcat -E -q -u -b " + brokers + " " + arguments).split(" "));
            Process process = command.redirectError(ProcessBuilder.Redirect.DISCARD).start();
            Runtime.getRuntime().addShutdownHook(new Thread(process.toHandle()::destroyForcibly));
            try (OutputStream stream = process.getOutputStream()) {
                stream.write(input);
            }
            return process;
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }
}
