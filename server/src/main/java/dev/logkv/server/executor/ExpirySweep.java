package dev.logkv.server.executor;

import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;

/**
 * Deletes expired keys that no command touches. It runs in a round of its own, so its failure never
 * affects a client, and alternates with the clients' rounds while it has a backlog.
 */
final class ExpirySweep {
    static final long INTERVAL_MILLIS = 100;

    /** Twice the keys that the commands of one round can give a deadline, so that it catches up. */
    private static final int KEYS_MAX = 2048;

    private final Keyspace keyspace;
    private final long bytesMax;
    private int nextDatabase;
    private int deleted;
    private long nameBytes;
    private boolean interrupted;

    ExpirySweep(Keyspace keyspace, long bytesMax) {
        this.keyspace = keyspace;
        this.bytesMax = bytesMax;
    }

    /** Deletes a bounded number of keys. Returns whether more are due. */
    boolean run(Dispatcher dispatcher) {
        deleted = 0;
        nameBytes = 0;
        interrupted = false;
        for (int i = 0; i < Keyspace.DATABASES && !interrupted; i++) {
            Database database = keyspace.database(nextDatabase);
            nextDatabase = (nextDatabase + 1) % Keyspace.DATABASES;
            dispatcher.runInternal(() -> database.sweep(this::mayDelete));
        }
        return interrupted;
    }

    /** The names count too: the events retain them, and a long one is not part of the writes. */
    private boolean mayDelete(Item item) {
        interrupted = deleted++ >= KEYS_MAX || keyspace.overlay().bytes() + nameBytes >= bytesMax;
        nameBytes += item.name().length;
        return !interrupted;
    }
}
