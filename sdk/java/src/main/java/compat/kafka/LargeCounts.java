package compat.kafka;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;

/** The results of large counts that a test still holds. Their records are only in the topic. */
final class LargeCounts {
    /** A response has each record as text and as Base64, and its parser makes copies. */
    private static final int HEAP_PER_BYTE = 8;
    private static final long HEAP_PER_RECORD = 1000;

    private final List<WeakReference<CountedRecords>> results = new ArrayList<>();

    /** Ignores a result that cannot fit into the heap, because its test uses only the size. */
    synchronized void add(CountedRecords records, long bytes) {
        results.removeIf(result -> result.get() == null);
        if (bytes * HEAP_PER_BYTE + records.size() * HEAP_PER_RECORD < Runtime.getRuntime().maxMemory()) {
            results.add(new WeakReference<>(records));
        }
    }

    /** Reads their records, before an operation removes them from the topic. */
    synchronized void load() {
        if (results.isEmpty()) {
            return;
        }

        // Most tests discard the result, and only a collection reveals that.
        System.gc();
        for (WeakReference<CountedRecords> result : results) {
            CountedRecords records = result.get();
            try {
                if (records != null) {
                    records.get(0);
                }
            } catch (CompatException ignored) {
                // The use of such a result reports the error.
            }
        }
        results.clear();
    }
}
