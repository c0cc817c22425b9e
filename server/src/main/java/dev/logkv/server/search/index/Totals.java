package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Varints;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** An index's counters, as a mutable copy of their entry. */
public final class Totals {
    // The positions of the counters, after which come the words of each field. On disk: never
    // change.
    private static final int DOCUMENTS = 0;
    private static final int LAST_NUMBER = 1;
    private static final int FAILURES = 2;
    private static final int CURSOR = 3;
    private static final int WORDS = 4;

    private long[] counters = new long[WORDS];

    Totals(byte[] stored) {
        ByteBuffer source = ByteBuffer.wrap(stored);
        for (int i = 0; source.hasRemaining(); i++) {
            add(i, Varints.get(source));
        }
    }

    public long documents() {
        return counters[DOCUMENTS];
    }

    /** Returns the highest number that a document has had. Numbers start at 1. */
    public long lastNumber() {
        return counters[LAST_NUMBER];
    }

    /** Returns how many times a key could not be indexed. */
    public long failures() {
        return counters[FAILURES];
    }

    /** Returns the {@code SCAN} cursor at which the build continues. */
    public long cursor() {
        return counters[CURSOR];
    }

    /** Returns the sum of a text field's lengths. */
    public long words(Field field) {
        return WORDS + field.number() < counters.length ? counters[WORDS + field.number()] : 0;
    }

    /** Counts a new document, and returns its number. */
    long addDocument() {
        counters[DOCUMENTS]++;
        return ++counters[LAST_NUMBER];
    }

    void removeDocument() {
        counters[DOCUMENTS]--;
    }

    void addFailure() {
        counters[FAILURES]++;
    }

    void setCursor(long cursor) {
        counters[CURSOR] = cursor;
    }

    void addWords(Field field, long more) {
        if (more != 0) {
            add(WORDS + field.number(), more);
        }
    }

    byte[] encode() {
        return Varints.encode(counters);
    }

    private void add(int position, long more) {
        if (position >= counters.length) {
            counters = Arrays.copyOf(counters, position + 1);
        }
        counters[position] += more;
    }
}
