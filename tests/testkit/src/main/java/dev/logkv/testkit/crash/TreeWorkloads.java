package dev.logkv.testkit.crash;

import static dev.logkv.Durability.BUFFERED;
import static dev.logkv.Durability.SYNC;

import dev.logkv.Compression;
import dev.logkv.engine.tree.compaction.TreeShape;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The crash test workloads for the LSM tree: flushes, compactions and the deletion of obsolete
 * files, interleaved with other operations.
 */
public final class TreeWorkloads {

    private static final int BLOCK_BYTES = 512;

    /** Compacts only on request. */
    private static final TreeShape FLAT = new TreeShape(64 << 10, 20, 1, BLOCK_BYTES);

    /** Compacts a level as soon as it has two sorted runs, down to the bottom level. */
    private static final TreeShape STEEP = new TreeShape(4 << 10, 2, 2, BLOCK_BYTES);

    /** Uses tiny tables, so that a compaction takes several steps. */
    private static final TreeShape FINE = new TreeShape(1 << 10, 2, 1, BLOCK_BYTES);

    private final WorkloadScript script;

    private TreeWorkloads(long seed, int keys) {
        script = new WorkloadScript(seed, keys);
    }

    /** Returns all workloads for a seed. */
    public static List<CrashWorkload> all(long seed) {
        return List.of(
                new TreeWorkloads(seed, 7).flushes(),
                new TreeWorkloads(seed, 7).flushesUnderGroups(),
                new TreeWorkloads(seed, 7).recycledSegments(),
                new TreeWorkloads(seed, 12).mergesDown(),
                new TreeWorkloads(seed, 40).mergesInSteps(),
                new TreeWorkloads(seed, 30).moves(),
                new TreeWorkloads(seed, 9).ranges(),
                new TreeWorkloads(seed, 7).buckets(),
                new TreeWorkloads(seed, 9).expiring(),
                new TreeWorkloads(seed, 9).snapshots(),
                new TreeWorkloads(seed, 12).reopens(),
                new TreeWorkloads(seed, 9).largeValues(),
                new TreeWorkloads(seed, 24).largeValuesInSteps(),
                new TreeWorkloads(seed, 9).copies(),
                new TreeWorkloads(seed, 60).drainedQueue(),
                new TreeWorkloads(seed, 40).expiredTimers(),
                new TreeWorkloads(seed, 12).conversions(),
                new TreeWorkloads(seed, 140).dictionaries());
    }

    private CrashWorkload flushes() {
        for (int i = 0; i < 3; i++) {
            script.putAll(2 + script.number(0, 6), BUFFERED, 300, 1500);
            script.add(i == 1 ? new StoreAction.Pass(20) : new StoreAction.Flush());
            script.put(script.either(), 10, 200);
        }
        return script.workload("flushes", FLAT, 12, 96);
    }

    /** Checkpoints a store that has tables, large values and several log segments. */
    private CrashWorkload copies() {
        script.putAll(6, BUFFERED, 300, 1500);
        script.add(new StoreAction.Flush());
        script.putAll(6, BUFFERED, 300, 2500);
        script.add(new StoreAction.Copy());
        script.putAll(4, script.either(), 300, 1500);
        script.add(new StoreAction.Compact());
        script.put(BUFFERED, 10, 200);
        return script.workload("copied while open", FLAT, 12, 96);
    }

    private CrashWorkload flushesUnderGroups() {
        for (int i = 0; i < 5; i++) {
            List<List<Change>> writes = new ArrayList<>();
            for (int n = 2 + script.number(0, 3); n > 0; n--) {
                writes.add(script.changes(1 + script.number(0, 2), 300, 900));
            }
            script.add(new StoreAction.Group(writes));
            script.put(BUFFERED, 0, 900);
        }
        return script.workload("flushes under groups", FLAT, 12, 96);
    }

    /**
     * Fills, flushes and recycles two-page segments, so that either page can hold old data. The
     * first record of each segment ends in its second page.
     */
    private CrashWorkload recycledSegments() {
        for (int i = 0; i < 6; i++) {
            script.put(BUFFERED, 4050, 4200);
            script.put(script.onceIn(4) ? SYNC : BUFFERED, 1500, 3000);
        }
        return script.workload("segments used again", FLAT, 8 << 10, 12, 96);
    }

    private CrashWorkload mergesDown() {
        for (int i = 0; i < 6; i++) {
            script.putAll(3, BUFFERED, 100, 700);
            if (script.onceIn(2)) {
                script.add(StoreAction.write(Change.delete(script.key()), BUFFERED));
            }
            script.add(new StoreAction.Flush());
            if (script.onceIn(3)) {
                script.put(SYNC, 10, 300);
            }
        }
        script.add(new StoreAction.Pass(3_000));
        script.add(new StoreAction.Compact());
        return script.workload("merges down the levels", STEEP, 8, 128);
    }

    private CrashWorkload mergesInSteps() {
        for (int i = 0; i < 3; i++) {
            script.putAll(16, BUFFERED, 150, 350);
            script.add(new StoreAction.Flush());
            script.put(SYNC, 100, 300);
        }
        script.add(new StoreAction.Compact());
        return script.workload("merges in steps", FINE, 7, 256);
    }

    /** Each flush has a disjoint key range, so compactions are trivial moves. */
    private CrashWorkload moves() {
        for (int i = 0; i < 5; i++) {
            for (int n = 0; n < 4; n++) {
                Change put = Change.put(script.key(i * 5 + n), script.text(script.number(99, 500)));
                script.add(StoreAction.write(put, BUFFERED));
            }
            script.add(new StoreAction.Flush());
        }
        script.add(new StoreAction.Pass(3_000));
        script.put(SYNC, 10, 300);
        script.add(new StoreAction.Compact());
        return script.workload("tables moved down", STEEP, 8, 128);
    }

    private CrashWorkload ranges() {
        for (int i = 0; i < 5; i++) {
            script.putAll(3, BUFFERED, 100, 700);
            script.add(StoreAction.write(script.rangeDelete(""), script.either()));
            script.put(BUFFERED, 100, 700);
            if (script.onceIn(2)) {
                List<Change> mixed = new ArrayList<>(script.changes(2, 50, 300));
                mixed.add(1, script.rangeDelete(""));
                script.add(new StoreAction.Write(mixed, script.either()));
            }
            script.add(new StoreAction.Flush());
        }
        script.add(new StoreAction.Compact());
        return script.workload("ranges deleted", STEEP, 8, 128);
    }

    private CrashWorkload buckets() {
        for (int i = 0; i < 4; i++) {
            for (int n = 0; n < 3; n++) {
                Change put = script.change(script.oneOf("red", "blue", ""), 50, 600);
                script.add(StoreAction.write(put, BUFFERED));
            }
            script.add(new StoreAction.Flush());
            script.add(new StoreAction.Drop(script.oneOf("red", "blue")));
            if (i % 2 == 1) {
                script.add(new StoreAction.Compact());
            }
        }
        return script.workload("buckets dropped and merged", STEEP, 7, 128);
    }

    private CrashWorkload expiring() {
        for (int i = 0; i < 4; i++) {
            for (int n = 0; n < 4; n++) {
                String text = script.text(script.number(50, 600));
                Change put =
                        script.onceIn(3)
                                ? Change.put(script.key(), text)
                                : Change.expiring(script.key(), text, script.number(1, 3_000));
                script.add(StoreAction.write(put, script.either()));
            }
            script.add(new StoreAction.Flush());
            script.add(new StoreAction.Pass(script.number(0, 1_500)));
        }
        script.add(new StoreAction.Compact());
        return script.workload("expired in tables", STEEP, 8, 128);
    }

    private CrashWorkload snapshots() {
        for (int i = 0; i < 5; i++) {
            script.putAll(3, BUFFERED, 50, 600);
            script.add(StoreAction.write(Change.delete(script.key()), BUFFERED));
            if (i == 1 || i == 2) {
                script.add(new StoreAction.Hold());
                script.add(StoreAction.write(script.rangeDelete(""), BUFFERED));
            }
            script.add(new StoreAction.Flush());
        }
        script.add(new StoreAction.Compact());
        script.add(new StoreAction.Release());
        script.put(SYNC, 50, 600);
        script.add(new StoreAction.Compact());
        return script.workload("merged under snapshots", STEEP, 7, 128);
    }

    private CrashWorkload reopens() {
        for (int i = 0; i < 4; i++) {
            script.putAll(6, script.either(), 200, 900);
            if (i % 2 == 0) {
                script.add(new StoreAction.Flush());
            }
            script.add(new StoreAction.Reopen());
            script.put(script.either(), 50, 300);
        }
        script.add(new StoreAction.Compact());
        return script.workload("tables closed and opened", STEEP, 8, 128);
    }

    /**
     * Overwrites values in the value log, so that the rest are relocated and their segments
     * reclaimed.
     */
    private CrashWorkload largeValues() {
        for (int i = 0; i < 6; i++) {
            script.putAll(4, BUFFERED, 550, 950);
            script.add(StoreAction.write(Change.delete(script.key()), script.either()));
            if (i == 2) {
                script.add(new StoreAction.Hold());
            }
            script.add(new StoreAction.Flush());
            if (i == 4) {
                script.add(new StoreAction.Compact());
                script.add(new StoreAction.Release());
            }
        }
        script.add(new StoreAction.Pass(3_000));
        script.put(SYNC, 550, 950);
        script.add(new StoreAction.Compact());
        return script.workload("large values", STEEP, 5, 128);
    }

    /** Overwrites and deletes values, and reopens the store, while relocation is in progress. */
    private CrashWorkload largeValuesInSteps() {
        for (int i = 0; i < 3; i++) {
            script.putAll(14, BUFFERED, 520, 700);
            script.add(new StoreAction.Flush());
            script.add(new StoreAction.Pass(script.number(1, 40)));
            script.putAll(3, script.either(), 520, 700);
            script.add(StoreAction.write(script.rangeDelete(""), BUFFERED));
            if (i == 1) {
                script.add(new StoreAction.Reopen());
            }
        }
        script.add(new StoreAction.Compact());
        return script.workload("large values in steps", FINE, 4, 256);
    }

    /** Turns compression on and off, so that large values move into the tables and out again. */
    private CrashWorkload conversions() {
        putMixedValues();
        reopenWith(Compression.LZ4);
        script.add(new StoreAction.Compact());
        script.add(new StoreAction.Hold());
        putMixedValues();
        script.add(new StoreAction.Scan());
        reopenWith(Compression.NONE);
        script.add(new StoreAction.Compact());
        return script.workload("compressed and converted", STEEP, 5, 128);
    }

    /** Flushes a Zstandard table with a dictionary, and compacts it into another. */
    private CrashWorkload dictionaries() {
        reopenWith(Compression.ZSTD);
        script.putRecords();
        script.add(new StoreAction.Flush());
        script.putCompressible(2, 50, 200);
        script.add(new StoreAction.Compact());
        return script.workload(
                "dictionaries", new TreeShape(64 << 10, 20, 1, 256), 32 << 10, 3, 512);
    }

    /** Flushes small values, and large ones of which only some compress. */
    private void putMixedValues() {
        script.putCompressible(3, 550, 950);
        script.putAll(2, script.either(), 550, 950);
        script.putCompressible(3, 50, 200);
        script.add(new StoreAction.Flush());
    }

    private void reopenWith(Compression compression) {
        script.add(new StoreAction.Configure(compression));
        script.add(new StoreAction.Reopen());
    }

    /** A flushed backlog is deleted in runs, which scans skip and later puts insert into. */
    private CrashWorkload drainedQueue() {
        writeEach(0, 60, key -> Change.put(key, script.text(3)));
        script.add(new StoreAction.Compact());
        script.add(new StoreAction.Hold());
        writeEach(0, script.number(20, 30), Change::delete);
        scanAroundPut(new StoreAction.Flush());
        script.add(new StoreAction.Release());
        writeEach(script.number(0, 20), 55, Change::delete);
        scanAroundPut(new StoreAction.Compact());
        return script.workload("queue drained and refilled", STEEP, 4, 256);
    }

    /** Runs of keys expire, or are hidden by many small range deletions, over older values. */
    private CrashWorkload expiredTimers() {
        writeEach(0, 40, key -> Change.put(key, script.text(3)));
        script.add(new StoreAction.Flush());
        writeEach(0, 40, key -> Change.expiring(key, script.text(3), script.number(1, 400)));
        script.add(new StoreAction.Pass(500));
        scanAroundPut(new StoreAction.Hold());
        writeEach(10, 35, key -> Change.deleteRange("", key, key + "0"));
        scanAroundPut(new StoreAction.Flush());
        return script.workload("timers expired and set again", STEEP, 4, 256);
    }

    /** Adds one batch that changes adjacent keys. */
    private void writeEach(int from, int to, Function<String, Change> change) {
        List<Change> changes = IntStream.range(from, to).mapToObj(script::key).map(change).toList();
        script.add(new StoreAction.Write(changes, script.either()));
    }

    /** Scans, puts one of the first keys, and scans again after another action. */
    private void scanAroundPut(StoreAction action) {
        script.add(new StoreAction.Scan());
        Change put = Change.put(script.key(script.number(1, 19)), script.text(3));
        script.add(StoreAction.write(put, script.either()));
        script.add(action);
        script.add(new StoreAction.Scan());
    }
}
