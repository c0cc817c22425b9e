package dev.logkv.tests.model;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.CursorMove;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A seeded history of writes, deletions, range deletions, expiry, flushes and compactions, during
 * which cursors stay open and move at random. They belong to the store, to snapshots, to
 * transactions with own writes, and to a read-only store. Each move is compared with a {@link
 * ModelCursor}, and so are new scans, which a wrong skip hint would leave incomplete.
 */
public final class CursorHistory implements AutoCloseable {

    private static final int KEYS = 400;
    private static final int OPEN_MAX = 5;

    /** The most adjacent keys of one write: enough dead keys for a skip hint. */
    private static final int ADJACENT_MAX = 50;

    /** A cursor and its model, with the transaction that it belongs to, if any. */
    private record Open(Cursor real, ModelCursor model, Range range, @Nullable Own own) {}

    /** A transaction and the entries that it sees. */
    private record Own(Transaction transaction, NavigableMap<byte[], Entry> entries, long millis) {}

    private final SplittableRandom random;
    private final VirtualClock clock = new VirtualClock();
    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final NavigableMap<byte[], Entry> entries = new TreeMap<>(Arrays::compareUnsigned);
    private final List<Open> open = new ArrayList<>();
    private final SimulatedStore store;
    private final LogKV db;
    private final LogKV readOnly;
    private final Bucket bucket;

    private CursorHistory(long seed, Compression compression) {
        random = new SplittableRandom(seed);
        Options options =
                Options.builder()
                        .segmentBytes(16 << 10)
                        .memoryBudget(4 << 20)
                        .valueSeparationBytes(Options.VALUE_SEPARATION_BYTES_MIN)
                        .compression(compression)
                        .build();
        store = SimulatedStore.open(fs, options, new TreeShape(4 << 10, 3, 3, 512), seed, clock);
        db = store.db();
        bucket = db.bucket("middle");
        db.put(key(KEYS), key(0));
        db.bucket("last").put(key(0), key(0));
        db.sync();
        readOnly =
                SimulatedStore.openReadOnly(new SimulatedLocation(fs), options, seed, clock).db();
    }

    /** Runs a history. */
    public static void run(long seed, Compression compression, int steps) {
        try (var history = new CursorHistory(seed, compression)) {
            history.run(steps);
        }
    }

    private void run(int steps) {
        for (int step = 0; step < steps; step++) {
            int choice = random.nextInt(100);
            if (choice < 30) {
                db.write(batch -> write(batch, entries, true));
            } else if (choice < 33) {
                db.flush();
            } else if (choice < 34) {
                db.compact();
            } else if (choice < 38) {
                store.scheduler().advance(random.nextInt(200));
            } else if (choice < 50 || open.isEmpty()) {
                open.add(openCursor());
            } else {
                wander(open.get(random.nextInt(open.size())));
            }
            if (open.size() > OPEN_MAX) {
                close(open.remove(random.nextInt(open.size())));
            }
        }
    }

    /** Adds one kind of write on adjacent keys to a batch, and applies it to a model. */
    private void write(Batch batch, NavigableMap<byte[], Entry> model, boolean mayExpire) {
        int from = random.nextInt(KEYS);
        int to = from + 1 + random.nextInt(random.nextInt(4) == 0 ? 3 : ADJACENT_MAX);
        int kind = random.nextInt(10);
        if (kind == 0) {
            batch.deleteRange(bucket, Range.from(key(from)).through(key(to)));
            model.subMap(key(from), true, key(to), true).clear();
            return;
        }
        for (int i = from; i < to; i++) {
            byte[] key = key(kind == 1 ? from : i); // many versions of one key
            byte[] value =
                    Compressed.mixedValue(random.nextLong(), random.nextInt(20) == 0 ? 700 : 40);
            if (kind == 2 || kind == 3) {
                batch.delete(bucket, key);
                model.remove(key);
            } else if (kind == 4 && mayExpire) {
                Instant expiry = clock.instant().plusMillis(random.nextInt(1, 300));
                batch.put(bucket, key, value, expiry);
                model.put(key, new Entry(key, value, expiry));
            } else {
                batch.put(bucket, key, value);
                model.put(key, new Entry(key, value, null));
            }
        }
    }

    private Open openCursor() {
        Range range = anyRange();
        return switch (random.nextInt(5)) {
            case 0 -> openInTransaction(range);
            case 1 -> {
                try (Snapshot snapshot = db.snapshot()) {
                    yield opened(snapshot.scan(bucket, range), range);
                }
            }
            case 2 -> {
                db.sync();
                readOnly.refresh();
                yield opened(readOnly.bucket("middle").scan(range), range);
            }
            default -> {
                for (int i = 0; range.limit() < KEYS && i < 40; i++) {
                    bucket.scan(range).close(); // admits the range to the scan cache
                }
                yield opened(bucket.scan(range), range);
            }
        };
    }

    private Open opened(Cursor cursor, Range range) {
        return new Open(cursor, new ModelCursor(entries, range, clock.millis()), range, null);
    }

    /** Opens a cursor between own writes, of which it must see only the earlier ones. */
    private Open openInTransaction(Range range) {
        var own = new Own(db.begin(), new TreeMap<>(entries), clock.millis());
        // Delete what can expire, because reading it would end in a conflict.
        for (Entry entry : entries.values()) {
            if (entry.expiry() != null && entry.expiry().isAfter(clock.instant())) {
                own.transaction().delete(bucket, entry.key());
                own.entries().remove(entry.key());
            }
        }
        for (int i = random.nextInt(8); i > 0; i--) {
            write(own.transaction(), own.entries(), false);
        }
        Open opened = scan(own, range);
        write(own.transaction(), own.entries(), false);
        return opened;
    }

    private Open scan(Own own, Range range) {
        var model = new ModelCursor(own.entries(), range, own.millis());
        return new Open(own.transaction().scan(bucket, range), model, range, own);
    }

    private Range anyRange() {
        int from = random.nextInt(KEYS);
        Range range =
                switch (random.nextInt(6)) {
                    case 0 -> Range.of(key(from), key(from + random.nextInt(KEYS / 2)));
                    case 1 -> Range.from(key(from));
                    case 2 -> Range.all().through(key(from));
                    default -> Range.all();
                };
        range = random.nextInt(5) == 0 ? range.limit(random.nextInt(30)) : range;
        return random.nextBoolean() ? range.reversed() : range;
    }

    /** Makes a series of moves. Most repeat the previous one, and seek a short way on. */
    private void wander(Open cursor) {
        CursorMove move = CursorMove.any(random);
        int target = random.nextInt(KEYS);
        for (int i = random.nextInt(30); i >= 0; i--) {
            move = random.nextInt(4) == 0 ? CursorMove.any(random) : move;
            int distance = random.nextInt(random.nextBoolean() ? 5 : ADJACENT_MAX);
            target += move.isBackwards() == cursor.range().isReversed() ? distance : -distance;
            target = Math.floorMod(target, KEYS + ADJACENT_MAX);
            check(cursor, move, key(target));
        }
    }

    private static boolean check(Open cursor, CursorMove move, byte[] key) {
        Entry expected = cursor.model().move(move, key);
        Cursor real = cursor.real();
        byte[] argument = key.clone();
        boolean isFound = move.apply(real, argument);
        Arrays.fill(argument, (byte) 0x55); // the cursor must not keep the caller's array
        Entry found = isFound ? new Entry(real.key(), real.value(), real.expiry()) : null;
        if (!Objects.equals(found, expected)) {
            throw new AssertionError(
                    move
                            + Arrays.toString(key)
                            + " in "
                            + cursor.range()
                            + " finds "
                            + found
                            + " instead of "
                            + expected);
        }
        return isFound;
    }

    /** Closes a cursor, and checks that new scans are complete. */
    private void close(Open cursor) {
        cursor.real().close();
        Range all = random.nextBoolean() ? Range.all() : Range.all().reversed();
        if (cursor.own() != null) {
            checkToEnd(scan(cursor.own(), all));
            cursor.own().transaction().close();
        }
        checkToEnd(opened(bucket.scan(all), all));
    }

    private static void checkToEnd(Open cursor) {
        try (Cursor ignored = cursor.real()) {
            boolean isFound = true;
            while (isFound) {
                isFound = check(cursor, CursorMove.NEXT, key(0));
            }
        }
    }

    /**
     * Returns the keys in ascending order. The first is empty, and the others come in threes: a
     * key, its immediate successor, and a long key with the same prefix.
     */
    private static byte[] key(int number) {
        if (number == 0) {
            return new byte[0];
        }
        byte[] prefix = ByteBuffer.allocate(Short.BYTES).putShort((short) (number / 3)).array();
        return Arrays.copyOf(prefix, prefix.length + (number % 3 == 2 ? 12 : number % 3));
    }

    @Override
    public void close() {
        open.forEach(this::close);
        readOnly.close();
        db.close();
        fs.assertNothingLeaked();
    }
}
