package dev.logkv.tests.support;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.tree.compaction.TreeShape;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Opens stores on the real disk with tiny segments and tables, so that a short test causes many
 * flushes and compactions.
 */
public final class TreeStore {

    private static final long SEGMENT_BYTES = 32 << 10;
    private static final long MEMORY_BYTES = 4 << 20;

    /** Two runs trigger a compaction. */
    public static final TreeShape SHAPE = new TreeShape(32 << 10, 2, 2, 1 << 10);

    private TreeStore() {}

    /**
     * Opens a store.
     *
     * @param events receives the store's events
     */
    public static LogKV open(Path directory, Queue<Event> events) {
        return open(directory, events, InstantSource.system());
    }

    /** Opens a store with the given wall clock. */
    public static LogKV open(Path directory, Queue<Event> events, InstantSource clock) {
        Environment environment =
                new Environment(
                        new DiskFileSystem(),
                        new ThreadScheduler("logkv-tree-"),
                        clock,
                        new SplittableRandom(1),
                        Arena::allocate);
        Options options =
                Options.builder()
                        .segmentBytes(SEGMENT_BYTES)
                        .memoryBudget(MEMORY_BYTES)
                        .tableBytes(SHAPE.tableBytes())
                        .eventListener(events::add)
                        .build();
        return StoreOpener.open(environment, directory, options, SHAPE);
    }

    public static LogKV open(Path directory) {
        return open(directory, new ConcurrentLinkedQueue<>());
    }

    /** Returns a map from the integer keys of a bucket to the hashes of their values. */
    public static Map<Integer, Integer> content(Bucket bucket) {
        Map<Integer, Integer> content = new TreeMap<>();
        try (Cursor cursor = bucket.scan(Range.all())) {
            while (cursor.next()) {
                content.put(
                        ByteBuffer.wrap(cursor.key()).getInt(), Arrays.hashCode(cursor.value()));
            }
        }
        return content;
    }
}
