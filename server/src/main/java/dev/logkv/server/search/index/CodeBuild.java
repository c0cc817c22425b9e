package dev.logkv.server.search.index;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.storage.Scan;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Gives a vector field its {@link Codes} in the background, once it has enough vectors. The first
 * step chooses the center, from when on writes maintain the codes of new documents. Later steps
 * encode the older documents, from the newest down. No search waits for this.
 */
final class CodeBuild {
    /** With fewer vectors, reading all takes about a millisecond. */
    private static final int VECTORS_MIN = 1024;

    /** The number of vectors whose mean is the center. */
    private static final int SAMPLES = 256;

    /** A step reads about this many bytes of vectors. */
    private static final int STEP_BYTES = 256 << 10;

    private final IndexStore store;
    private final Field field;
    private final String head;

    private CodeBuild(IndexStore store, Field field) {
        this.store = store;
        this.field = field;
        head = Heads.vector(field);
    }

    /** Returns the next step for a field of a built index, or null if there is none now. */
    static @Nullable Runnable nextStep(Keyspace keyspace, Index index, Field field) {
        if (!Codes.areAllowed(field) || !keyspace.allowsLayout(Layout.EXTENDED_SEARCH_VERSION)) {
            return null;
        }
        var build = new CodeBuild(new IndexStore(keyspace, index), field);
        Codes codes = Codes.of(build.store, field);
        if (codes != null) {
            return codes.firstNumber() == 0 ? null : () -> build.encodeSome(codes);
        }
        return build.hasEnoughVectors() ? () -> build.begin(keyspace) : null;
    }

    private boolean hasEnoughVectors() {
        if (store.totals().documents() < VECTORS_MIN) {
            return false;
        }
        int count = 0;
        try (Scan scan = vectors(0, Long.MAX_VALUE, false)) {
            while (count < VECTORS_MIN && scan.next()) {
                count++;
            }
        }
        return count == VECTORS_MIN;
    }

    private void begin(Keyspace keyspace) {
        var space = (VectorSpace) field.kind();
        long end = store.totals().lastNumber() + 1;
        double[] sums = new double[space.dimensions()];
        int count = 0;
        for (long from = 0; from < end; count++) {
            try (Scan scan = vectors(from, end, false)) {
                if (!scan.next()) {
                    break;
                }
                MemorySegment vector = scan.valueSegment();
                Arrays.setAll(sums, i -> sums[i] + space.number(vector, 0, i));
                // Spread the remaining samples evenly over the remaining numbers.
                long number = IndexStore.numberIn(scan.key());
                from = number + Math.ceilDiv(end - number, SAMPLES - count);
            }
        }
        float[] center = new float[sums.length];
        for (int i = 0; i < center.length; i++) {
            center[i] = (float) (sums[i] / count);
        }
        keyspace.raiseLayout(Layout.EXTENDED_SEARCH_VERSION);
        new Codes(store, field, end, center).save(end);
    }

    private void encodeSome(Codes codes) {
        long number = codes.firstNumber();
        try (Scan scan = vectors(0, number, true)) {
            for (long bytes = 0; bytes < STEP_BYTES; ) {
                if (!scan.next()) {
                    number = 0;
                    break;
                }
                number = IndexStore.numberIn(scan.key());
                byte[] vectors = scan.value();
                codes.replace(number, vectors);
                bytes += vectors.length;
            }
        }
        codes.save(number);
    }

    private Scan vectors(long from, long to, boolean isReversed) {
        Range range = Range.of(IndexStore.key(head, from), IndexStore.key(head, to));
        return store.postings(isReversed ? range.reversed() : range);
    }
}
