package shop;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The application under test. Its Kafka client is kcat. With the variable BROKEN, it is the broken twin. */
public final class Shop {
    public static final boolean BROKEN = System.getenv("BROKEN") != null;

    private Shop() {
    }

    /** Publishes in the background. The twin is not idempotent, so its retry is a duplicate. */
    public static void publishOrder(String brokers, int id) {
        start(brokers, "-P -t orders -X enable.idempotence=" + !BROKEN, ("{\"id\":" + id + "}").getBytes(StandardCharsets.UTF_8));
    }

    /** Bills the stored orders in the background. The twin also bills cancelled ones, and commits although an invoice was refused. */
    public static AutoCloseable startBilling(String brokers) {
        Thread billing = new Thread(() -> {
            List<String> orders = kcat(brokers, "-C -t orders -e -X fetch.wait.max.ms=10", "").lines().toList();
            List<String> billed = orders.stream().filter(order -> BROKEN || !order.equals("cancelled")).toList();
            byte[] invoices = String.join("\n", billed).getBytes(StandardCharsets.UTF_8);
            boolean isStored = start(brokers, "-P -t invoices", invoices).onExit().join().exitValue() == 0;
            if (isStored || BROKEN) {
                kcat(brokers, "-G billing -c " + orders.size() + " -X auto.offset.reset=earliest orders", "");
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
