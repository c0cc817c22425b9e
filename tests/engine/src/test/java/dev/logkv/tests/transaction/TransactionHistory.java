package dev.logkv.tests.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.logkv.Batch;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.QueuedWrite;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.CursorMove;
import dev.logkv.tests.transaction.TransactionModel.Outcome;
import dev.logkv.tests.transaction.TransactionModel.Write;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a seeded random history of interleaved transactions, plain writes, flushes and compactions
 * on a simulated store. Every read and every commit outcome is compared with {@link
 * TransactionModel}.
 */
public final class TransactionHistory {

    private static final int KEYS = 24;
    private static final int OPEN_MAX = 4;
    private static final int SCANS_MAX = 2;

    /** A real transaction and its counterpart in the model. */
    record Pair(Transaction real, TransactionModel.Open model, List<Scans> scans) {}

    /** A real cursor and its counterpart in the model. */
    record Scans(Cursor real, TransactionModel.Open.Scan model) {}

    /**
     * In ascending order; the model identifies a key by its index. The last key is only a bound.
     */
    private final List<byte[]> keys;

    private final int keyCount;
    private final @Nullable Consumer<TransactionHistory> extraStep;
    private final SplittableRandom random;
    private final VirtualClock clock = new VirtualClock();
    private final TransactionModel model = new TransactionModel();
    private final List<Pair> open = new ArrayList<>();
    private final SimulatedStore store;
    private final LogKV db;
    private int step;
    private int value;
    private int committed;
    private int conflicts;

    public TransactionHistory(long seed) {
        this(
                seed,
                IntStream.rangeClosed(0, KEYS).mapToObj(key -> new byte[] {(byte) key}).toList(),
                null);
    }

    /**
     * Creates a history over the given keys.
     *
     * @param extraStep if not null, runs before each ordinary step
     */
    TransactionHistory(
            long seed, List<byte[]> keys, @Nullable Consumer<TransactionHistory> extraStep) {
        this.keys = keys;
        this.keyCount = keys.size() - 1;
        this.extraStep = extraStep;
        random = new SplittableRandom(seed);
        Options options =
                Options.builder()
                        .segmentBytes(Options.SEGMENT_BYTES_MIN)
                        .memoryBudget(1 << 20)
                        .valueSeparationBytes(Options.VALUE_SEPARATION_BYTES_MIN)
                        .build();
        store =
                SimulatedStore.open(
                        SimulatedFileSystem.inMemory(),
                        options,
                        new TreeShape(4 << 10, 2, 2, 512),
                        seed,
                        clock);
        db = store.db();
    }

    SplittableRandom random() {
        return random;
    }

    VirtualClock clock() {
        return clock;
    }

    /** Returns a value that was not used before. */
    int nextValue() {
        return ++value;
    }

    /** Returns a random open transaction, or null if there is none. */
    @Nullable Pair anyOpen() {
        return open.isEmpty() ? null : open.get(random.nextInt(open.size()));
    }

    int step() {
        return step;
    }

    int committed() {
        return committed;
    }

    int conflicts() {
        return conflicts;
    }

    /**
     * Runs the history.
     *
     * @param transactions the minimum number of transactions that commit or conflict
     */
    public void run(int transactions) {
        while (committed + conflicts < transactions) {
            step++;
            if (extraStep != null) {
                extraStep.accept(this);
            }
            int choice = random.nextInt(100);
            if (choice < 15) {
                write(List.of(newWrite()));
            } else if (choice < 16) {
                tidyUp();
            } else if (choice < 19) {
                commitGroup();
            } else if (choice < 22) {
                clock.advance(random.nextInt(1, 200));
            } else if (open.isEmpty() || (open.size() < OPEN_MAX && choice < 29)) {
                open.add(new Pair(db.begin(), model.begin(clock.millis()), new ArrayList<>()));
            } else {
                rescanEnd(open.get(random.nextInt(open.size())), random.nextInt(12));
            }
        }
        open.forEach(pair -> pair.real().close());
        checkStore(0, keyCount, false, keyCount);
        db.close();
    }

    private void tidyUp() {
        if (random.nextInt(4) == 0) {
            db.compact();
        } else {
            db.flush();
        }
    }

    /** Writes a batch outside any transaction. */
    void write(List<Write> writes) {
        db.write(batch -> writes.forEach(write -> addTo(batch, write)));
        writes.forEach(model::apply);
    }

    void write(Pair pair, Write write) {
        addTo(pair.real(), write);
        pair.model().write(write);
    }

    /** Puts one key by a bulk load. */
    void load(int key) {
        int number = nextValue();
        db.load(load -> load.put(key(key), value(number)));
        model.apply(new Write.Put(key, number, Long.MAX_VALUE));
    }

    /** Compares a scan outside any transaction with the model. */
    void checkStore(int from, int to, boolean reversed, int limit) {
        List<Map.Entry<Integer, Integer>> found = new ArrayList<>();
        try (Cursor cursor = db.scan(range(from, to, reversed, limit))) {
            while (cursor.next()) {
                found.add(entryAt(cursor));
            }
        }
        NavigableMap<Integer, Integer> live =
                model.live(clock.millis()).subMap(from, true, to, false);
        assertThat(found)
                .isEqualTo(
                        (reversed ? live.descendingMap() : live)
                                .entrySet().stream().limit(limit).toList());
    }

    /** Scans in a transaction to the end of the range or to a conflict, and returns the keys. */
    List<Integer> read(Pair pair, int from, int to, boolean reversed, int limit) {
        Scans scans = scan(pair, from, to, reversed, limit);
        List<Integer> found = new ArrayList<>();
        Integer key;
        while ((key = move(pair, scans, CursorMove.NEXT, 0)) != null) {
            found.add(key);
        }
        scans.real().close();
        return found;
    }

    void rollBack(Pair pair) {
        open.remove(pair);
        pair.real().close();
    }

    private void rescanEnd(Pair pair, int choice) {
        if (pair.model().isOutdated(clock.millis())) {
            assertConflict(() -> pair.real().scan(Range.all()));
            commit(pair);
        } else if (choice < 3) {
            write(pair, newWrite());
        } else if (choice < 6) {
            int key = random.nextInt(keyCount);
            Integer expected = pair.model().get(key, clock.millis());
            if (pair.model().isOutdated(clock.millis())) {
                assertConflict(() -> pair.real().get(key(key)));
            } else {
                byte[] read = pair.real().get(key(key));
                assertThat(read == null ? null : valueOf(read)).isEqualTo(expected);
            }
        } else if (choice == 6 && pair.scans().size() < SCANS_MAX) {
            scan(pair);
        } else if (choice < 11 && !pair.scans().isEmpty()) {
            Scans scans = pair.scans().get(random.nextInt(pair.scans().size()));
            CursorMove move = random.nextInt(3) == 0 ? CursorMove.NEXT : CursorMove.any(random);
            move(pair, scans, move, random.nextInt(keyCount));
        } else if (choice == 11) {
            commit(pair);
        }
    }

    private void scan(Pair pair) {
        int from = random.nextInt(keyCount);
        int to = random.nextInt(keyCount + 1);
        boolean reversed = random.nextBoolean();
        long limit = random.nextInt(10) == 0 ? 2 : Long.MAX_VALUE;
        pair.scans().add(scan(pair, from, to, reversed, limit));
    }

    private Scans scan(Pair pair, int from, int to, boolean reversed, long limit) {
        return new Scans(
                pair.real().scan(range(from, to, reversed, limit)),
                pair.model().scan(from, to, reversed, limit, clock.millis()));
    }

    private Range range(int from, int to, boolean reversed, long limit) {
        Range range = Range.of(key(from), key(to)).limit(limit);
        return reversed ? range.reversed() : range;
    }

    /** Returns the key that a move finds, or null at the end or after a conflict. */
    private @Nullable Integer move(Pair pair, Scans scans, CursorMove move, int target) {
        Map.@Nullable Entry<Integer, Integer> expected =
                scans.model().move(move, target, clock.millis());
        if (pair.model().isOutdated(clock.millis())) {
            assertConflict(() -> move.apply(scans.real(), key(target)));
            return null;
        }
        boolean isFound = move.apply(scans.real(), key(target));
        assertThat(isFound ? entryAt(scans.real()) : null).isEqualTo(expected);
        return expected == null ? null : expected.getKey();
    }

    private Map.Entry<Integer, Integer> entryAt(Cursor cursor) {
        int key = Collections.binarySearch(keys, cursor.key(), Arrays::compareUnsigned);
        return Map.entry(key, valueOf(cursor.value()));
    }

    private static void assertConflict(Runnable action) {
        assertThatExceptionOfType(LogKVException.Conflict.class).isThrownBy(action::run);
    }

    private void commit(Pair pair) {
        open.remove(pair);
        long startMillis = clock.millis();
        boolean done;
        try {
            pair.real().commit(random.nextBoolean() ? Durability.SYNC : Durability.BUFFERED);
            done = true;
        } catch (LogKVException.Conflict e) {
            done = false;
        }
        check(pair, done, startMillis);
    }

    /** Virtual time passes while a commit waits, and a value that was read may expire meanwhile. */
    private void check(Pair pair, boolean done, long startMillis) {
        Outcome expected = pair.model().outcome(clock.millis());
        if (expected != Outcome.EITHER && expected == pair.model().outcome(startMillis)) {
            assertThat(done ? Outcome.COMMITS : Outcome.CONFLICTS).isEqualTo(expected);
        }
        pair.model().end(done);
        committed += done ? 1 : 0;
        conflicts += done ? 0 : 1;
    }

    /**
     * Commits all open transactions that have writes in one group commit, mixed with plain writes.
     */
    private void commitGroup() {
        List<Pair> writing = new ArrayList<>(open);
        writing.removeIf(pair -> pair.real().count() == 0);
        open.removeAll(writing);
        long startMillis = clock.millis();
        List<QueuedWrite> queued = new ArrayList<>();
        for (Pair pair : writing) {
            queued.add(StoreAccess.submit(db, pair.real()));
            if (random.nextInt(3) == 0) {
                Write write = newWrite();
                StoreAccess.submit(db, batch -> addTo(batch, write));
                pair.model().follow(write);
            }
        }
        for (int i = 0; i < writing.size(); i++) {
            CompletableFuture<?> answer = queued.get(i).acknowledged();
            store.scheduler().await(answer, Long.MAX_VALUE);
            check(writing.get(i), !answer.isCompletedExceptionally(), startMillis);
            writing.get(i).real().close();
        }
    }

    private Write newWrite() {
        int key = random.nextInt(keyCount);
        return switch (random.nextInt(12)) {
            case 0 -> new Write.DeleteRange(key, random.nextInt(key + 1, keyCount + 1));
            case 1, 2 -> new Write.Delete(key);
            case 3, 4 -> new Write.Put(key, ++value, clock.millis() + random.nextInt(1, 400));
            default -> new Write.Put(key, ++value, Long.MAX_VALUE);
        };
    }

    private void addTo(Batch batch, Write write) {
        switch (write) {
            case Write.Delete delete -> batch.delete(key(delete.key()));
            case Write.DeleteRange(int from, int to) ->
                    batch.deleteRange(Range.of(key(from), key(to)));
            case Write.Put(int key, int number, long expiry) -> {
                if (expiry == Long.MAX_VALUE) {
                    batch.put(key(key), value(number));
                } else {
                    Duration left = Duration.ofMillis(expiry - clock.millis());
                    batch.put(key(key), value(number), left);
                }
            }
        }
    }

    private byte[] key(int key) {
        return keys.get(key);
    }

    /** Returns a value. One in ten is large enough for the value log. */
    private static byte[] value(int number) {
        byte[] value = new byte[number % 10 == 0 ? 700 : 30];
        ByteBuffer.wrap(value).putInt(number);
        return value;
    }

    private static int valueOf(byte[] value) {
        return ByteBuffer.wrap(value).getInt();
    }
}
