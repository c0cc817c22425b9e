package dev.logkv.testkit.fs;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** A description of what survived a crash. {@link Snapshot} turns it into an image. */
sealed interface CrashState {

    /** Returns a short name that is unique within the boundary and stable for a given seed. */
    String name();

    /**
     * A process crash. The page cache survives, so only the rest of an interrupted write or store
     * is lost.
     */
    sealed interface Killed extends CrashState {}

    /** The process died between two operations. */
    record ProcessDeath(String name) implements Killed {}

    /**
     * The process died while storing to memory-mapped files.
     *
     * @param operation the index of the interrupted page store
     * @param at the offset in the page at which it was interrupted
     * @param ascending whether the bytes below that offset were stored first, rather than those
     *     above it
     */
    record CutStore(String name, int operation, int at, boolean ascending) implements Killed {}

    /** The process died during a write, after the kernel had copied {@code bytes} bytes. */
    record CutWrite(String name, long bytes) implements Killed {}

    /**
     * The machine lost power.
     *
     * @param survived the indexes of the pending operations that survived
     * @param torn the one that survived only in part, if any
     * @param stale whether newly allocated file space contains old data of other files instead of
     *     zeros
     */
    record PowerLoss(String name, BitSet survived, @Nullable Torn torn, boolean stale)
            implements CrashState {

        static PowerLoss nothing() {
            return new PowerLoss("none", new BitSet(), null, false);
        }
    }

    /**
     * The surviving part of a torn operation.
     *
     * @param operation the index of the operation
     * @param from the start of a byte range, relative to the start of the operation
     * @param to the exclusive end of the range
     * @param inside whether the bytes inside the range survived, rather than those outside it
     */
    record Torn(int operation, long from, long to, boolean inside) {}
}
