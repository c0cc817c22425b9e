package dev.logkv;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A function that converts the stored records of a typed bucket, for a change that the new codec
 * cannot read by itself. Pass it to {@link LogKV#bucket(String, KeyCodec, Codec, List, List)},
 * which runs it once. Immutable and thread-safe.
 *
 * <pre>{@code
 * record ItemV1(String name, double euros) {}
 * record Item(String name, long cents) {}
 *
 * Migration<Item> toCents =
 *         Migration.of(
 *                 1,
 *                 Codec.ofNamedRecord(MethodHandles.lookup(), ItemV1.class),
 *                 old -> new Item(old.name(), Math.round(100 * old.euros())));
 * }</pre>
 *
 * <p>The function is first tried on every record, and the new indexes are built from its results.
 * If either fails, no record has changed, and the old release still opens the bucket. The records
 * are then rewritten in small steps, with their keys and expiries. After a crash, the next open
 * resumes. From the first step on, the bucket refuses the old release and its open handles.
 *
 * @param <V> the type of the bucket's current values
 */
public final class Migration<V> {

    private final int number;
    private final @Nullable Codec<?> oldCodec;
    private final Function<Object, ? extends V> function;
    private final ProgressListener listener;

    private Migration(
            int number,
            @Nullable Codec<?> oldCodec,
            Function<Object, ? extends V> function,
            ProgressListener listener) {
        if (number < 1) {
            throw new IllegalArgumentException("number is " + number + "; must be at least 1");
        }
        this.number = number;
        this.oldCodec = oldCodec;
        this.function = requireNonNull(function);
        this.listener = requireNonNull(listener);
    }

    /**
     * Declares a migration.
     *
     * @param number 1 for a bucket's first migration, and greater for each later one
     * @param oldCodec reads the records as they were before this migration, with all their
     *     components
     * @param function returns the <em>current</em> record, even if later migrations exist. It is
     *     called several times for each record, and must not use the store
     */
    @SuppressWarnings("unchecked") // the function receives only values of the old codec
    public static <O, V> Migration<V> of(
            int number, Codec<O> oldCodec, Function<? super O, ? extends V> function) {
        return new Migration<>(
                number,
                requireNonNull(oldCodec),
                (Function<Object, ? extends V>) function,
                ProgressListener.NONE);
    }

    /**
     * Stands for the migrations up to a number, once all stores have had them and their functions
     * are deleted. A bucket that has not had them is refused.
     */
    public static <V> Migration<V> completed(int number) {
        Function<Object, V> none =
                old -> {
                    throw new IllegalStateException("migration " + number + " has no function");
                };
        return new Migration<>(number, null, none, ProgressListener.NONE);
    }

    /**
     * Returns this migration with a progress listener. It counts each record twice: when it is
     * tried, and when it is rewritten. Work on the indexes follows each half, and is not reported.
     * To pause the migration, throw from it.
     */
    public Migration<V> withProgress(ProgressListener progress) {
        return new Migration<>(number, oldCodec, function, progress);
    }

    /** Returns the number. */
    public int number() {
        return number;
    }

    /** Returns the codec of the old records, or null for a {@link #completed} migration. */
    public @Nullable Codec<?> oldCodec() {
        return oldCodec;
    }

    /** Returns the progress listener. */
    public ProgressListener listener() {
        return listener;
    }

    /**
     * Converts a record that {@link #oldCodec} has decoded.
     *
     * @throws ClassCastException if it has another type
     */
    public V apply(Object old) {
        return requireNonNull(function.apply(old), "the function of the migration returned null");
    }
}
