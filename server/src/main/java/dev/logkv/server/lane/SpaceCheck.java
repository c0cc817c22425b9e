package dev.logkv.server.lane;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.node.Failures;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the commands of a lane that add data, once the data is at its bound or the disk is full.
 */
record SpaceCheck(Backend backend, @Nullable Evictor evictor, Keyspace keyspace) {
    /** The most bytes that a script may add on a full disk, out of the reserve for deletions. */
    private static final long RESERVE_BYTES_MAX = 4 << 10;

    /**
     * Tracks a running script's writes. As in Redis, a script that has already written may exceed
     * the data limit, so that it is not stopped halfway.
     */
    static final class Script {
        private final long keyBalance;
        private boolean passesBound;
        private long addedBytes;

        Script(Keyspace keyspace, boolean allowsOom) {
            keyBalance = keyspace.keyBalance();
            passesBound = allowsOom;
        }
    }

    /**
     * Fails a command that has just written, if there is no space for the data that it adds.
     *
     * @param script the state of the calling script, or null outside a script
     * @param addedBytes by how much the pending writes have grown
     */
    void afterWrites(Command command, @Nullable Script script, long addedBytes) {
        if (command.has(Flag.GROWS)) {
            if (evictor != null
                    && !command.has(Flag.MOVES)
                    && (script == null || !script.passesBound)) {
                evictor.checkNotFull();
            }
            if (script != null) {
                script.addedBytes += Math.max(0, addedBytes);
            }
            if (hasRoom()) {
                keyspace.overlay().markGrowing();
            } else if (script == null || !frees(script)) {
                throw Failures.diskFull();
            }
        }
        if (script != null && command.has(Flag.WRITE)) {
            script.passesBound = true;
        }
    }

    private boolean hasRoom() {
        long bytes = keyspace.overlay().bytes();
        return backend.committer().hasRoomFor(bytes)
                || (evictor != null && evictor.expectsRoomFor(bytes));
    }

    /**
     * Returns whether a script may write on a full disk: it must have reduced the key count, and
     * added few bytes. Repeating such a script cannot fill the reserve for deletions.
     */
    private boolean frees(Script script) {
        return keyspace.keyBalance() < script.keyBalance && script.addedBytes <= RESERVE_BYTES_MAX;
    }
}
