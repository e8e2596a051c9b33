package compat.kafka;

import java.util.AbstractList;
import java.util.List;
import java.util.function.Supplier;

/** The result of a large count. Few tests use the records, so they are read at first use. */
final class CountedRecords extends AbstractList<KafkaRecord> {
    private final int count;
    private final Supplier<List<KafkaRecord>> read;
    private List<KafkaRecord> records;

    CountedRecords(int count, Supplier<List<KafkaRecord>> read) {
        this.count = count;
        this.read = read;
    }

    @Override
    public int size() {
        return count;
    }

    @Override
    public synchronized KafkaRecord get(int index) {
        if (records == null) {
            records = read.get();
        }
        if (records.size() != count) {
            throw new CompatException("The topic now has " + records.size() + " of the " + count + " counted records. Use them earlier.");
        }
        return records.get(index);
    }
}
