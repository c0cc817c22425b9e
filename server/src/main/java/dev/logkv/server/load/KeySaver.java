package dev.logkv.server.load;

import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.keyspace.UndoRecord;
import dev.logkv.server.rdb.RdbFileWriter;
import dev.logkv.server.rdb.RdbValue;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import dev.logkv.server.type.generic.ValuePayloads;
import java.util.ArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Writes a snapshot of a served store's keys and function libraries as an RDB file. The server
 * keeps running.
 */
public final class KeySaver {

    private static final int KEYS_PER_STEP = 256;
    private static final long RETRY_NANOS = 5_000_000;

    private final Keyspace keyspace;

    private KeySaver(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /** Passes the file's bytes to a target, on the calling thread. */
    public static void save(LogKV store, Consumer<byte[]> target) {
        var overlay = new Overlay(store, Long.MAX_VALUE);
        try {
            overlay.isolateRound();
            while (hasUnfinishedCommand(overlay)) {
                overlay.discardViews();
                LockSupport.parkNanos(RETRY_NANOS);
                overlay.isolateRound();
            }
            var keyspace = new Keyspace(overlay, 0);
            keyspace.setNow(System.currentTimeMillis());
            keyspace.setKeepsExpired(true);
            overlay.begin();
            new KeySaver(keyspace).write(target);
        } finally {
            overlay.discardViews();
        }
    }

    private static boolean hasUnfinishedCommand(Overlay overlay) {
        try (Scan scan = overlay.bucket(Layout.STATE).scan(UndoRecord.KEYS)) {
            return scan.next();
        }
    }

    private void write(Consumer<byte[]> target) {
        boolean[] hasStream = {false};
        boolean[] hasFieldDeadlines = {false};
        for (int index = 0; index < Keyspace.DATABASES; index++) {
            forEachHeader(
                    keyspace.database(index),
                    header -> {
                        hasStream[0] |= header.type() == Type.STREAM;
                        hasFieldDeadlines[0] |= header.hasFieldDeadlines();
                    });
        }
        var libraries = new ArrayList<byte[]>();
        try (Scan scan =
                keyspace.overlay()
                        .bucket(Layout.STATE)
                        .scan(Range.prefix(Layout.libraryCodePrefix()))) {
            while (scan.next()) {
                libraries.add(scan.value());
            }
        }
        var file =
                new RdbFileWriter(
                        target,
                        hasStream[0] || !libraries.isEmpty(),
                        hasFieldDeadlines[0],
                        keyspace.now());
        libraries.forEach(file::library);
        for (int index = 0; index < Keyspace.DATABASES; index++) {
            Database database = keyspace.database(index);
            if (database.counts().keys() > 0) {
                file.database(index);
                forEachHeader(database, header -> write(database.peek(header.name()), file));
            }
        }
        file.finish();
    }

    private void write(Item item, RdbFileWriter file) {
        long deadline =
                item.deadline() == Item.NO_DEADLINE ? RdbValue.NO_DEADLINE : item.deadline();
        ValuePayloads.dump(item, file.key(item.name(), deadline));
    }

    private void forEachHeader(Database database, Consumer<Item> visitor) {
        long cursor = 0;
        do {
            cursor = database.scan(cursor, KEYS_PER_STEP, _ -> true, visitor);
            keyspace.overlay().trimReads();
        } while (cursor != 0);
    }
}
