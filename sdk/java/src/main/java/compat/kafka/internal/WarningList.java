package compat.kafka.internal;

import java.util.AbstractList;
import java.util.Collection;
import java.util.List;

/** Warnings, and whether one of them fails a strict test. This class is not part of the API. */
public final class WarningList extends AbstractList<String> {
    private final List<String> texts;
    private final boolean failsStrict;

    public WarningList(Collection<String> texts, boolean failsStrict) {
        this.texts = List.copyOf(texts);
        this.failsStrict = failsStrict;
    }

    public boolean fails(boolean strict, boolean warningsAsErrors) {
        return strict && failsStrict || warningsAsErrors && !isEmpty();
    }

    @Override
    public String get(int index) {
        return texts.get(index);
    }

    @Override
    public int size() {
        return texts.size();
    }
}
