package dev.logkv.server.search.index;

import dev.logkv.server.resp.CommandException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import org.apache.lucene.util.VectorUtil;

/**
 * The vectors of a field, and their distance. Vectors are stored as little-endian numbers, and for
 * the cosine with a length of 1.
 *
 * @param algorithm {@code FLAT}, or {@code HNSW}, which allows a search by {@link Codes}
 */
public record VectorSpace(String algorithm, boolean isDouble, int dimensions, Metric metric)
        implements Kind {
    /** The measure of distance. */
    public enum Metric {
        COSINE,
        IP,
        L2
    }

    static final int DIMENSIONS_MAX = 32_768;

    private static final ValueLayout.OfFloat FLOAT =
            ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfDouble DOUBLE =
            ValueLayout.JAVA_DOUBLE_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    /** The limit for a query's numbers, above which the sums could overflow a float. */
    private static final double FLOAT_MAX = 1e16;

    /** Returns the size of one vector. */
    public int bytes() {
        return dimensions * (isDouble ? Double.BYTES : Float.BYTES);
    }

    /** Returns the stored form of a client's binary vector, or fails if it is not valid. */
    public byte[] fromBinary(byte[] blob) {
        if (blob.length != bytes()) {
            throw new CommandException(
                    "ERR the vector has " + blob.length + " bytes, but its field needs " + bytes());
        }
        return fromNumbers(numbers(blob));
    }

    /** Returns the stored form of a vector, or fails if it is not valid. */
    byte[] fromNumbers(double[] numbers) {
        double square = 0;
        for (double number : numbers) {
            square += isDouble || Float.isFinite((float) number) ? number * number : Double.NaN;
        }
        if (!Double.isFinite(8 * square)) {
            throw new CommandException("ERR the vector has NaN, infinity or too large a number");
        }
        double scale = metric == Metric.COSINE && square > 0 ? 1 / Math.sqrt(square) : 1;
        byte[] stored = new byte[bytes()];
        MemorySegment target = MemorySegment.ofArray(stored);
        for (int i = 0; i < dimensions; i++) {
            if (isDouble) {
                target.setAtIndex(DOUBLE, i, numbers[i] * scale);
            } else {
                target.setAtIndex(FLOAT, i, (float) (numbers[i] * scale));
            }
        }
        return stored;
    }

    /**
     * Returns a function, for one thread, from a document's stored vectors to the distance between
     * a stored query and the nearest of them.
     */
    public ToDoubleFunction<MemorySegment> distanceFrom(byte[] query) {
        Measure exact = inDoubles(query);
        boolean fitsFloats =
                !isDouble
                        && DoubleStream.of(numbers(query))
                                .allMatch(number -> Math.abs(number) < FLOAT_MAX);
        Measure fast = fitsFloats ? inFloats(query) : exact;
        int bytes = bytes();
        return vectors -> {
            double nearest = Double.POSITIVE_INFINITY;
            for (long offset = 0; offset < vectors.byteSize(); offset += bytes) {
                double sum = fast.sum(vectors, offset);
                sum = Double.isFinite(sum) ? sum : exact.sum(vectors, offset);
                nearest = Math.min(nearest, metric == Metric.L2 ? sum : 1 - sum);
            }
            return metric == Metric.COSINE ? Math.clamp(nearest, 0, 2) : nearest;
        };
    }

    /** Computes the dot product with the query, or for {@link Metric#L2} the squared distance. */
    private interface Measure {
        double sum(MemorySegment vectors, long offset);
    }

    private Measure inFloats(byte[] query) {
        float[] wanted = MemorySegment.ofArray(query).toArray(FLOAT);
        float[] other = new float[dimensions];
        return (vectors, offset) -> {
            MemorySegment.copy(vectors, FLOAT, offset, other, 0, dimensions);
            return metric == Metric.L2
                    ? VectorUtil.squareDistance(wanted, other)
                    : VectorUtil.dotProduct(wanted, other);
        };
    }

    private Measure inDoubles(byte[] query) {
        double[] wanted = numbers(query);
        return (vectors, offset) -> {
            double sum = 0;
            for (int i = 0; i < dimensions; i++) {
                double other = number(vectors, offset, i);
                sum +=
                        metric == Metric.L2
                                ? (wanted[i] - other) * (wanted[i] - other)
                                : wanted[i] * other;
            }
            return sum;
        };
    }

    private double[] numbers(byte[] vector) {
        MemorySegment source = MemorySegment.ofArray(vector);
        double[] numbers = new double[dimensions];
        Arrays.setAll(numbers, i -> number(source, 0, i));
        return numbers;
    }

    double number(MemorySegment vectors, long offset, long position) {
        return isDouble
                ? vectors.get(DOUBLE, offset + position * Double.BYTES)
                : vectors.get(FLOAT, offset + position * Float.BYTES);
    }
}
