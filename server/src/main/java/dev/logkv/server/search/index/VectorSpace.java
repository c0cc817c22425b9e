package dev.logkv.server.search.index;

import dev.logkv.server.resp.CommandException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.ToDoubleFunction;
import org.apache.lucene.util.VectorUtil;

/**
 * The vectors of a field, and their distance. Vectors are stored as little-endian numbers, and for
 * the cosine with a length of 1.
 *
 * @param algorithm the name that the client gave. Every search is exact
 */
public record VectorSpace(String algorithm, boolean isDouble, int dimensions, Metric metric) {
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

    /** The limit of a squared length, below which no distance overflows a float. */
    private static final double FLOAT_SQUARE_MAX = Float.MAX_VALUE / 8;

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
        MemorySegment source = MemorySegment.ofArray(blob);
        double[] numbers = new double[dimensions];
        Arrays.setAll(
                numbers,
                i -> isDouble ? source.getAtIndex(DOUBLE, i) : source.getAtIndex(FLOAT, i));
        return fromNumbers(numbers);
    }

    /** Returns the stored form of a vector, or fails if it is not valid. */
    byte[] fromNumbers(double[] numbers) {
        double square = 0;
        for (double number : numbers) {
            square += number * number;
        }
        if (!Double.isFinite(8 * square)
                || (!isDouble && metric != Metric.COSINE && square > FLOAT_SQUARE_MAX)) {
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
        Measure measure = isDouble ? doubles(query) : floats(query);
        int bytes = bytes();
        return vectors -> {
            double nearest = Double.POSITIVE_INFINITY;
            for (long offset = 0; offset < vectors.byteSize(); offset += bytes) {
                double sum = measure.sum(vectors, offset);
                nearest = Math.min(nearest, metric == Metric.L2 ? sum : 1 - sum);
            }
            return metric == Metric.COSINE ? Math.clamp(nearest, 0, 2) : nearest;
        };
    }

    /** Computes the dot product with the query, or for {@link Metric#L2} the squared distance. */
    private interface Measure {
        double sum(MemorySegment vectors, long offset);
    }

    private Measure floats(byte[] query) {
        float[] wanted = MemorySegment.ofArray(query).toArray(FLOAT);
        float[] other = new float[dimensions];
        return (vectors, offset) -> {
            MemorySegment.copy(vectors, FLOAT, offset, other, 0, dimensions);
            return metric == Metric.L2
                    ? VectorUtil.squareDistance(wanted, other)
                    : VectorUtil.dotProduct(wanted, other);
        };
    }

    private Measure doubles(byte[] query) {
        double[] wanted = MemorySegment.ofArray(query).toArray(DOUBLE);
        return (vectors, offset) -> {
            double sum = 0;
            for (int i = 0; i < dimensions; i++) {
                double other = vectors.get(DOUBLE, offset + (long) i * Double.BYTES);
                sum +=
                        metric == Metric.L2
                                ? (wanted[i] - other) * (wanted[i] - other)
                                : wanted[i] * other;
            }
            return sum;
        };
    }
}
