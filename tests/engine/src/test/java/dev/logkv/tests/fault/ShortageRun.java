package dev.logkv.tests.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Batch;
import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.ContinuousBackup;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.task.OutOfMemory;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.QueuedWrite;
import dev.logkv.testkit.fs.Boundary;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs seeded operations on a store that has a change feed and a continuous backup, while {@link
 * HeapFaults} fails allocations and thread starts. A failed write must be atomic, and the first
 * read after it must decide it for good. Crash images must be states of the history. Once memory is
 * back, everything must work again without a reopen.
 */
public final class ShortageRun {

    private static final int OPERATIONS = 40;
    private static final int KEYS = 12;
    private static final Path RESTORED = Path.of("/restored");
    private static final TreeShape SHAPE = new TreeShape(4 << 10, 2, 2, 512);

    private static final Options OPTIONS =
            Options.builder()
                    .segmentBytes(8 << 10)
                    .freeSpaceFloor(0)
                    .valueSeparationBytes(Options.VALUE_SEPARATION_BYTES_MIN)
                    .stallTimeout(Duration.ofSeconds(2))
                    .build();

    private final HeapFaults faults;
    private final long seed;
    private final SplittableRandom random;
    private final VirtualClock clock = new VirtualClock();
    private final SimulatedFileSystem fs;
    private final SimulatedStore store;
    private final LogKV db;
    private final ChangeFeed feed;
    private final BackupRepository repository;
    private final BackgroundBackup backup;

    /** The states that the default bucket has had; the last is the current one. */
    private final List<NavigableMap<String, String>> states = new ArrayList<>();

    /** The states that the feed's batches have led to. */
    private final List<NavigableMap<String, String>> fed = new ArrayList<>();

    /** The index of the last state that is durable. */
    private int durable;

    /** The value that was last acknowledged in the named bucket, or null if it may be dropped. */
    private @Nullable String named;

    private int failures;

    private ShortageRun(HeapFaults faults, long seed, SimulatedFileSystem fs) {
        this.faults = faults;
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.fs = fs;
        this.store = SimulatedStore.open(fs, OPTIONS, SHAPE, seed, clock);
        this.db = store.db();
        this.feed = db.changes("view", FeedStart.now());
        this.repository =
                new BackupRepository(
                        fs,
                        store.scheduler(),
                        clock,
                        new RepositorySite.Local(Path.of("/backups")));
        this.backup = repository.unstarted(SimulatedStore.PATH, ContinuousBackup.Policy.DEFAULT);
        states.add(new TreeMap<>());
        fed.add(new TreeMap<>());
    }

    /** Fails evenly spread allocations of a seed's operations: one, a few or many in a row. */
    public static void sweep(long seed, int runs) {
        // Initialize all classes first, because a failed initializer is never retried.
        run(HeapFaults.from(Long.MAX_VALUE / 2, 1), seed);
        long allocations = HeapFaults.count();
        SplittableRandom random = new SplittableRandom(seed);
        int[] lengths = {1, 1, 2, 3, 8, 60, 600};
        int failed = 0;
        for (int i = 0; i < runs; i++) {
            long nth = 1 + allocations * i / runs + random.nextLong(1 + allocations / runs);
            failed += run(HeapFaults.from(nth, lengths[i % lengths.length]), seed) > 0 ? 1 : 0;
        }
        assertThat(failed).as("runs in which a caller noticed").isPositive();
    }

    /** Returns the number of calls that failed. */
    private static int run(HeapFaults faults, long seed) {
        try (SimulatedFileSystem fs = SimulatedFileSystem.crashable(CrashOptions.of(seed, 3))) {
            ShortageRun run = new ShortageRun(faults, seed, fs);
            for (int i = 0; i < OPERATIONS; i++) {
                run.step("v" + i);
            }
            run.checkRecovery();
            run.checkClose();
            return run.failures;
        } catch (RuntimeException | Error e) {
            throw new AssertionError("%s: %s".formatted(faults, e), e);
        }
    }

    private void step(String text) {
        String key = key(random.nextInt(KEYS));
        String other = key(random.nextInt(KEYS));
        String value = text + ".".repeat(random.nextBoolean() ? random.nextInt(2_500) : 0);
        Durability how = random.nextBoolean() ? Durability.SYNC : Durability.BUFFERED;
        boolean syncs = how == Durability.SYNC;
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3 ->
                    write(
                            syncs,
                            map -> map.put(key, value),
                            () -> db.put(bytes(key), bytes(value), how));
            case 4 ->
                    write(
                            syncs,
                            map -> {
                                map.tailMap(other).clear();
                                map.put(key, value);
                            },
                            () -> db.write(batch -> fill(batch, other, key, value), how));
            case 5 ->
                    write(
                            syncs && !present().isEmpty(),
                            NavigableMap::pollFirstEntry,
                            () -> db.takeFirst(Range.all(), how));
            case 6 ->
                    write(
                            syncs,
                            map -> map.put(key, text + map.containsKey(other)),
                            () ->
                                    db.transact(
                                            t ->
                                                    t.put(
                                                            bytes(key),
                                                            bytes(
                                                                    text
                                                                            + (t.get(bytes(other))
                                                                                    != null))),
                                            how));
            case 7 ->
                    write(
                            true,
                            map -> map.put(key, value),
                            () -> db.load(load -> load.put(bytes(key), bytes(value))));
            case 8 -> appendInOneGroup(key);
            case 9 -> attempt(db::flush);
            case 10 -> attempt(db::compact);
            case 11 -> attempt(() -> store.scheduler().advance(1_100));
            case 12 -> attempt(this::readFeed);
            case 13 -> attempt(backup::cycle);
            case 14 -> useNamedBucket(text);
            default -> attempt(db::stats);
        }
    }

    /** Runs a call with faults, and returns whether it succeeded. */
    private boolean attempt(Runnable call) {
        faults.arm();
        try {
            call.run();
            return true;
        } catch (OutOfMemoryError | RuntimeException e) {
            if (!OutOfMemory.caused(e)) {
                throw e; // an error must name its true cause
            }
            failures++;
            return false;
        } finally {
            faults.disarm();
        }
    }

    private void write(
            boolean syncs, Consumer<NavigableMap<String, String>> change, Runnable call) {
        NavigableMap<String, String> after = new TreeMap<>(present());
        change.accept(after);
        states.add(after);
        if (attempt(call)) {
            durable = syncs ? states.size() - 1 : durable;
        } else {
            settle(1);
        }
    }

    /** Queues updates, each of which reads what the one before has written. */
    private void appendInOneGroup(String key) {
        List<QueuedWrite> writes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            states.add(new TreeMap<>(present()));
            present().merge(key, "+", String::concat);
            writes.add(
                    StoreAccess.submitUpdate(
                            db, bytes(key), old -> bytes((old == null ? "" : text(old)) + "+")));
        }
        while (!writes.stream().allMatch(write -> write.acknowledged().isDone())) {
            attempt(() -> store.scheduler().advance(100));
        }
        int failed =
                (int)
                        writes.stream()
                                .filter(write -> write.acknowledged().isCompletedExceptionally())
                                .count();
        if (failed == 0) {
            durable = states.size() - 1;
        } else {
            settle(failed);
        }
    }

    /**
     * Finds out how many of the last states, which failed writes would lead to, have come about.
     */
    private void settle(int undecided) {
        checkCrashes(states.size() - 1 - undecided);
        if (failures % 2 == 0) {
            attempt(db::sync); // otherwise a reader is the first to come
        }
        List<NavigableMap<String, String>> found = new ArrayList<>();
        while (!attempt(() -> found.add(read(db)))) {
            attempt(() -> store.scheduler().advance(100));
        }
        for (int i = 0; i < undecided && !present().equals(found.getFirst()); i++) {
            states.removeLast();
        }
        assertThat(found.getFirst()).isEqualTo(present());
    }

    /** Has more operations than a new memtable has room for. */
    private static void fill(Batch batch, String deletedFrom, String key, String value) {
        batch.deleteRange(Range.of(bytes(deletedFrom), null));
        for (int i = 0; i < 70; i++) {
            batch.put(bytes(key), bytes(i < 69 ? "" : value));
        }
    }

    private void useNamedBucket(String text) {
        if (random.nextBoolean()) {
            named = null;
            attempt(() -> db.dropBucket("named"));
        }
        named = attempt(() -> db.bucket("named").put(bytes("key"), bytes(text))) ? text : null;
    }

    private void readFeed() {
        db.sync();
        for (ChangeBatch batch; (batch = feed.next()) != null; ) {
            NavigableMap<String, String> view = new TreeMap<>(fed.getLast());
            for (Change change : batch.changes()) {
                switch (change.bucket().isEmpty() ? change : null) {
                    case Change.Put put -> view.put(text(put.key()), text(put.value()));
                    case Change.Delete delete -> view.remove(text(delete.key()));
                    case Change.DeleteRange range ->
                            view.tailMap(text(Objects.requireNonNull(range.range().from())))
                                    .clear();
                    case null, default -> {}
                }
            }
            fed.add(view);
        }
        feed.acknowledge();
    }

    private void checkCrashes(int acknowledged) {
        Boundary now = fs.boundary("after a shortage");
        assertThat(readClosed(now.processDeath()))
                .isIn(states.subList(acknowledged, states.size()));
        assertThat(readClosed(now.powerLoss())).isIn(states.subList(durable, states.size()));
    }

    private NavigableMap<String, String> readClosed(CrashImage image) {
        try (SimulatedFileSystem crashed = image.open();
                LogKV opened = SimulatedStore.open(crashed, OPTIONS, SHAPE, seed, clock).db()) {
            return read(opened);
        }
    }

    private void checkRecovery() {
        store.scheduler().advance(10_000);
        assertThat(db.stats().readOnlyReason()).isEmpty();
        assertThat(db.stats().tasks()).allMatch(task -> task.state().equals("idle"));
        assertThat(read(db)).isEqualTo(present());
        checkCrashes(states.size() - 1);

        states.add(new TreeMap<>(present()));
        present().put("last", "write");
        db.put(bytes("last"), bytes("write"), Durability.SYNC);
        readFeed();
        assertThat(withoutRepeats(fed)).isEqualTo(withoutRepeats(states));
        clock.advance(60_000); // until a backup that has failed is due again
        backup.cycle();
        backup.finish();
        assertThat(backup.status().problem()).isEmpty();
        repository.restore(RESTORED, new RestorePoint.Newest(), ProgressListener.NONE);
        try (LogKV restored =
                SimulatedStore.open(fs, RESTORED, OPTIONS, SHAPE, seed, clock, Arena::allocate)
                        .db()) {
            assertThat(read(restored)).isEqualTo(present());
        }

        feed.close();
        db.dropFeed("view");
        repository.keepLog(SimulatedStore.PATH, 0);
        db.compact();
        store.scheduler().advance(10_000);
        assertThat(db.stats().tree().releasableBytes()).as("pinned for ever").isZero();
    }

    private void checkClose() {
        db.put(bytes("last"), bytes("write"));
        List<String> buckets = db.bucketNames();
        attempt(db::close);
        store.scheduler().advance(1_000);
        if (!faults.mayLeak()) {
            fs.assertNothingLeaked();
        }
        Environment again =
                new Environment(fs, store.scheduler(), clock, random.split(), Arena::allocate);
        attempt(() -> StoreOpener.open(again, SimulatedStore.PATH, OPTIONS, SHAPE).close());
        store.scheduler().advance(1_000);
        try (LogKV opened = SimulatedStore.open(fs, OPTIONS, SHAPE, seed, clock).db()) {
            assertThat(opened.bucketNames()).isEqualTo(buckets);
            assertThat(read(opened)).isEqualTo(present());
            if (named != null) {
                assertThat(opened.bucket("named").get(bytes("key"))).isEqualTo(bytes(named));
            }
        }
        SimulatedAdmin.assertSound(fs);
    }

    private NavigableMap<String, String> present() {
        return states.getLast();
    }

    private static <T> List<T> withoutRepeats(List<T> all) {
        return IntStream.range(0, all.size())
                .filter(i -> i == 0 || !all.get(i).equals(all.get(i - 1)))
                .mapToObj(all::get)
                .toList();
    }

    private static NavigableMap<String, String> read(LogKV from) {
        NavigableMap<String, String> all = new TreeMap<>();
        try (Cursor cursor = from.scan(Range.all())) {
            while (cursor.next()) {
                all.put(text(cursor.key()), text(cursor.value()));
            }
        }
        return all;
    }

    private static String key(int number) {
        return "key" + (char) ('a' + number);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
