package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.raft.RaftDirectory;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Applies a stopped replica's whole Raft log to its store, for a recovery. This includes
 * uncommitted entries, so the store must never rejoin its old Raft group.
 */
public final class LogReplay {
    private LogReplay() {}

    /** Applies the entries that the store lacks, syncs the store, and logs the position reached. */
    public static void run(ReplicaStore store, RaftDirectory raft, Clones clones)
            throws IOException {
        Applied before = store.applied();
        var isStale = new AtomicBoolean();
        try {
            if (raft.exists()) {
                raft.readLog(entry -> {
                    if (entry.index() == before.index()) {
                        // If the terms differ, the store came from a snapshot that
                        // supersedes this log, so skip the remaining entries.
                        isStale.set(entry.term() != before.term());
                    } else if (entry.index() > before.index() && !isStale.get()) {
                        store.apply(entry, clones);
                    }
                });
            }
        } catch (IOException e) {
            throw new IOException(
                    "cannot read the Raft log after entry %s: %s. Copy the shard from another surviving node, or delete %s to continue without the remaining entries"
                            .formatted(
                                    store.applied().index(), Problems.rootMessage(e), raft.root()),
                    e);
        } finally {
            store.sync();
        }
        Applied after = store.applied();
        Problems.LOG.log(
                Level.WARNING,
                "%s: recovered up to entry %s of term %s, as of %s; %s"
                        .formatted(
                                raft.shard(),
                                after.index(),
                                after.term(),
                                Instant.ofEpochMilli(after.millis()),
                                raft.exists()
                                        ? after.index()
                                                - before.index()
                                                + " entries were only in the Raft log"
                                        : "there is no Raft log, which may have had later writes"));
    }
}
