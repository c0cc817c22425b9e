package dev.logkv.server.search.index;

import dev.logkv.Range;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The short codes of a vector field, from which a search estimates distances with an error bound
 * (RaBitQ; Gao and Long, 2024). A code has the sign of each dimension, after the field's
 * <i>center</i> is subtracted and the {@link Rotation} applied. The bound grows with the distance
 * from the center, so a poor center only makes a search read more vectors.
 *
 * <p>The codes of consecutive documents share an entry, a <i>chunk</i>. Documents below {@link
 * #firstNumber} have none yet; see {@link CodeBuild}. The bytes are in docs/format/search.md.
 */
public final class Codes {
    /** Receives the bounds of a document's distance. They are infinite if nothing is known. */
    public interface Visitor {
        void visit(long number, double low, double high);
    }

    /** Vectors with fewer dimensions have no codes, because those would save little. */
    private static final int DIMENSIONS_MIN = 64;

    // On disk: never change.
    private static final int CHUNK_DOCUMENTS = Integer.SIZE;
    private static final int HEADER_LONGS = 2;

    /** The half-width of the bounds, in standard deviations of the estimate. */
    private static final double DEVIATIONS = 2.7;

    /** The relative error that the floats of a code may add. */
    private static final double ROUNDING = 1e-6;

    /** The highest of the levels to which a query's dimensions are rounded; it has four bits. */
    private static final int LEVEL_MAX = 15;

    private static final ValueLayout.OfLong LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final IndexStore store;
    private final Field field;
    private final VectorSpace space;
    private final long firstNumber;
    private final float[] center;
    private final int signLongs;

    Codes(IndexStore store, Field field, long firstNumber, float[] center) {
        this.store = store;
        this.field = field;
        space = (VectorSpace) field.kind();
        this.firstNumber = firstNumber;
        this.center = center;
        signLongs = Math.ceilDiv(center.length, Long.SIZE);
    }

    /** Returns the codes of a field, or null if it has none. */
    public static @Nullable Codes of(IndexStore store, Field field) {
        byte[] stored = areAllowed(field) ? store.center(field) : null;
        if (stored == null) {
            return null;
        }
        ByteBuffer source = ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN);
        long firstNumber = source.getLong();
        float[] center = new float[source.remaining() / Float.BYTES];
        source.asFloatBuffer().get(center);
        return new Codes(store, field, firstNumber, center);
    }

    static boolean areAllowed(Field field) {
        return field.kind() instanceof VectorSpace space
                && space.algorithm().equals("HNSW")
                && space.dimensions() >= DIMENSIONS_MIN;
    }

    /** Returns the document from which on all vectors have codes. */
    public long firstNumber() {
        return firstNumber;
    }

    /** Returns the range of the chunks among the postings. */
    public Range chunks() {
        return Range.prefix(Text.bytes(Heads.codes(field)));
    }

    /** Prepares the estimates for a query's vector, which is in its stored form. */
    public Estimator estimator(byte[] query) {
        return new Estimator(MemorySegment.ofArray(query));
    }

    /** Stores the center, and records that all vectors from a document on have codes. */
    void save(long number) {
        ByteBuffer target =
                ByteBuffer.allocate(Long.BYTES + center.length * Float.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN);
        target.putLong(number).asFloatBuffer().put(center);
        store.putCenter(field, target.array());
    }

    /** Replaces a document's codes by those of some stored vectors, or of none. */
    void replace(long number, byte[] vectors) {
        String head = Heads.codes(field);
        long first = number - number % CHUNK_DOCUMENTS;
        byte[] old =
                Objects.requireNonNullElse(store.posting(IndexStore.key(head, first)), Bytes.EMPTY);
        int codeBytes = (HEADER_LONGS + signLongs) * Long.BYTES;
        ByteBuffer chunk =
                ByteBuffer.allocate(old.length + vectors.length / space.bytes() * codeBytes)
                        .order(ByteOrder.LITTLE_ENDIAN);
        for (int offset = 0; offset < old.length; offset += codeBytes) {
            if (old[offset] != number - first) {
                chunk.put(old, offset, codeBytes);
            }
        }
        for (int offset = 0; offset < vectors.length; offset += space.bytes()) {
            encode(MemorySegment.ofArray(vectors).asSlice(offset), (short) (number - first), chunk);
        }
        if (chunk.position() == 0) {
            store.deletePosting(head, first);
        } else {
            store.putPosting(
                    head,
                    first,
                    chunk.hasRemaining()
                            ? Arrays.copyOf(chunk.array(), chunk.position())
                            : chunk.array());
        }
    }

    private void encode(MemorySegment vector, short position, ByteBuffer target) {
        float[] residual = residual(vector);
        double square = dot(residual, residual);
        double offset = space.metric() == VectorSpace.Metric.L2 ? square : -dot(residual, center);
        Rotation.apply(residual);
        long[] signs = new long[signLongs];
        double absolute = 0;
        for (int i = 0; i < residual.length; i++) {
            absolute += Math.abs(residual[i]);
            signs[i / Long.SIZE] |= (long) (~Float.floatToRawIntBits(residual[i]) >>> 31) << i;
        }
        // The scale makes the estimate unbiased. Its deviation follows from the angle between the
        // vector and its signs, and is relative to the length of the query's residual.
        double scale = absolute == 0 ? 0 : square / absolute;
        double deviation =
                Math.sqrt(
                        Math.max(0, scale * scale * residual.length - square)
                                / (residual.length - 1));
        target.putShort(position).putShort((short) Arrays.stream(signs).map(Long::bitCount).sum());
        target.putFloat((float) scale).putFloat((float) offset).putFloat((float) deviation);
        for (long bits : signs) {
            target.putLong(bits);
        }
    }

    private float[] residual(MemorySegment vector) {
        float[] residual = new float[center.length];
        for (int i = 0; i < residual.length; i++) {
            residual[i] = (float) (space.number(vector, 0, i) - center[i]);
        }
        return residual;
    }

    private static double dot(float[] first, float[] second) {
        double sum = 0;
        for (int i = 0; i < first.length; i++) {
            sum += (double) first[i] * second[i];
        }
        return sum;
    }

    /**
     * Estimates the distances from one query. For every metric, a distance is the code's offset,
     * plus the query's, minus a multiple of the product of the two residuals. Not thread-safe.
     */
    public final class Estimator {
        /** For each 64 dimensions, the four bits of the query's levels, the lowest first. */
        private final long[] planes = new long[4 * signLongs];

        private final double multiple = space.metric() == VectorSpace.Metric.L2 ? 2 : 1;
        private final double base;
        private final double slack;
        private final double least;
        private final double step;
        private final double sum;
        private long[] chunk = {};

        private Estimator(MemorySegment query) {
            float[] residual = residual(query);
            double square = dot(residual, residual);
            base =
                    space.metric() == VectorSpace.Metric.L2
                            ? square
                            : 1 - dot(residual, center) - dot(center, center);
            slack = multiple * DEVIATIONS * Math.sqrt(square);
            Rotation.apply(residual);
            DoubleSummaryStatistics numbers =
                    IntStream.range(0, residual.length)
                            .mapToDouble(i -> residual[i])
                            .summaryStatistics();
            least = numbers.getMin();
            step = (numbers.getMax() - least) / LEVEL_MAX;
            long levels = 0;
            for (int i = 0; i < residual.length; i++) {
                long level = Math.round((residual[i] - least) / step);
                levels += level;
                for (int bit = 0; bit < 4; bit++) {
                    planes[i / Long.SIZE * 4 + bit] |= (level >> bit & 1) << i;
                }
            }
            sum = least * residual.length + step * levels;
        }

        /**
         * Visits some documents of the chunk whose key has the number {@code first}.
         *
         * @param wanted a bit for each document of the chunk, the lowest for the first
         */
        public void visit(long first, MemorySegment codes, int wanted, Visitor visitor) {
            int length = (int) (codes.byteSize() / Long.BYTES);
            chunk = chunk.length < length ? new long[length] : chunk;
            MemorySegment.copy(codes, LONG, 0, chunk, 0, length);
            int stride = HEADER_LONGS + signLongs;
            double low = Double.POSITIVE_INFINITY;
            double high = Double.POSITIVE_INFINITY;
            for (int at = 0; at < length; at += stride) {
                long header = chunk[at];
                if ((wanted >>> (char) header & 1) == 0) {
                    continue;
                }
                double offset = Float.intBitsToFloat((int) chunk[at + 1]);
                double product =
                        2 * (step * levels(at + HEADER_LONGS) + least * (char) (header >> 16))
                                - sum;
                double estimate =
                        offset
                                + base
                                - multiple * product * Float.intBitsToFloat((int) (header >> 32));
                double error =
                        slack * Float.intBitsToFloat((int) (chunk[at + 1] >> 32))
                                + ROUNDING * (Math.abs(offset) + Math.abs(base));
                if (Double.isFinite(estimate + error)) {
                    low = estimate - error < low ? estimate - error : low;
                    high = estimate + error < high ? estimate + error : high;
                } else {
                    low = Double.NEGATIVE_INFINITY; // a number was too large for a float
                }
                // A document's codes are adjacent, and its nearest vector counts.
                if (at + stride == length || (char) chunk[at + stride] != (char) header) {
                    visitor.visit(first + (char) header, low, high);
                    low = Double.POSITIVE_INFINITY;
                    high = Double.POSITIVE_INFINITY;
                }
            }
        }

        /** Sums the query's levels in the dimensions whose sign is positive in a code. */
        private int levels(int at) {
            int levels = 0;
            for (int i = 0; i < signLongs; i++) {
                long signs = chunk[at + i];
                levels +=
                        Long.bitCount(signs & planes[4 * i])
                                + 2 * Long.bitCount(signs & planes[4 * i + 1])
                                + 4 * Long.bitCount(signs & planes[4 * i + 2])
                                + 8 * Long.bitCount(signs & planes[4 * i + 3]);
            }
            return levels;
        }
    }
}
