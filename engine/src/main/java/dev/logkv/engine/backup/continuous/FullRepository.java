package dev.logkv.engine.backup.continuous;

import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.Source;
import dev.logkv.engine.backup.writer.RetentionRule;
import dev.logkv.engine.backup.writer.Sweep;
import dev.logkv.engine.store.checkpoint.StoredState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes room in a full repository, and decides what a continuous backup does with that room. It
 * deletes expired backups and garbage, and gives up an unfinished base only for the log. If a base
 * is smaller than the log that waits, the base goes first, and omits that log unless both fit.
 * Engine threads only; not thread-safe.
 */
public final class FullRepository {
    /**
     * The interval at which a prune is repeated although nothing is known to have changed. A prune
     * lists all objects, which is too costly for each retry.
     */
    private static final long REPEAT_MILLIS = 600_000;

    /** The upload for which the repository has had no room. */
    enum Upload {
        /** A log copy, or a claim. */
        LOG,
        BASE,
        /** A base that had reached the log between the previous backup and itself. */
        JOIN
    }

    /** What a prune has done. */
    enum Outcome {
        /** It did not run, because it would have found nothing. */
        SKIPPED,
        /** It has kept the chunks of an unfinished base. */
        SPARED,
        /** It has deleted all that no backup needs. */
        CLEARED
    }

    /** What decides the garbage that a prune finds, and whether the next upload fits. */
    private record Situation(long sequence, Set<String> spared, boolean omitsLog) {}

    private @Nullable Situation last;
    private long repeatMillis;
    private boolean prefersBase;
    private boolean omitsLog;

    /** Returns whether the log must wait until a base is committed. */
    boolean prefersBase() {
        return prefersBase;
    }

    /** Returns whether the next base leaves a gap in the log before it. */
    boolean omitsLog() {
        return omitsLog;
    }

    /** Lets the log go first again, after a base is committed or has failed for another reason. */
    void reset() {
        prefersBase = false;
        omitsLog = false;
    }

    /** Prunes a repository that has had no room for an upload. */
    Outcome reclaim(Repository repository, RetentionRule rule, Upload failed) throws IOException {
        List<StoredBackup> backups = repository.reload().keptBy(repository.series());
        boolean hasExpired = Sweep.hasExpired(repository, rule);
        Set<String> files;
        try (StoredState state = repository.source().state()) {
            Map<String, Long> sizes = Source.sizes(state.version());
            files = Set.copyOf(sizes.keySet());
            prefersBase = !backups.isEmpty() && isBaseSmaller(state, sizes, backups.getLast());
        }
        omitsLog = !hasExpired && (omitsLog || failed == Upload.JOIN);
        boolean spares = failed != Upload.LOG || prefersBase || hasExpired;
        // In a directory, a failed base has deleted its own chunks.
        if (!prune(
                repository, rule, spares && !repository.objects().isLocal() ? files : Set.of())) {
            return Outcome.SKIPPED;
        }
        return spares ? Outcome.SPARED : Outcome.CLEARED;
    }

    /** Prunes the repository unless that would find nothing, and returns whether it did. */
    boolean prune(Repository repository, RetentionRule rule, Set<String> spared)
            throws IOException {
        List<StoredBackup> backups = repository.kept();
        long sequence = backups.isEmpty() ? 0 : backups.getLast().sequence();
        var situation = new Situation(sequence, spared, omitsLog);
        long now = repository.objects().scheduler().millis();
        if (situation.equals(last) && now < repeatMillis && !Sweep.hasExpired(repository, rule)) {
            return false;
        }
        Sweep.makeRoom(repository, rule, spared);
        last = repository.objects().deletionProblem() == null ? situation : null;
        repeatMillis = now + REPEAT_MILLIS;
        return true;
    }

    /** Returns whether the files that a backup lacks are smaller than the flushed log after it. */
    private static boolean isBaseSmaller(
            StoredState state, Map<String, Long> sizes, StoredBackup newest) {
        Map<String, Long> lacking = new HashMap<>(sizes);
        newest.files().forEach(file -> lacking.remove(RepositoryFiles.storeName(file.name())));
        long logBytes =
                state.kept().stream()
                        .filter(part -> part.header().number() >= newest.end().segment())
                        .mapToLong(StoredState.LogPart::usedBytes)
                        .sum();
        long baseBytes = lacking.values().stream().mapToLong(Long::longValue).sum();
        return newest.isOf(state) && baseBytes < logBytes - newest.end().offset();
    }
}
