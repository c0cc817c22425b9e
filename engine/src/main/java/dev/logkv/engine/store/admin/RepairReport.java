package dev.logkv.engine.store.admin;

import dev.logkv.Repair;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Collects the losses, doubts and notes of a repair. A doubt is a reason why the result may contain
 * stale or wrong values.
 */
public final class RepairReport {

    private final List<Loss> losses = new ArrayList<>();
    private final List<String> doubts = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final BucketLabels buckets = new BucketLabels();
    private long operations;

    BucketLabels buckets() {
        return buckets;
    }

    void lost(Loss loss) {
        losses.add(loss);
    }

    void doubt(String reason) {
        doubts.add(reason);
    }

    void note(String text) {
        notes.add(text);
    }

    void operations(long count) {
        operations = count;
    }

    /** Returns the losses, with their key ranges as keys instead of text. */
    public List<Loss> losses() {
        return List.copyOf(losses);
    }

    /**
     * Converts the report to its public form.
     *
     * @param store the directory of the repaired store
     * @param original the directory of the corrupt files
     */
    public Repair toRepair(Path store, Path original) {
        return new Repair(
                store,
                original,
                operations,
                losses.stream().map(loss -> toPublic(loss, buckets)).toList(),
                doubts,
                notes);
    }

    static Repair.Loss toPublic(Loss loss, BucketLabels buckets) {
        return new Repair.Loss(
                loss.file(),
                loss.offset(),
                loss.problem(),
                loss.operations() == Loss.UNKNOWN
                        ? OptionalLong.empty()
                        : OptionalLong.of(loss.operations()),
                keys(loss.from(), loss.to(), buckets));
    }

    private static Optional<String> keys(
            @Nullable BucketKey from, @Nullable BucketKey to, BucketLabels buckets) {
        return from == null || to == null ? Optional.empty() : Optional.of(buckets.range(from, to));
    }
}
