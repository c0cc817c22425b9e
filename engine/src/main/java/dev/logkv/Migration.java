package dev.logkv;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A numbered step that converts the stored records of a typed bucket, for a change that the new
 * codec cannot read by itself. Pass the steps of all releases to {@link LogKV#bucket(String,
 * KeyCodec, Codec, List, Migration...)}, which runs the steps that have not been applied to the
 * bucket yet. Each step takes its predecessor's result, so a released step is never edited.
 * Immutable and thread-safe.
 *
 * <pre>{@code
 * record ItemV1(String name, double euros) {}
 * record ItemV2(String name, long cents) {}
 *
 * Migration<ItemV2> toCents =
 *         Migration.step(
 *                 1,
 *                 Codec.ofNamedRecord(MethodHandles.lookup(), ItemV1.class),
 *                 Codec.ofNamedRecord(MethodHandles.lookup(), ItemV2.class),
 *                 old -> new ItemV2(old.name(), Math.round(100 * old.euros())));
 * }</pre>
 *
 * <p>In a first pass, the <i>trial</i>, the pending steps run on every record without rewriting it,
 * and the new indexes are built from their results. If either fails, no record has changed, and the
 * old release still opens the bucket. The records are then rewritten in small transactions, with
 * their keys and expiries. After a crash, the next open resumes. Once the trial has succeeded, the
 * bucket refuses the old release and its open handles.
 *
 * <p>A function must keep no state: it is called several times for each record, and after a crash
 * only for the remaining records. It may read other buckets. The trial refuses a function that
 * reads its own bucket, writes to the store, or returns different results for one record.
 *
 * @param <V> the type of the records that this migration returns
 */
public final class Migration<V> {

    /**
     * The conversion function, which takes a key and an old record, together with the codecs of its
     * arguments and its result.
     */
    private record Converter<V>(
            @Nullable KeyCodec<?> keys,
            @Nullable Codec<?> from,
            @Nullable Codec<V> to,
            BiFunction<Object, Object, Optional<V>> function) {}

    private static final String NULL_RESULT = "the function of the migration returned null";

    private final int number;
    private final int predecessor;
    private final Converter<V> converter;
    private final boolean hasVaryingResults;
    private final ProgressListener listener;

    private Migration(int number, Converter<V> converter) {
        this(number, number - 1, converter, false, ProgressListener.NONE);
    }

    private Migration(
            int number,
            int predecessor,
            Converter<V> converter,
            boolean hasVaryingResults,
            ProgressListener listener) {
        if (number < 1) {
            throw new IllegalArgumentException("number is " + number + "; must be at least 1");
        }
        if (predecessor < 0 || predecessor >= number) {
            throw new IllegalArgumentException(
                    "predecessor is " + predecessor + "; must be between 0 and " + (number - 1));
        }
        this.number = number;
        this.predecessor = predecessor;
        this.converter = converter;
        this.hasVaryingResults = hasVaryingResults;
        this.listener = requireNonNull(listener);
    }

    /**
     * Declares a step that converts every record.
     *
     * @param number 1 for a bucket's first migration, 2 for the next, and so on; see {@link #after}
     * @param oldCodec reads the records as the last release before this step stored them, with all
     *     their components
     * @param newCodec writes the results. The next step's old codec, or else the bucket's codec,
     *     must be able to read them
     * @param function returns the new record, never null
     */
    public static <O, V> Migration<V> step(
            int number,
            Codec<O> oldCodec,
            Codec<V> newCodec,
            Function<? super O, ? extends V> function) {
        return new Migration<>(number, ofValues(oldCodec, requireNonNull(newCodec), function));
    }

    /**
     * Declares a step like {@link #step(int, Codec, Codec, Function)} that also sees the key, and
     * can drop a record.
     *
     * @param keyCodec the bucket's key codec
     * @param function returns the new record, or an empty {@code Optional} to delete the record
     */
    @SuppressWarnings("unchecked") // the function receives only what these codecs have decoded
    public static <K, O, V> Migration<V> step(
            int number,
            KeyCodec<K> keyCodec,
            Codec<O> oldCodec,
            Codec<V> newCodec,
            BiFunction<? super K, ? super O, Optional<V>> function) {
        var untyped = (BiFunction<Object, Object, Optional<V>>) requireNonNull(function);
        return new Migration<>(
                number,
                new Converter<>(
                        requireNonNull(keyCodec),
                        requireNonNull(oldCodec),
                        requireNonNull(newCodec),
                        untyped));
    }

    /**
     * Declares a migration that converts old records directly to the current type. Prefer {@link
     * #step}; the two kinds cannot be mixed. Only the first pending migration of this kind runs,
     * and all later migrations then count as applied. If that would skip a migration whose old
     * codec reads the current type, the open is refused. The function may have {@linkplain
     * #withVaryingResults varying results}.
     *
     * @param number 1 for a bucket's first migration, and greater for each later one
     * @param oldCodec reads the records as they were before this migration, with all their
     *     components
     * @param function returns the <em>current</em> record, so it must be edited whenever a later
     *     migration is added
     */
    public static <O, V> Migration<V> of(
            int number, Codec<O> oldCodec, Function<? super O, ? extends V> function) {
        return new Migration<V>(number, ofValues(oldCodec, null, function)).withVaryingResults();
    }

    @SuppressWarnings("unchecked") // the function receives only values of the old codec
    private static <O, V> Converter<V> ofValues(
            Codec<O> from, @Nullable Codec<V> to, Function<? super O, ? extends V> function) {
        requireNonNull(function);
        return new Converter<>(
                null,
                requireNonNull(from),
                to,
                (key, old) -> Optional.of(requireNonNull(function.apply((O) old), NULL_RESULT)));
    }

    /**
     * Returns a placeholder for all migrations up to a number, so that their code can be deleted
     * once every store has been migrated. Opening a bucket that still needs one of them fails.
     */
    public static <V> Migration<V> completed(int number) {
        BiFunction<Object, Object, Optional<V>> none =
                (key, old) -> {
                    throw new IllegalStateException("migration " + number + " has no function");
                };
        return new Migration<>(number, new Converter<>(null, null, null, none));
    }

    /**
     * Returns a copy of this step with an explicit predecessor instead of {@code number - 1}. Use
     * it if the numbers have gaps, as dates do. The store needs the predecessor to notice a missing
     * step.
     *
     * @param previous the number of the previous migration, or 0 if this is the first
     */
    public Migration<V> after(int previous) {
        return new Migration<>(number, previous, converter, hasVaryingResults, listener);
    }

    /**
     * Returns a copy of this step whose function may return different results for the same record,
     * for example because it uses random values or the time. Any one of the results is stored. The
     * function must still drop the same records each time.
     */
    public Migration<V> withVaryingResults() {
        return new Migration<>(number, predecessor, converter, true, listener);
    }

    /**
     * Returns a copy of this migration with a progress listener. Each record is counted twice: in
     * the trial pass, and when it is rewritten. All pending steps share these two passes. The index
     * work after each pass is not reported. To pause the migration, throw from the listener.
     */
    public Migration<V> withProgress(ProgressListener progress) {
        return new Migration<>(number, predecessor, converter, hasVaryingResults, progress);
    }

    /** Returns this migration's number, which determines its place in the order of steps. */
    public int number() {
        return number;
    }

    /** Returns the codec of the old records, or null for a {@link #completed} migration. */
    public @Nullable Codec<?> oldCodec() {
        return converter.from;
    }

    /** Returns the codec of the results, or null unless this is a {@link #step}. */
    public @Nullable Codec<V> newCodec() {
        return converter.to;
    }

    /** Returns the key codec, or null unless the function takes the key. */
    public @Nullable KeyCodec<?> keyCodec() {
        return converter.keys;
    }

    /** Returns the number of the previous migration, or 0 if this migration is the first. */
    public int predecessor() {
        return predecessor;
    }

    /** Returns whether the results for one record may differ. */
    public boolean hasVaryingResults() {
        return hasVaryingResults;
    }

    /** Returns the progress listener. */
    public ProgressListener listener() {
        return listener;
    }

    /**
     * Converts a record that {@link #oldCodec} has decoded.
     *
     * @throws ClassCastException if it has another type
     * @throws IllegalStateException if the function takes the key
     */
    public V apply(Object old) {
        if (converter.keys != null) {
            throw new IllegalStateException("migration " + number + " needs the key");
        }
        return apply("", old).orElseThrow();
    }

    /**
     * Converts a record like {@link #apply(Object)}, with its key. The result is empty if the
     * record is dropped.
     */
    public Optional<V> apply(Object key, Object old) {
        return requireNonNull(converter.function.apply(key, old), NULL_RESULT);
    }
}
