package dev.logkv.server.search.value;

import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.search.index.Arguments;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A value in a {@link Result} or an expression. Null stands for a field that a document lacks. */
public sealed interface Value {

    /** The estimated heap size of a value and of a reference to it, without its content. */
    int OVERHEAD_BYTES = 72;

    record Str(String text) implements Value {}

    record Num(double value) implements Value {
        public Num {
            value += 0.0; // turns -0 into 0
        }
    }

    /** The result of {@code TOLIST} or {@code split}. */
    record Several(List<Value> values) implements Value {}

    /** The {@code NULL} of expressions, and the key of the group that lacks a field. */
    record Nil() implements Value {}

    static Value of(boolean isTrue) {
        return new Num(isTrue ? 1 : 0);
    }

    static boolean isPresent(@Nullable Value value) {
        return value != null && !(value instanceof Nil);
    }

    /**
     * Compares for sorting. Numbers come before strings, and absent values come last in both
     * directions.
     */
    static int compare(@Nullable Value first, @Nullable Value second, boolean isDescending) {
        if (first == null || second == null || first instanceof Nil || second instanceof Nil) {
            return Boolean.compare(isPresent(second), isPresent(first));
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
        return this instanceof Num(double value)
                ? value
                : this instanceof Str(String text) ? Arguments.parseNumber(text) : Double.NaN;
    }

    default String text() {
        return switch (this) {
            case Str(String text) -> text;
            case Num(double value) when value == Math.rint(value) && Math.abs(value) < 0x1p63 ->
                    Long.toString((long) value);
            case Num(double value) -> Double.isNaN(value) ? "nan" : Numbers.formatDouble(value);
            case Several(List<Value> values) ->
                    values.stream().map(Value::text).collect(Collectors.joining(","));
            case Nil _ -> "";
        };
    }

    default boolean isTrue() {
        return switch (this) {
            case Str(String text) -> !text.isEmpty();
            case Num(double value) -> value != 0;
            case Several(List<Value> values) -> !values.isEmpty();
            case Nil _ -> false;
        };
    }

    /** Returns the elements of a list, or else the value itself. */
    default List<Value> elements() {
        return this instanceof Several(List<Value> values) ? values : List.of(this);
    }

    /** Estimates the heap size. */
    default long bytes() {
        return OVERHEAD_BYTES
                + switch (this) {
                    case Str(String text) -> (long) text.length();
                    case Num _, Nil _ -> 0L;
                    case Several(List<Value> values) ->
                            values.stream().mapToLong(Value::bytes).sum();
                };
    }

    default void writeTo(ReplyBuffer reply) {
        switch (this) {
            case Several(List<Value> values) -> {
                reply.array(values.size());
                values.forEach(each -> each.writeTo(reply));
            }
            case Nil _ -> reply.nil();
            case Str _, Num _ -> reply.bulk(text());
        }
    }
}
