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
import dev.logkv.server.rdb.RdbIndex;
import dev.logkv.server.rdb.RdbServer;
import dev.logkv.server.rdb.RdbValue;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Catalog;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import dev.logkv.server.type.generic.ValuePayloads;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Writes a snapshot of a served store's keys, function libraries and index definitions as an RDB
 * file. The server keeps running.
 */
public final class KeySaver {

    private static final int KEYS_PER_STEP = 256;
    private static final long RETRY_NANOS = 5_000_000;

    private final Keyspace keyspace;

    private final RdbServer server;

    /** An example of each kind of data that the server may not load, by a remark on that kind. */
    private final Map<String, byte[]> examples = new LinkedHashMap<>();

    private KeySaver(Keyspace keyspace, RdbServer server) {
        this.keyspace = keyspace;
        this.server = server;
    }

    /**
     * Passes the bytes of a file for a server to a target, on the calling thread. Returns an
     * example of each kind of data that the server may not load, by a remark on that kind.
     */
    public static Map<String, byte[]> save(LogKV store, RdbServer server, Consumer<byte[]> target) {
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
            keyspace.indexes().parseWith(Catalog::new);
            var saver = new KeySaver(keyspace, server);
            saver.write(target);
            return saver.examples;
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
        var libraries = new ArrayList<byte[]>();
        try (Scan scan =
                keyspace.overlay()
                        .bucket(Layout.STATE)
                        .scan(Range.prefix(Layout.libraryCodePrefix()))) {
            while (scan.next()) {
                libraries.add(scan.value());
            }
        }
        var file = new RdbFileWriter(target, server, format(!libraries.isEmpty()), keyspace.now());
        for (byte[] code : libraries) {
            note(
                    server.isKnown() && !server.loadsStreamsAndLibraries(),
                    "needs version 7.0 for functions",
                    code);
            file.library(code);
        }
        for (int index = 0; index < Keyspace.DATABASES; index++) {
            for (Index searched : Catalog.of(keyspace.database(index))) {
                note(
                        true,
                        "skips the search indexes in it, which only LogKV loads",
                        Text.bytes(searched.definition().name()));
                file.index(definitionOf(index, searched));
            }
        }
        for (int index = 0; index < Keyspace.DATABASES; index++) {
            Database database = keyspace.database(index);
            if (database.counts().keys() > 0) {
                file.database(index);
                forEachHeader(database, header -> write(database.peek(header.name()), file));
            }
        }
        file.finish();
    }

    /** Returns the server, or if that is unknown, the oldest Redis that has the store's types. */
    private RdbServer format(boolean hasLibraries) {
        if (server.isKnown()) {
            return server;
        }
        boolean[] needsRedis7 = {hasLibraries};
        boolean[] hasFieldDeadlines = {false};
        for (int index = 0; index < Keyspace.DATABASES; index++) {
            forEachHeader(
                    keyspace.database(index),
                    header -> {
                        needsRedis7[0] |= header.type() == Type.STREAM;
                        hasFieldDeadlines[0] |= header.hasFieldDeadlines();
                    });
        }
        return new RdbServer(
                false, hasFieldDeadlines[0] ? "7.4.0" : needsRedis7[0] ? "7.0.0" : "5.0.0");
    }

    /** Leaves out {@code SKIPINITIALSCAN}: as in Redis, a loaded index covers all loaded keys. */
    private static RdbIndex definitionOf(int database, Index index) {
        var words = new ArrayList<>(index.definition().words());
        if (index.schema().skipsScan()) {
            words.stream()
                    .filter("SKIPINITIALSCAN"::equalsIgnoreCase)
                    .findFirst()
                    .ifPresent(words::remove);
        }
        return new RdbIndex(
                database, index.definition().name(), words, index.definition().aliases());
    }

    private void note(boolean isLacking, String remark, byte[] example) {
        if (isLacking) {
            examples.putIfAbsent(remark, example);
        }
    }

    private void write(Item item, RdbFileWriter file) {
        note(
                item.hasFieldDeadlines() && !server.loadsFieldDeadlines(),
                server.isValkey()
                        ? "needs version 9.0 for hash fields that expire"
                        : "needs version 7.4 for hash fields that expire",
                item.name());
        note(
                item.type() == Type.STREAM
                        && server.isKnown()
                        && !server.loadsStreamsAndLibraries(),
                "needs version 7.0 for streams",
                item.name());
        note(
                item.type() == Type.JSON && !server.isRedis8(),
                "needs its JSON module for documents",
                item.name());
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
