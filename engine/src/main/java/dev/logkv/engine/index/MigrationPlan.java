package dev.logkv.engine.index;

import static java.util.Objects.requireNonNull;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.Migration;
import dev.logkv.engine.index.Conversion.Link;
import dev.logkv.engine.typed.Evolution;
import dev.logkv.engine.typed.Schema;
import dev.logkv.engine.typed.Schemas;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The migrations that a program passes for a bucket. This class checks that they fit together, and
 * chooses those that a bucket needs. It does no I/O. Immutable.
 *
 * <p>There are two forms. A <em>step</em> ({@link Migration#step}) takes its predecessor's result,
 * so all pending steps run. A <em>jump</em> ({@link Migration#of}) returns the current record, so
 * only the first pending jump runs.
 */
final class MigrationPlan<K, V> {

    /** The program's current codecs, with the number of its last migration. */
    final RecordCodecs<K, V> current;

    /** The migrations, sorted by number. */
    private final List<? extends Migration<?>> migrations;

    private final boolean hasSteps;

    MigrationPlan(
            String bucket, KeyCodec<K> keys, Codec<V> values, List<? extends Migration<?>> given) {
        if (given.stream().map(Migration::number).distinct().count() < given.size()) {
            throw new IllegalArgumentException("two migrations have the same number");
        }
        this.migrations =
                given.stream().sorted(Comparator.comparingInt(Migration::number)).toList();
        this.hasSteps = given.stream().anyMatch(each -> each.newCodec() != null);
        this.current =
                new RecordCodecs<>(
                        bucket, keys, values, given.isEmpty() ? 0 : migrations.getLast().number());
        for (int i = 0; hasSteps && i < migrations.size(); i++) {
            checkStep(migrations.get(i), i + 1 < migrations.size() ? migrations.get(i + 1) : null);
        }
    }

    /**
     * Throws if a step is incompatible with the next step or, for the last step, with the current
     * codecs. This check runs whenever the bucket is opened, and compares migration numbers and
     * schemas. A mismatch that only decoding reveals is left to the dry run, {@code
     * MigrationTrial}.
     */
    private void checkStep(Migration<?> step, @Nullable Migration<?> next) {
        Codec<?> written = step.newCodec();
        if (written == null && step.oldCodec() != null) {
            throw refusal(
                    "migration %s is declared with Migration.of, which cannot be chained; declare it with Migration.step",
                    step.number());
        }
        if (next != null && next.newCodec() != null && next.predecessor() != step.number()) {
            throw gap(next, step.number());
        }
        KeyCodec<?> keys = step.keyCodec();
        String problem =
                keys == null ? null : Evolution.ofKeys(Schemas.of(keys), current.keySchema);
        if (problem != null) {
            throw refusal(
                    "migration %s has other keys than the bucket: %s", step.number(), problem);
        }
        Codec<?> read = next == null ? current.values : next.oldCodec();
        problem =
                written == null || read == null
                        ? null
                        : Evolution.ofValues(Schemas.of(read), Schemas.of(written), false);
        if (problem != null) {
            throw refusal(
                    "%s cannot read the result of migration %s: %s, or add a step",
                    next == null ? "the bucket's codec" : "migration " + next.number(),
                    step.number(),
                    problem);
        }
    }

    /**
     * Returns the conversion from one migration number of the bucket to a later one.
     *
     * @throws IllegalArgumentException if the program lacks a required migration
     */
    Conversion<K> between(int had, int target) {
        var links = new ArrayList<Link<K>>();
        for (Migration<?> migration : select(had + 1, target)) {
            if (migration.oldCodec() == null) {
                throw new IllegalArgumentException(
                        "bucket '%s' has not had migration %s; first open it with a release of the program that has this migration's function"
                                .formatted(current.bucket, migration.number()));
            }
            if (hasSteps && links.isEmpty() && migration.predecessor() != had) {
                throw gap(migration, had);
            }
            links.add(link(migration));
        }
        return new Conversion<>(links);
    }

    /**
     * Returns the conversion that finishes an interrupted migration. Throws unless the program
     * passes the same migrations and target schemas with which it began.
     */
    Conversion<K> resuming(int had, History.Run run) {
        int number = Math.abs(run.number());
        Conversion<K> conversion = select(had + 1, number).isEmpty() ? null : between(had, number);
        if (conversion == null
                || conversion.first() != run.function()
                || conversion.runNumber() != run.number()
                || !conversion.to().row().equals(run.target())) {
            String form = run.number() < 0 ? "Migration.step" : "Migration.of";
            throw new IllegalArgumentException(
                    "migration %s of bucket '%s' was interrupted; finish it by opening the bucket with %s and %s"
                            .formatted(
                                    number,
                                    current.bucket,
                                    run.function() == number
                                            ? "that migration"
                                            : "the same migrations, declared with " + form + ",",
                                    run.target().plain()));
        }
        return conversion;
    }

    /**
     * Returns codecs that read records written before a completed migration, by converting them on
     * the fly. Returns null if the program no longer passes the required migrations.
     */
    @Nullable RecordCodecs<K, V> readingBefore(History.Run run) {
        List<? extends Migration<?>> applied = select(run.function(), Math.abs(run.number()));
        if (applied.isEmpty()
                || applied.getFirst().number() != run.function()
                || (applied.size() > 1) != (run.number() < 0)
                || applied.stream().anyMatch(each -> each.oldCodec() == null)) {
            return null;
        }
        return current.converting(
                new Conversion<>(applied.stream().map(this::link).toList())::convert);
    }

    /**
     * Returns a message if the work of a later jump may be lost, otherwise null. Only the first
     * pending jump runs, so it must include the work of later jumps. The compiler forces that
     * update when the record type changes. If the type stays the same, nothing forces it, so this
     * method reports a skipped jump whose input is the current record type.
     *
     * @param converted a sample value that the conversion has produced
     */
    @Nullable String skipped(Conversion<K> conversion, byte[] converted) {
        for (Migration<?> later : migrations) {
            Codec<?> old = later.oldCodec();
            if (!hasSteps
                    && later.number() > conversion.first()
                    && old != null
                    && isCurrentType(old, converted)) {
                return "bucket '%s' needs the migrations %s and %s, but Migration.of runs only the first, whose result the second could read too"
                        .formatted(current.bucket, conversion.first(), later.number());
            }
        }
        return null;
    }

    @SuppressWarnings("unchecked") // a codec of another type throws ClassCastException
    private boolean isCurrentType(Codec<?> codec, byte[] converted) {
        Schema schema = Schemas.of(codec);
        if (!schema.hasFunction() && schema.equals(current.valueSchema)) {
            return true;
        }
        try { // all custom codecs have the same schema, so only a value reveals their type
            V value = current.values.decode(converted.clone());
            return codec.decode(((Codec<V>) codec).encode(value)).getClass() == value.getClass();
        } catch (RuntimeException e) {
            return false;
        }
    }

    /**
     * Returns the migrations to run among those numbered {@code first} to {@code last}: all steps,
     * or only the first jump.
     */
    private List<? extends Migration<?>> select(int first, int last) {
        return migrations.stream()
                .filter(each -> each.number() >= first && each.number() <= last)
                .limit(hasSteps ? Long.MAX_VALUE : 1)
                .toList();
    }

    @SuppressWarnings("unchecked") // the codec receives only the results of its own migration
    private Link<K> link(Migration<?> migration) {
        Codec<?> written = migration.newCodec();
        RecordCodecs<K, ?> to =
                written == null
                        ? current
                        : new RecordCodecs<>(
                                current.bucket, current.keys, written, migration.number());
        return new Link<>(
                migration,
                new RecordCodecs<>(
                        current.bucket, current.keys, requireNonNull(migration.oldCodec()), 0),
                (RecordCodecs<K, Object>) to);
    }

    private IllegalArgumentException gap(Migration<?> step, int previous) {
        return refusal(
                "migration %s must follow migration %s, but %s precedes it; pass the missing migration, or if the numbers have a gap, declare the step with after(%s)",
                step.number(),
                step.predecessor(),
                previous == 0 ? "no migration" : "migration " + previous,
                previous);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the engine does not depend on that annotation
    private IllegalArgumentException refusal(String format, Object... arguments) {
        return new IllegalArgumentException(
                "cannot open bucket '"
                        + current.bucket
                        + "': "
                        + String.format(Locale.ROOT, format, arguments));
    }
}
