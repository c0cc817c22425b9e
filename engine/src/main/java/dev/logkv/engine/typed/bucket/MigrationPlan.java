package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.Migration;
import dev.logkv.engine.typed.bucket.Conversion.Link;
import dev.logkv.engine.typed.bucket.MigrationStep.Converter;
import dev.logkv.engine.typed.codec.Evolution;
import dev.logkv.engine.typed.codec.Schemas;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The migrations that a program passes for a bucket. This class checks that they fit together, and
 * chooses those that a bucket needs. It does no I/O. Immutable.
 */
final class MigrationPlan<K, V> {

    /** The program's current codecs, with the number of its last migration. */
    final RecordCodecs<K, V> current;

    /** The migrations, sorted by number. */
    private final List<MigrationStep> migrations;

    MigrationPlan(
            String bucket, KeyCodec<K> keys, Codec<V> values, List<? extends Migration<?>> given) {
        this.migrations =
                given.stream()
                        .map(MigrationStep::of)
                        .sorted(Comparator.comparingInt(MigrationStep::number))
                        .toList();
        if (migrations.stream().map(MigrationStep::number).distinct().count() < given.size()) {
            throw new IllegalArgumentException("two migrations have the same number");
        }
        this.current =
                new RecordCodecs<>(
                        bucket, keys, values, given.isEmpty() ? 0 : migrations.getLast().number());
        for (int i = 0; i < migrations.size(); i++) {
            checkStep(migrations.get(i), i + 1 < migrations.size() ? migrations.get(i + 1) : null);
        }
    }

    /**
     * Throws if a step is incompatible with the next step or, for the last step, with the current
     * codecs. This check runs whenever the bucket is opened, and compares migration numbers and
     * schemas. A mismatch that only decoding reveals is left to the dry run, {@code
     * MigrationTrial}.
     */
    private void checkStep(MigrationStep step, @Nullable MigrationStep next) {
        Converter following = next == null ? null : next.converter();
        if (next != null && following != null && next.predecessor() != step.number()) {
            throw gap(next, step.number());
        }
        Converter converter = step.converter();
        if (converter == null) {
            return;
        }
        KeyCodec<?> keys = converter.keys();
        String problem =
                keys == null ? null : Evolution.ofKeys(Schemas.of(keys), current.keySchema);
        if (problem != null) {
            throw refusal(
                    "migration %s has other keys than the bucket: %s", step.number(), problem);
        }
        Codec<?> read = next == null ? current.values : following == null ? null : following.from();
        problem =
                read == null
                        ? null
                        : Evolution.ofValues(Schemas.of(read), Schemas.of(converter.to()), false);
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
        for (MigrationStep migration : select(had + 1, target)) {
            if (migration.isCompleted()) {
                throw new IllegalArgumentException(
                        "bucket '%s' has not had migration %s; first open it with a release of the program that has this migration's function"
                                .formatted(current.bucket, migration.number()));
            }
            if (links.isEmpty() && migration.predecessor() != had) {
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
        Conversion<K> conversion = conversionOf(run);
        if (conversion == null
                || !select(had + 1, run.function() - 1).isEmpty()
                || !conversion.to().row().equals(run.target())) {
            String migrations =
                    run.number() < 0
                            ? "the same migrations"
                            : run.number() == run.function()
                                    ? "that migration"
                                    : "Migration.step(%s, ...) for its function, Migration.completed(%s),"
                                            .formatted(run.function(), run.number());
            throw new IllegalArgumentException(
                    "migration %s of bucket '%s' was interrupted; finish it by opening the bucket with %s and %s"
                            .formatted(
                                    Math.abs(run.number()),
                                    current.bucket,
                                    migrations,
                                    run.target().plain()));
        }
        return conversion;
    }

    /**
     * Returns codecs that read records written before a completed migration, by converting them on
     * the fly. Returns null if the program no longer passes the required migrations.
     */
    @Nullable RecordCodecs<K, V> readingBefore(History.Run run) {
        Conversion<K> conversion = conversionOf(run);
        return conversion == null ? null : current.converting(conversion::convert);
    }

    /**
     * Returns the conversion of a run, or null if the program lacks its migrations. A run with a
     * positive number has one function, which also does the work of any later migrations up to that
     * number.
     */
    private @Nullable Conversion<K> conversionOf(History.Run run) {
        int last = run.number() < 0 ? -run.number() : run.function();
        List<MigrationStep> applied = select(run.function(), last);
        if (applied.isEmpty()
                || applied.getFirst().number() != run.function()
                || applied.getLast().number() != last
                || applied.stream().anyMatch(MigrationStep::isCompleted)
                || current.migration < run.number()
                || !select(last + 1, run.number()).stream().allMatch(MigrationStep::isCompleted)) {
            return null;
        }
        return new Conversion<>(applied.stream().map(this::link).toList());
    }

    private List<MigrationStep> select(int first, int last) {
        return migrations.stream()
                .filter(each -> each.number() >= first && each.number() <= last)
                .toList();
    }

    @SuppressWarnings("unchecked") // the codec receives only the results of its own migration
    private Link<K> link(MigrationStep migration) {
        Converter converter = requireNonNull(migration.converter());
        return new Link<>(
                migration,
                new RecordCodecs<>(current.bucket, current.keys, converter.from(), 0),
                new RecordCodecs<>(
                        current.bucket,
                        current.keys,
                        (Codec<Object>) converter.to(),
                        migration.number()));
    }

    private IllegalArgumentException gap(MigrationStep step, int previous) {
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
