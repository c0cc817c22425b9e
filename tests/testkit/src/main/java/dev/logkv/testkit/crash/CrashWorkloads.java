package dev.logkv.testkit.crash;

import static dev.logkv.Durability.BUFFERED;
import static dev.logkv.Durability.SYNC;

import dev.logkv.Options;
import dev.logkv.testkit.fs.FsyncReach;
import java.util.ArrayList;
import java.util.List;

/**
 * The crash test workloads. Each is short and exercises one feature. Those for the log are defined
 * here, and those for tables in {@link TreeWorkloads}.
 */
public final class CrashWorkloads {

    private static final int KEYS = 7;

    /** Only one seed in this many has the workload with megabyte segments, which is slow. */
    private static final int SHRINKS_ONE_IN = 7;

    /** The name of the workload whose buffered records are mostly appended with write calls. */
    public static final String TRICKLE = "a trickle of puts";

    private final WorkloadScript script;

    private CrashWorkloads(long seed) {
        script = new WorkloadScript(seed, KEYS);
    }

    /**
     * Returns all workloads for a seed. Consecutive seeds alternate each workload's {@link
     * FsyncReach}.
     */
    public static List<CrashWorkload> all(long seed) {
        List<CrashWorkload> all = new ArrayList<>(ofTheLog(seed));
        all.addAll(TreeWorkloads.all(seed));
        if (seed % SHRINKS_ONE_IN == 1) {
            all.add(workloads(seed).shrinks());
        }
        for (int i = 0; i < all.size(); i++) {
            all.set(i, all.get(i).on(FsyncReach.inTurn(seed + i)));
        }
        return all;
    }

    /** Returns the named workload for a seed. */
    public static CrashWorkload named(String name, long seed) {
        return all(seed).stream()
                .filter(workload -> workload.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no workload " + name));
    }

    private static List<CrashWorkload> ofTheLog(long seed) {
        return List.of(
                workloads(seed).create(),
                workloads(seed).putsBuffered(),
                workloads(seed).putsOverPages(),
                workloads(seed).putsSync(),
                workloads(seed).mixed(),
                workloads(seed).batches(),
                workloads(seed).deletes(),
                workloads(seed).expiring(),
                workloads(seed).rolls(),
                workloads(seed).largeBatch(),
                workloads(seed).groups(),
                workloads(seed).buckets(),
                workloads(seed).reopens(),
                workloads(seed).backgroundSync(),
                workloads(seed).trickle());
    }

    private static CrashWorkloads workloads(long seed) {
        return new CrashWorkloads(seed);
    }

    private CrashWorkload create() {
        return script.workload("create a store", 16 << 10, 0, 60, 4);
    }

    private CrashWorkload putsBuffered() {
        for (int i = 0; i < 10; i++) {
            script.put(BUFFERED, 10, 700);
        }
        return script.workload("puts, buffered", 16 << 10, 0, 18, 32);
    }

    /**
     * Writes records that span two pages, either of which can be lost alone. Data left beyond the
     * recovered end of the log could reappear only after a second power loss.
     */
    private CrashWorkload putsOverPages() {
        for (int i = 0; i < 6; i++) {
            script.put(BUFFERED, 1200, 2200);
        }
        return script.workload("puts over pages", 16 << 10, 0, 18, 2);
    }

    private CrashWorkload putsSync() {
        for (int i = 0; i < 8; i++) {
            script.put(SYNC, 10, 700);
        }
        return script.workload("puts, durable", 16 << 10, 0, 18, 16);
    }

    private CrashWorkload mixed() {
        for (int i = 0; i < 16; i++) {
            script.put(script.onceIn(3) ? SYNC : BUFFERED, 0, 900);
            if (script.onceIn(6)) {
                script.add(new StoreAction.Sync());
            }
        }
        return script.workload("puts of both kinds", 16 << 10, 0, 15, 64);
    }

    private CrashWorkload batches() {
        script.add(new StoreAction.Create("red"));
        script.add(new StoreAction.Create("blue"));
        for (int i = 0; i < 8; i++) {
            List<Change> changes = new ArrayList<>();
            for (int n = 2 + script.number(0, 4); n > 0; n--) {
                changes.add(script.change(script.oneOf("red", "blue", ""), 0, 300));
            }
            script.add(new StoreAction.Write(changes, script.either()));
        }
        return script.workload("batches over buckets", 8 << 10, 0, 15, 64);
    }

    private CrashWorkload deletes() {
        for (int i = 0; i < 16; i++) {
            if (i % 2 == 0) {
                script.put(script.either(), 0, 400);
            } else {
                script.add(StoreAction.write(Change.delete(script.key()), script.either()));
            }
        }
        return script.workload("deletes", 8 << 10, 0, 15, 64);
    }

    private CrashWorkload expiring() {
        for (int i = 0; i < 10; i++) {
            long timeToLive = script.number(1, 200);
            script.add(
                    StoreAction.write(
                            Change.expiring(
                                    script.key(), script.text(script.number(0, 300)), timeToLive),
                            script.either()));
            script.add(new StoreAction.Pass(script.number(0, 100)));
        }
        return script.workload("puts that expire", 8 << 10, 0, 15, 64);
    }

    private CrashWorkload rolls() {
        for (int i = 0; i < 24; i++) {
            script.put(script.onceIn(4) ? SYNC : BUFFERED, 300, 1500);
        }
        return script.workload("rolls", Options.SEGMENT_BYTES_MIN, 0, 18, 96);
    }

    private CrashWorkload largeBatch() {
        script.put(BUFFERED, 100, 900);
        script.add(new StoreAction.Write(script.changes(8, 900, 1500), BUFFERED));
        script.put(BUFFERED, 100, 900);
        script.put(SYNC, 2000, 3000);
        script.add(new StoreAction.Write(script.changes(5, 900, 1500), SYNC));
        script.put(BUFFERED, 100, 900);
        return script.workload(
                "batches larger than a segment", Options.SEGMENT_BYTES_MIN, 0, 18, 64);
    }

    private CrashWorkload groups() {
        for (int i = 0; i < 6; i++) {
            List<List<Change>> writes = new ArrayList<>();
            for (int n = 2 + script.number(0, 4); n > 0; n--) {
                writes.add(script.changes(1 + script.number(0, 2), 100, 700));
            }
            script.add(new StoreAction.Group(writes));
            if (i % 2 == 0) {
                script.put(BUFFERED, 0, 600);
            }
        }
        return script.workload("groups of durable writers", 8 << 10, 0, 18, 64);
    }

    private CrashWorkload buckets() {
        for (int i = 0; i < 4; i++) {
            script.add(new StoreAction.Create(script.oneOf("red", "blue")));
            script.add(
                    StoreAction.write(
                            script.change(script.oneOf("red", "blue"), 0, 500), script.either()));
            script.add(new StoreAction.Drop(script.oneOf("red", "blue")));
            script.add(
                    StoreAction.write(
                            script.change(script.oneOf("red", "blue"), 0, 500), script.either()));
        }
        return script.workload("buckets created and dropped", 8 << 10, 0, 15, 64);
    }

    private CrashWorkload reopens() {
        for (int i = 0; i < 4; i++) {
            for (int n = script.number(0, 4); n >= 0; n--) {
                script.put(script.either(), 400, 1200);
            }
            script.add(new StoreAction.Reopen());
        }
        script.put(BUFFERED, 500, 1200);
        script.put(BUFFERED, 500, 1200);
        script.put(BUFFERED, 500, 1200);
        return script.workload("closed and opened", 8 << 10, 0, 18, 64);
    }

    /** Each large value outgrows the short segment, and makes the log roll to a longer one. */
    private CrashWorkload shrinks() {
        for (StoreAction shrink : List.of(new StoreAction.Compact(), new StoreAction.Reopen())) {
            script.put(BUFFERED, 256 << 10, 260 << 10);
            script.put(script.either(), 10, 700);
            script.add(shrink);
            script.put(script.either(), 10, 700);
        }
        return script.workload("oversized segments", 2 << 20, 0, 6, 96);
    }

    private CrashWorkload backgroundSync() {
        for (int i = 0; i < 10; i++) {
            script.put(script.onceIn(5) ? SYNC : BUFFERED, 0, 900);
            script.add(new StoreAction.Pass(script.number(0, 300)));
        }
        return script.workload("background syncs", 8 << 10, 100, 15, 64);
    }

    /**
     * After a segment's first sync, buffered records are appended with write calls. Some of them
     * span two pages, and the later segments are recycled, so they have stale bytes.
     */
    private CrashWorkload trickle() {
        for (int i = 0; i < 4; i++) {
            script.put(BUFFERED, 10, 700);
            script.add(new StoreAction.Sync());
            script.putAll(3, BUFFERED, 1200, 2200);
            script.add(new StoreAction.Flush());
        }
        return script.workload(TRICKLE, 8 << 10, 0, 12, 64);
    }
}
