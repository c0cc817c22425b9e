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
    /** What a script may add on a full disk, from the space that is reserved for deletions. */
    private static final long RESERVE_BYTES_MAX = 4 << 10;

    /** What a running script has done. As in Redis, one that has begun to write may go on. */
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
     * Checks a command that has written.
     *
     * @param script null unless a script has called it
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

    /** A script that leaves fewer keys than it found cannot fill the reserve by running again. */
    private boolean frees(Script script) {
        return keyspace.keyBalance() < script.keyBalance && script.addedBytes <= RESERVE_BYTES_MAX;
    }
}
