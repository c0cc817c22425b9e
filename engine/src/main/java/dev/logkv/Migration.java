package dev.logkv;

import static java.util.Objects.requireNonNull;

import dev.logkv.engine.typed.bucket.MigrationStep;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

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

    private final MigrationStep step;

    private Migration(MigrationStep step) {
        this.step = step;
        MigrationStep.setReader(migration -> migration.step);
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
    @SuppressWarnings("unchecked") // the function receives only values of the old codec
    public static <O, V> Migration<V> step(
            int number,
            Codec<O> oldCodec,
            Codec<V> newCodec,
            Function<? super O, ? extends V> function) {
        requireNonNull(function);
        return new Migration<>(
                MigrationStep.of(
                        number,
                        null,
                        oldCodec,
                        newCodec,
                        (key, old) ->
                                Optional.of(
                                        requireNonNull(
                                                function.apply((O) old),
                                                MigrationStep.NULL_RESULT))));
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
                MigrationStep.of(
                        number, requireNonNull(keyCodec), oldCodec, newCodec, untyped::apply));
    }

    /**
     * Returns a placeholder for all migrations up to a number, so that their code can be deleted
     * once every store has been migrated. Opening a bucket that still needs one of them fails.
     */
    public static <V> Migration<V> completed(int number) {
        return new Migration<>(MigrationStep.completed(number));
    }

    /**
     * Returns a copy of this step with an explicit predecessor instead of {@code number - 1}. Use
     * it if the numbers have gaps, as dates do. The store needs the predecessor to notice a missing
     * step.
     *
     * @param previous the number of the previous migration, or 0 if this is the first
     */
    public Migration<V> after(int previous) {
        return new Migration<>(step.with(previous, step.hasVaryingResults(), step.listener()));
    }

    /**
     * Returns a copy of this step whose function may return different results for the same record,
     * for example because it uses random values or the time. Any one of the results is stored. The
     * function must still drop the same records each time.
     */
    public Migration<V> withVaryingResults() {
        return new Migration<>(step.with(step.predecessor(), true, step.listener()));
    }

    /**
     * Returns a copy of this migration with a progress listener. Each record is counted twice: in
     * the trial pass, and when it is rewritten. All pending steps share these two passes. The index
     * work after each pass is not reported. To pause the migration, throw from the listener.
     */
    public Migration<V> withProgress(ProgressListener progress) {
        return new Migration<>(
                step.with(step.predecessor(), step.hasVaryingResults(), requireNonNull(progress)));
    }
}
