package dev.logkv.server.search;

import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.search.index.Arguments;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value in a {@link Result}. Null stands for an absent one. */
sealed interface Value {
    /** The estimated heap size of a value and of its entry in a map, without its content. */
    int OVERHEAD_BYTES = 96;

    record Str(String text) implements Value {}

    /** A number other than NaN. */
    record Num(double value) implements Value {}

    /** The result of {@code TOLIST}. */
    record Several(List<Value> values) implements Value {}

    /** Returns a number, or null for NaN. */
    static @Nullable Value of(double number) {
        return Double.isNaN(number) ? null : new Num(number + 0.0);
    }

    /**
     * Compares for sorting. Numbers come before strings, and absent values come last in both
     * directions.
     */
    static int compare(@Nullable Value first, @Nullable Value second, boolean isDescending) {
        if (first == null || second == null) {
            return Boolean.compare(first == null, second == null);
        }
        int order =
                first instanceof Num(double left) && second instanceof Num(double right)
                        ? Double.compare(left, right)
                        : first instanceof Num || second instanceof Num
                                ? (first instanceof Num ? -1 : 1)
                                : first.text().compareTo(second.text());
        return isDescending ? -order : order;
    }

    static long bytesOf(@Nullable Value value) {
        return value == null ? 0 : value.bytes();
    }

    /** Returns the value as a number, or NaN. */
    default double number() {
        return this instanceof Num(double value) ? value : Arguments.parseNumber(text());
    }

    default String text() {
        return this instanceof Num(double value) ? Numbers.formatDouble(value) : toString();
    }

    /** Estimates the heap size. */
    default long bytes() {
        return OVERHEAD_BYTES
                + switch (this) {
                    case Str(String text) -> (long) text.length();
                    case Num _ -> 0L;
                    case Several(List<Value> values) ->
                            values.stream().mapToLong(each -> each.bytes()).sum();
                };
    }

    default void writeTo(ReplyBuffer reply) {
        if (this instanceof Several(List<Value> values)) {
            reply.array(values.size());
            values.forEach(each -> each.writeTo(reply));
        } else {
            reply.bulk(text());
        }
    }
}
