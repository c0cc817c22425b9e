package dev.logkv.engine.store.admin;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Repair;
import dev.logkv.Verification;
import dev.logkv.engine.base.entry.Loss;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the problems, notes and counts of a verification, and reports its progress. */
final class Findings {

    private final ProgressListener listener;
    private final Map<Place, Loss> problems = new LinkedHashMap<>();
    private final List<Verification.Note> notes = new ArrayList<>();
    private final BucketLabels buckets = new BucketLabels();
    private long bytesTotal;
    private long bytesDone;
    private long bytesReread;
    private long files;
    private long operations;

    /**
     * The identity of a problem, which is reported once regardless of how many operations it
     * affects.
     */
    private record Place(String file, long offset, String problem) {}

    Findings(ProgressListener listener) {
        this.listener = listener;
    }

    BucketLabels buckets() {
        return buckets;
    }

    /** Adds to the total number of bytes to read. */
    void expect(long bytes) {
        bytesTotal += bytes;
    }

    /** Reports progress within the current file. */
    void reading(long bytes) {
        listener.progress(bytesDone + bytesReread + bytes, bytesTotal);
    }

    /** Counts files as completely read. */
    void read(long count, long bytes) {
        files += count;
        bytesDone += bytes;
        reading(0);
    }

    /** Counts a second pass over files as progress, but not in the result. */
    void reread(long bytes) {
        bytesReread += bytes;
        reading(0);
    }

    void operations(long count) {
        operations += count;
    }

    void problem(LogKVException.Corruption problem) {
        problem(problem.file(), problem.offset(), problem.problem());
    }

    void problem(String file, long offset, String problem) {
        problem(Loss.anywhere(file, offset, problem, Loss.UNKNOWN));
    }

    /** Records a problem together with the data that it makes unreadable. */
    void problem(Loss loss) {
        problems.merge(new Place(loss.file(), loss.offset(), loss.problem()), loss, Loss::and);
    }

    void note(String file, String text) {
        notes.add(new Verification.Note(file, text));
    }

    /** Returns whether a problem was found in a file. */
    boolean isCorrupt(String file) {
        return isCorrupt(file, 0, Long.MAX_VALUE);
    }

    /** Returns whether a problem was found in a range of a file. */
    boolean isCorrupt(String file, long from, long to) {
        return problems.keySet().stream()
                .anyMatch(place ->
                        place.file().equals(file) && place.offset() >= from && place.offset() < to);
    }

    Verification result() {
        return new Verification(
                files,
                bytesDone,
                operations,
                problems.values().stream().map(this::toPublic).toList(),
                notes);
    }

    private Verification.Problem toPublic(Loss loss) {
        Repair.Loss told = RepairReport.toPublic(loss, buckets);
        return new Verification.Problem(
                told.file(), told.offset(), told.problem(), told.operations(), told.keys());
    }
}
