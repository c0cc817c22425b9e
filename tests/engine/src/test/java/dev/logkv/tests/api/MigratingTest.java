package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.Bucket;
import dev.logkv.ChangeFeed;
import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Resources;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the API calls that docs/guides/from-rocksdb.md shows, exactly as written there. */
class MigratingTest {

    private final byte[] key = {1};
    private final byte[] value = {2};
    private final String name = "users";

    @TempDir Path temp;

    @Test
    void readsAndWrites() {
        byte[] from = key;
        byte[] to = value;
        byte[] prefix = key;
        List<byte[]> keys = List.of(key, to);
        try (LogKV db = LogKV.inMemory()) {
            Bucket bucket = db.bucket(name);
            bucket.put(key, value);
            bucket.put(key, value, Durability.SYNC);
            bucket.put(key, value, Duration.ofHours(1));
            bucket.compute(key, old -> value);
            db.write(batch -> batch.put(bucket, key, value));
            bucket.load(load -> load.put(key, value));
            bucket.put(to, value);
            Range range = Range.prefix(prefix);
            assertThat(bucket.estimateCount(range)).isPositive();
            assertThat(bucket.floor(key)).isNotNull();
            Long length = bucket.read(key, segment -> segment.byteSize());
            assertThat(length).isOne();
            byte[] read = db.transact(tx -> tx.get(bucket, key));
            assertThat(read).isEqualTo(value);

            Snapshot snapshot = db.snapshot();
            bucket.deleteRange(Range.of(from, to));
            assertThat(bucket.getAll(keys)).containsExactly(null, value);
            assertThat(snapshot.get(bucket, key)).isEqualTo(value);
            snapshot.close();

            bucket.delete(key);
            bucket.add(key, 1);
            assertThat(bucket.get(key)).containsExactly(0, 0, 0, 0, 0, 0, 0, 1);
            assertThat(db.bucketNames()).containsExactly(name);
            assertThat(db.dropBucket(name)).isTrue();
        }
    }

    @Test
    void iterator() {
        try (LogKV bucket = LogKV.inMemory()) {
            byte[] lowest = {0};
            List.of(lowest, key, value).forEach(each -> bucket.put(each, value));
            List<byte[]> used = new ArrayList<>();

            try (Cursor cursor = bucket.scan(Range.all())) {
                for (boolean found = cursor.seek(key); found; found = cursor.previous()) {
                    used.add(cursor.key());
                }
            }

            assertThat(used).containsExactly(key, lowest);
        }
    }

    @Test
    void growingList() {
        try (LogKV bucket = LogKV.inMemory()) {
            for (long number = 255; number <= 256; number++) {
                byte[] value = {(byte) number};
                bucket.put(
                        ByteBuffer.allocate(key.length + 8).put(key).putLong(number).array(),
                        value);
            }

            List<byte[]> list = bucket.stream(Range.prefix(key)).map(Entry::value).toList();
            bucket.deleteRange(Range.prefix(key));

            assertThat(list).containsExactly(new byte[] {-1}, new byte[] {0});
            assertThat(bucket.first()).isNull();
        }
    }

    @Test
    void longLivedBatch() {
        try (LogKV db = LogKV.inMemory()) {
            Bucket bucket = db.bucket(name);

            try (Transaction batch = db.begin()) {
                batch.put(bucket, key, value);
                bucket.put(key, key); // causes no conflict
                batch.commit();
            }

            assertThat(bucket.get(key)).isEqualTo(value);
        }
    }

    @Test
    void administration() {
        Path path = temp.resolve("data");
        Path repository = temp.resolve("backups");
        Options options =
                Options.builder()
                        .durability(Durability.SYNC)
                        .segmentBytes(1 << 20)
                        .memoryBudget(64 << 20)
                        .resources(Resources.own(64 << 20))
                        .tableBytes(1 << 20)
                        .compression(Compression.NONE)
                        .valueSeparationBytes(4_096)
                        .eventListener(ignored -> {})
                        .build();
        try (LogKV db = LogKV.open(path, options)) {
            db.put(value, value);
            long sequence = db.stats().sequence();
            db.put(key, value);
            db.sync();
            try (ChangeFeed feed = db.changes(FeedStart.after(sequence))) {
                assertThat(feed.next())
                        .extracting(batch -> batch.sequence())
                        .isEqualTo(sequence + 1);
            }
            db.flush();
            db.compact();
            assertThat(db.latencies().commit().count()).isEqualTo(2);
            Path target = temp.resolve("checkpoint");
            db.checkpoint(target);
            Backup backup = Backup.in(repository);
            backup.create(path);
            backup.prune(30);
            target = temp.resolve("restored");
            backup.restore(target);
        }
        assertHasValue(temp.resolve("checkpoint"));
        assertHasValue(temp.resolve("restored"));
    }

    private void assertHasValue(Path path) {
        try (LogKV db = LogKV.openReadOnly(path)) {
            db.refresh();
            assertThat(db.get(key)).isEqualTo(value);
        }
    }
}
