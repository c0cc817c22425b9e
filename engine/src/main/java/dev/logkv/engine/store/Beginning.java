package dev.logkv.engine.store;

import dev.logkv.engine.read.ReadPath;
import dev.logkv.engine.read.SkipHints;
import dev.logkv.engine.read.Snapshots;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The moment that a snapshot or a transaction reads at. Merges keep what can be seen there. Those
 * of another process do not know of it; so where that writes to the store, the view is kept, too.
 */
record Beginning(
        Snapshots snapshots,
        Snapshots.Held held,
        ReadPath readPath,
        SkipHints hints,
        ReadPath.@Nullable PinnedView pinned) {

    static Beginning ofSnapshot(StoreParts parts) {
        return of(parts, Snapshots::take);
    }

    static Beginning ofTransaction(StoreParts parts) {
        return of(parts, snapshots -> snapshots.take(parts.environment().clock()));
    }

    private static Beginning of(StoreParts parts, Function<Snapshots, Snapshots.Held> taking) {
        Snapshots snapshots = parts.snapshots();
        if (!parts.health().isForReading()) {
            return of(parts, taking, null);
        }
        synchronized (snapshots) { // nobody replaces the view between the two
            return of(parts, taking, parts.readPath().new PinnedView());
        }
    }

    private static Beginning of(
            StoreParts parts,
            Function<Snapshots, Snapshots.Held> taking,
            ReadPath.@Nullable PinnedView pinned) {
        SkipHints hints = parts.state().view().hints().fork(); // before the sequence number
        ReadPath path = (pinned == null ? parts.readPath() : pinned.path()).with(hints);
        return new Beginning(
                parts.snapshots(), taking.apply(parts.snapshots()), path, hints, pinned);
    }

    long sequence() {
        return held.sequence();
    }

    /** See {@link Snapshots.Held#millis}. */
    long millis() {
        return held.millis();
    }

    /** Lets go of it. Once. */
    void end() {
        snapshots.release(held);
        hints.close();
        if (pinned != null) {
            pinned.close();
        }
    }
}
