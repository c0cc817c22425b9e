package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.tree.version.LiveManifest;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One case of the guide's promise about space, in virtual time. It fills a store, turns part of it
 * into garbage, and lets half a minute pass without a flush or a manual compaction. The files must
 * then be within the promised size, and compaction must have written no more than the garbage is
 * worth.
 */
public record SpaceScenario(Sizes sizes, Removal removal, Rate rate, Event event, long seed) {

    /** The sizes of the values. */
    enum Sizes {
        SMALL,
        SEPARATED,

        /** One value in two hundred is large. Those take most of the space. */
        MIXED
    }

    /** How data becomes garbage. In a mixed store, the large values are always among it. */
    enum Removal {
        DELETES,
        RANGE,
        DROPPED_BUCKET,
        SHRINKING_OVERWRITES,

        /** A hundredth of the entries, each with its own range deletion. */
        FEW_RANGES,

        /** The expiry times are spread over ten seconds. */
        SPREAD_EXPIRY,

        /** All entries expire at once, except for a few that live for years. */
        SKEWED_EXPIRY,

        /** A hundredth of the entries expire, one after the other. */
        RARE_EXPIRY
    }

    /** The writes that continue meanwhile. */
    enum Rate {
        NONE,
        HEARTBEAT,

        /** Overwrites of four segments a second. */
        HEAVY
    }

    /** What else happens. */
    enum Event {
        NONE,

        /** The store is closed and opened again right after the removal. */
        RESTART,

        /** A snapshot from before the removal stays open for a while. */
        SNAPSHOT
    }

    private static final int SEGMENT_BYTES = 16 << 10;
    private static final int DATA_BYTES = 48 * SEGMENT_BYTES;
    private static final int HOT_KEYS = 2_000;
    private static final int SECONDS = 30;

    /** The guide's factors and constants; the constants are in segments. */
    private static final double QUIET_FACTOR = 1.3;

    private static final int QUIET_SEGMENTS = 4;
    private static final double LOADED_FACTOR = 2.3;
    private static final int LOADED_SEGMENTS = 8;

    /** The bytes that compaction may write per byte that was removed or written. */
    private static final double QUIET_COST = 3;

    private static final double LOADED_COST = 2.3;

    /** Compression would keep the zeros in the tables, and shrink them to almost nothing. */
    private static final Options OPTIONS =
            Compressed.never()
                    .segmentBytes(SEGMENT_BYTES)
                    .tableBytes(2 * SEGMENT_BYTES)
                    .syncInterval(Duration.ZERO)
                    .build();

    /** Returns all combinations. */
    public static List<SpaceScenario> all(long seed) {
        List<SpaceScenario> all = new ArrayList<>();
        for (Removal removal : Removal.values()) {
            for (Sizes sizes : Sizes.values()) {
                for (Rate rate : Rate.values()) {
                    for (Event event : Event.values()) {
                        all.add(new SpaceScenario(sizes, removal, rate, event, seed));
                    }
                }
            }
        }
        return all;
    }

    /** Runs the case, and throws if a bound does not hold. */
    public void run() {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            new Run(this, fs).run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(this + ": " + e.getMessage(), e);
        }
    }

    private static final class Run {

        private final SpaceScenario scenario;
        private final SimulatedFileSystem fs;
        private final VirtualClock clock = new VirtualClock();
        private final SplittableRandom random;
        private final int keys;
        private SimulatedStore store;
        private LogKV db;

        Run(SpaceScenario scenario, SimulatedFileSystem fs) {
            this.scenario = scenario;
            this.fs = fs;
            this.random = new SplittableRandom(scenario.seed);
            this.keys = DATA_BYTES / (scenario.sizes == Sizes.SEPARATED ? 2_000 : 300);
            this.store = open();
            this.db = store.db();
        }

        private SimulatedStore open() {
            SimulatedStore opened = SimulatedStore.open(fs, OPTIONS, scenario.seed, clock);
            opened.scheduler().limitPasses(5_000); // endless rewriting takes no virtual time
            return opened;
        }

        void run() {
            fill();
            db.compact();
            store.scheduler().advance(2_000);
            long before = storedBytes();
            Stats.TreeStats start = db.stats().tree();
            if (scenario.event == Event.SNAPSHOT) {
                try (Snapshot ignored = db.snapshot()) {
                    remove();
                    write(SECONDS / 2);
                }
            } else {
                remove();
            }
            long rewritten = db.stats().tree().mergeWrittenBytes() - start.mergeWrittenBytes();
            long appended = db.stats().tree().appendedBytes() - start.appendedBytes();
            if (scenario.event == Event.RESTART) {
                db.close();
                store = open();
                db = store.db();
            }
            start = db.stats().tree();
            write(SECONDS);
            Stats end = db.stats();
            long disk = end.diskBytes() - manifestBytes();
            rewritten += end.tree().mergeWrittenBytes() - start.mergeWrittenBytes();
            appended += end.tree().appendedBytes() - start.appendedBytes();
            db.compact();
            long live = storedBytes();
            db.close();
            check(disk, live, rewritten, Math.max(0, before - live) + appended);
        }

        private void check(long disk, long live, long rewritten, long garbage) {
            boolean isHeavy = scenario.rate == Rate.HEAVY;
            double bound =
                    isHeavy
                            ? LOADED_FACTOR * live + LOADED_SEGMENTS * SEGMENT_BYTES
                            : QUIET_FACTOR * live + QUIET_SEGMENTS * SEGMENT_BYTES;
            assertThat(disk).as("disk bytes for %d live", live).isLessThan((long) bound);
            double cost = isHeavy ? LOADED_COST : QUIET_COST;
            assertThat(rewritten)
                    .as("bytes rewritten for %d of garbage", garbage)
                    .isLessThan((long) (cost * garbage) + 2 * SEGMENT_BYTES);
        }

        /** The manifest is negligible only beside segments of the usual size. */
        private long manifestBytes() {
            try (Directory files = fs.openDirectoryForReading(SimulatedStore.PATH)) {
                return LiveManifest.read(files, manifest -> manifest).bytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private long storedBytes() {
            Stats.TreeStats tree = db.stats().tree();
            return tree.bytes() + tree.valueBytes();
        }

        private void fill() {
            for (int i = 0; scenario.rate == Rate.HEAVY && i < HOT_KEYS; i++) {
                db.put(key(i), new byte[150]);
            }
            Bucket data = db.bucket("data");
            int stride = 7_919; // a prime: every key once, in an order unrelated to theirs
            for (int n = 0; n < keys; n++) {
                int i = (int) ((long) n * stride % keys);
                long ttl = ttlMillis(i);
                if (ttl == 0) {
                    data.put(key(i), value(i));
                } else {
                    data.put(key(i), value(i), Duration.ofMillis(ttl));
                }
            }
        }

        private byte[] value(int i) {
            int length =
                    switch (scenario.sizes) {
                        case SMALL -> 200 + random.nextInt(140);
                        case SEPARATED -> 1_200 + random.nextInt(1_600);
                        case MIXED -> i % 200 == 1 ? 45_000 : 40;
                    };
            return new byte[length];
        }

        /** Returns whether an entry is removed by key or expires. */
        private boolean isRemoved(int i) {
            return scenario.sizes == Sizes.MIXED ? i % 200 == 1 : i % 5 != 0;
        }

        private long ttlMillis(int i) {
            long years = Duration.ofDays(3_650).toMillis();
            return switch (scenario.removal) {
                case SPREAD_EXPIRY -> isRemoved(i) ? 15_000 + random.nextInt(10_000) : 0;
                case SKEWED_EXPIRY -> i % 50 == 0 ? years : 20_000;
                case RARE_EXPIRY -> i % 100 == 0 ? 15_000 + random.nextInt(10_000) : years;
                case DELETES, RANGE, DROPPED_BUCKET, SHRINKING_OVERWRITES, FEW_RANGES -> 0;
            };
        }

        private void remove() {
            Bucket data = db.bucket("data");
            switch (scenario.removal) {
                case RANGE -> data.deleteRange(Range.of(key(keys / 10), key(keys - keys / 10)));
                case DROPPED_BUCKET -> db.dropBucket("data");
                case DELETES, SHRINKING_OVERWRITES -> {
                    for (int i = 0; i < keys; i++) {
                        if (isRemoved(i) && scenario.removal == Removal.DELETES) {
                            data.delete(key(i));
                        } else if (isRemoved(i)) {
                            data.put(key(i), new byte[1]);
                        }
                    }
                }
                case FEW_RANGES -> {
                    for (int i = 0; i < keys; i += 100) {
                        data.deleteRange(Range.prefix(key(i)));
                        if (i % 400 == 0) {
                            db.flush();
                            store.scheduler().advance(2_000);
                        }
                    }
                }
                case SPREAD_EXPIRY, SKEWED_EXPIRY, RARE_EXPIRY -> {}
            }
        }

        private void write(int seconds) {
            for (int tick = 0; tick < 4 * seconds; tick++) {
                if (scenario.rate == Rate.HEARTBEAT && tick % 2 == 0) {
                    db.put(key(0), new byte[0]);
                }
                for (int i = 0; scenario.rate == Rate.HEAVY && i < SEGMENT_BYTES / 180; i++) {
                    db.put(key(random.nextInt(HOT_KEYS)), new byte[150]);
                }
                store.scheduler().advance(250);
            }
        }

        private static byte[] key(int i) {
            return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
        }
    }
}
