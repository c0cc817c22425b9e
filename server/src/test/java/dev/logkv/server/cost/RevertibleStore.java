package dev.logkv.server.cost;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Write;
import dev.logkv.server.storage.StoreCommitter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A store in memory, and a server's committer for it. The commits since a {@link #mark} can be
 * reverted, which is much faster than filling a new store. It never stalls a writer.
 */
final class RevertibleStore implements Committer, AutoCloseable {
    /** The live entries of a store, and the size of their keys and values. */
    record Stored(long entries, long bytes) {}

    /** The marker of docs/format/server.md, with a fixed hash seed instead of a random one. */
    private static final byte[] LAYOUT = Text.bytes("LKVREDIS\0\0\0\1" + "0123456789abcdef");

    /** See docs/format/log.md. */
    private static final int SEGMENT_HEADER_BYTES = 96;

    /** It has no background fsync, which would append a record at an arbitrary time. */
    private final LogKV store =
            LogKV.inMemory(Options.builder().syncInterval(Duration.ZERO).build());

    private final Committer real = new StoreCommitter(store, Durability.BUFFERED);
    private final List<Effects.Changes> committed = new ArrayList<>();
    private Snapshot marked;

    RevertibleStore() {
        // Otherwise the first command that writes to a bucket would pay for its creation.
        List.of(Layout.KEYS, "redis.elements", Layout.SCORES, "redis.expiry")
                .forEach(store::bucket);
        store.bucket(Layout.STATE).put(Text.bytes("layout"), LAYOUT);
        marked = store.snapshot();
    }

    LogKV store() {
        return store;
    }

    /**
     * Returns the size of the log's records, plus a constant. The headers of segments are left out,
     * because the point at which the log rolls depends on timing.
     */
    long appendedBytes() {
        Stats stats = store.stats();
        long segments = Long.parseLong(stats.segments().getLast().file().replace(".log", ""));
        return stats.tree().appendedBytes() - segments * SEGMENT_HEADER_BYTES;
    }

    Stored stored() {
        long entries = 0;
        long bytes = 0;
        for (String name : store.bucketNames()) {
            try (Cursor cursor = store.bucket(name).scan(Range.all())) {
                for (; cursor.next(); entries++) {
                    bytes += cursor.key().length + cursor.value().length;
                }
            }
        }
        return new Stored(entries, bytes);
    }

    void mark() {
        marked.close();
        marked = store.snapshot();
        committed.clear();
    }

    /** Restores the data of the last {@link #mark}. No server may be running. */
    void revert() {
        for (Effects.Changes changes : committed) {
            Bucket bucket = store.bucket(changes.bucket());
            store.write(batch -> revert(changes, bucket, batch));
        }
        committed.clear();
    }

    @Override
    public long bytesMax() {
        return real.bytesMax();
    }

    @Override
    public boolean hasRoomFor(long bytes) {
        return true;
    }

    @Override
    public CompletableFuture<@Nullable Void> commit(Effects effects) {
        committed.addAll(effects.buckets());
        return real.commit(effects);
    }

    @Override
    public void close() {
        marked.close();
        store.close();
    }

    private void revert(Effects.Changes changes, Bucket bucket, Batch batch) {
        for (Range range : changes.deletedRanges()) {
            try (Cursor cursor = marked.scan(bucket, range)) {
                while (cursor.next()) {
                    batch.put(bucket, cursor.key(), cursor.value());
                }
            }
        }
        for (Write write : changes.writes()) {
            byte[] value = marked.get(bucket, write.key());
            if (value == null) {
                batch.delete(bucket, write.key());
            } else {
                batch.put(bucket, write.key(), value);
            }
        }
    }
}
