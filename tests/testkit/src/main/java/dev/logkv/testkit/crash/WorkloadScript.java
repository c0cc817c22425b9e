package dev.logkv.testkit.crash;

import static dev.logkv.Durability.BUFFERED;
import static dev.logkv.Durability.SYNC;

import dev.logkv.Durability;
import dev.logkv.Options;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.fs.FsyncReach;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/** Builds the actions of one crash workload from a seed. */
public final class WorkloadScript {

    private final long seed;
    private final int keys;
    private final SplittableRandom random;
    private final List<StoreAction> actions = new ArrayList<>();

    /**
     * @param keys the number of distinct keys
     */
    public WorkloadScript(long seed, int keys) {
        this.seed = seed;
        this.keys = keys;
        this.random = new SplittableRandom(seed);
    }

    /**
     * Returns a workload with the default tree shape. A {@code syncMillis} of 0 disables background
     * syncs.
     */
    CrashWorkload workload(
            String name, long segmentBytes, long syncMillis, int imagesMax, int nestedOneIn) {
        Options options = options(segmentBytes, syncMillis);
        TreeShape shape = TreeShape.of(options.tableBytes());
        return workload(name, options, shape, imagesMax, nestedOneIn);
    }

    /** Returns a workload with the minimum segment size. */
    CrashWorkload workload(String name, TreeShape shape, int imagesMax, int nestedOneIn) {
        return workload(name, shape, Options.SEGMENT_BYTES_MIN, imagesMax, nestedOneIn);
    }

    /** Returns a workload with the given tree shape and segment size. */
    CrashWorkload workload(
            String name, TreeShape shape, long segmentBytes, int imagesMax, int nestedOneIn) {
        return workload(name, options(segmentBytes, 0), shape, imagesMax, nestedOneIn);
    }

    private CrashWorkload workload(
            String name, Options options, TreeShape shape, int imagesMax, int nestedOneIn) {
        return new CrashWorkload(
                name,
                FsyncReach.STORED,
                seed,
                options,
                shape,
                List.copyOf(actions),
                imagesMax,
                nestedOneIn,
                2);
    }

    private static Options options(long segmentBytes, long syncMillis) {
        return Options.builder()
                .segmentBytes(segmentBytes)
                .syncInterval(Duration.ofMillis(syncMillis))
                .freeSpaceFloor(0)
                .valueSeparationBytes(Options.VALUE_SEPARATION_BYTES_MIN)
                .build();
    }

    /** Returns the actions added so far. */
    public List<StoreAction> actions() {
        return List.copyOf(actions);
    }

    public void add(StoreAction action) {
        actions.add(action);
    }

    public void put(Durability durability, int bytesMin, int bytesMax) {
        actions.add(StoreAction.write(change("", bytesMin, bytesMax), durability));
    }

    public void putAll(int count, Durability durability, int bytesMin, int bytesMax) {
        for (int i = 0; i < count; i++) {
            put(durability, bytesMin, bytesMax);
        }
    }

    /** Adds buffered puts whose values compress. */
    public void putCompressible(int count, int bytesMin, int bytesMax) {
        for (int i = 0; i < count; i++) {
            byte[] value = Compressed.repeating(Change.bytes(text(number(bytesMin, bytesMax))));
            actions.add(StoreAction.write(Change.put(key(), Change.text(value)), BUFFERED));
        }
    }

    /** Adds one buffered batch that puts a {@link Compressed#record} for each key. */
    public void putRecords() {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < keys; i++) {
            changes.add(Change.put(key(i), Compressed.record(random.nextLong())));
        }
        actions.add(new StoreAction.Write(changes, BUFFERED));
    }

    public List<Change> changes(int count, int bytesMin, int bytesMax) {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            changes.add(change("", bytesMin, bytesMax));
        }
        return changes;
    }

    public Change change(String bucket, int bytesMin, int bytesMax) {
        return Change.put(bucket, key(), text(number(bytesMin, bytesMax)));
    }

    /** Returns a range deletion of adjacent keys, occasionally with no upper bound. */
    public Change rangeDelete(String bucket) {
        int from = number(0, keys);
        int to = number(from + 1, keys + 2);
        return Change.deleteRange(bucket, key(from), to > keys ? "" : key(to));
    }

    public String key() {
        return key(number(0, keys));
    }

    String key(int index) {
        return String.format(Locale.ROOT, "key%02d", index);
    }

    String oneOf(String... names) {
        return names[number(0, names.length)];
    }

    Durability either() {
        return random.nextBoolean() ? SYNC : BUFFERED;
    }

    /** Returns true with probability {@code 1 / times}. */
    boolean onceIn(int times) {
        return random.nextInt(times) == 0;
    }

    int number(int from, int to) {
        return random.nextInt(from, to);
    }

    String text(int length) {
        StringBuilder text = new StringBuilder(length);
        while (text.length() < length) {
            text.append((char) ('a' + random.nextInt(26)));
        }
        return text.toString();
    }
}
