package dev.logkv.engine.store;

import dev.logkv.engine.read.ReadPath;
import dev.logkv.engine.read.SkipHints;
import dev.logkv.engine.read.Snapshots;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The registered sequence number at which a snapshot or transaction reads. Compactions keep the
 * versions visible at that number. A read-only store also pins the view, because compactions in the
 * writing process do not know about the registration.
 */
record ReadPoint(
        Snapshots snapshots,
        Snapshots.Held held,
        ReadPath readPath,
        SkipHints hints,
        ReadPath.@Nullable PinnedView pinned) {

    static ReadPoint ofSnapshot(StoreParts parts) {
        return of(parts, parts.readPath(), Snapshots::take);
    }

    /**
     * Registers the read point of a transaction. Its reads always verify checksums, because it
     * could otherwise write corrupt data back.
     */
    static ReadPoint ofTransaction(StoreParts parts, long sequenceMin) {
        return of(
                parts,
                parts.readPath().verifying(),
                snapshots -> snapshots.take(parts.expiryClock(), sequenceMin));
    }

    private static ReadPoint of(
            StoreParts parts, ReadPath base, Function<Snapshots, Snapshots.Held> taking) {
        parts.health().checkReadable();
        Snapshots snapshots = parts.isolation().snapshots();
        if (!parts.health().isForReading()) {
            return of(parts, base, taking, null);
        }
        synchronized (snapshots) { // no refresh between the pin and the registration
            return of(parts, base, taking, base.new PinnedView());
        }
    }

    private static ReadPoint of(
            StoreParts parts,
            ReadPath base,
            Function<Snapshots, Snapshots.Held> taking,
            ReadPath.@Nullable PinnedView pinned) {
        // The skip hints must be forked before the snapshot's sequence number is taken.
        SkipHints hints = parts.state().view().hints().fork();
        ReadPath path = (pinned == null ? base : pinned.path()).with(hints);
        return new ReadPoint(
                parts.isolation().snapshots(),
                taking.apply(parts.isolation().snapshots()),
                path,
                hints,
                pinned);
    }

    long sequence() {
        return held.sequence();
    }

    /** See {@link Snapshots.Held#millis}. */
    long millis() {
        return held.millis();
    }

    /** Releases the registration, the skip hints and the pinned view. Call it only once. */
    void end() {
        snapshots.release(held);
        hints.close();
        if (pinned != null) {
            pinned.close();
        }
    }
}
