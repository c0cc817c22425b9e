package dev.logkv.server.lane;

import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.node.Failures;
import dev.logkv.server.storage.Bytes;
import java.util.Arrays;

/**
 * Deletes expired keys that no command touches. It runs in a round of its own, so its failure never
 * affects a client, and alternates with the clients' rounds while it has a backlog. It skips what
 * it cannot read or delete, and tries that again every minute.
 */
final class ExpirySweep {

    private static final long RETRY_MILLIS = 60_000;

    /** Twice the keys that the commands of one round can give a deadline, so that it catches up. */
    private static final int KEYS_MAX = 2048;

    private final Keyspace keyspace;
    private final Dispatcher dispatcher;
    private final Failures failures;
    private final long bytesMax;

    /** For each database, the position in its expiry index up to which entries are skipped. */
    private final byte[][] skipped = new byte[Keyspace.DATABASES][];

    private long retriedMillis;
    private long previousRunMillis;
    private int nextDatabase;
    private int visited;
    private long nameBytes;
    private boolean interrupted;

    ExpirySweep(Keyspace keyspace, Dispatcher dispatcher, Failures failures, long bytesMax) {
        this.keyspace = keyspace;
        this.dispatcher = dispatcher;
        this.failures = failures;
        this.bytesMax = bytesMax;
        Arrays.fill(skipped, Bytes.EMPTY);
    }

    /** Deletes a bounded number of keys. Returns whether more are due. */
    boolean run() {
        if (!interrupted && Math.abs(keyspace.now() - retriedMillis) >= RETRY_MILLIS) {
            retriedMillis = keyspace.now();
            Arrays.fill(skipped, Bytes.EMPTY);
        }
        visited = 0;
        nameBytes = 0;
        interrupted = false;
        for (int i = 0; i < keyspace.databaseCount() && !interrupted; i++) {
            sweep(keyspace.database(nextDatabase));
            nextDatabase = (nextDatabase + 1) % keyspace.databaseCount();
        }
        previousRunMillis = keyspace.now();
        return interrupted;
    }

    private void sweep(Database database) {
        int index = database.index();
        try {
            database.visitDue(skipped[index], due -> expire(database, due));
        } catch (RuntimeException e) {
            failures.ofCommand(e);
            // The index itself is unreadable, up to an unknown position.
            skipped[index] = Bytes.ofLong(previousRunMillis);
        }
    }

    /** The names count too: the events retain them, and a long one is not part of the writes. */
    private boolean expire(Database database, byte[] due) {
        interrupted = visited++ >= KEYS_MAX || keyspace.overlay().bytes() + nameBytes >= bytesMax;
        if (!interrupted && !dispatcher.runInternal(() -> nameBytes += database.expire(due))) {
            skipped[database.index()] = due;
        }
        return !interrupted;
    }
}
