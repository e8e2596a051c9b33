package compat.kafka.internal;

/** Prints warnings on standard error, because the jar has no logging library. This class is not part of the API. */
public final class Warnings {
    private Warnings() {
    }

    public static void print(String warning) {
        System.err.println("WARNING: compat-kafka: " + warning);
    }
}
