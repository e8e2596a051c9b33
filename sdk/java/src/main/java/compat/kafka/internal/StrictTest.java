package compat.kafka.internal;

/** Whether JUnit runs a strict test on this thread. Its cluster may also serve other tests. This class is not part of the API. */
public final class StrictTest {
    private static final ThreadLocal<Boolean> RUNNING = ThreadLocal.withInitial(() -> false);

    private StrictTest() {
    }

    public static boolean isRunning() {
        return RUNNING.get();
    }

    public static void setRunning(boolean running) {
        RUNNING.set(running);
    }
}
