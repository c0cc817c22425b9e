package dev.logkv.engine.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.build.Effort;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.tests.backup.MemoryBucket;
import dev.logkv.tests.support.Interception;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a continuous backup on its own thread, in a repository with many objects. With full effort,
 * they are a week's.
 */
@Tag("slow")
class LongRetentionTest {
    private static final int FILES = Effort.of(50, 2_400);
    private static final int CHUNKS = 250;
    private static final int BYTES = 256 << 10;
    private static final String GARBAGE = "000000000000-0-" + "0".repeat(32) + "-0.log";

    private final MemoryBucket bucket = new MemoryBucket();
    private final Semaphore listingBegan = new Semaphore(0);
    private final Semaphore listingMayEnd = new Semaphore(0);
    private final Semaphore swept = new Semaphore(0);

    private final Backup plain = Backup.in(bucket.client());

    @TempDir Path root;
    @TempDir Path store;

    @Test
    void start_backsUpBeforeItLists_andCopiesTheLogDuringTheSweep() throws Exception {
        try (LogKV db = LogKV.open(store)) {
            fill(db);
            bucket.objects.put(GARBAGE, new byte[1]);

            try (ContinuousBackup backup = Backup.in(slowToList()).start(store)) {
                listingBegan.acquire();
                assertThat(backup.status().hasBackup()).isTrue();
                db.put(new byte[2], new byte[2], Durability.SYNC);
                while (backup.status().sequence() < db.stats().sequence()) {
                    assertThat(backup.status().problem()).isEmpty();
                    LockSupport.parkNanos(10_000_000);
                }
                listingMayEnd.release();
                swept.acquire();
            }
        }

        assertThat(bucket.objects).doesNotContainKey(GARBAGE);
        try (LogKV restored = LogKV.open(plain.restore(root.resolve("restored")).store())) {
            assertThat(restored.get(new byte[2])).hasSize(2);
        }
    }

    @Test
    void missingObject_isReplaced_althoughTheStoreIsIdle() throws Exception {
        try (LogKV db = LogKV.open(store)) {
            fill(db);
        }
        assertThat(bucket.objects.keySet().removeIf(name -> name.endsWith(".table"))).isTrue();
        listingMayEnd.release(2);

        try (ContinuousBackup ignored = Backup.in(slowToList()).start(store)) {
            listingBegan.acquire(2);
        }

        try (LogKV restored = LogKV.open(plain.restore(root.resolve("restored")).store())) {
            assertThat(restored.get(new byte[1])).hasSize(1);
        }
        assertThat(bucket.objects.keySet()).anyMatch(name -> name.endsWith(".table"));
    }

    @Test
    void listing_backupsOfTheSameTable_shareItsMetadata() throws IOException {
        try (LogKV db = LogKV.open(store)) {
            db.put(new byte[1], new byte[1]);
            db.compact();
            plain.create(store);
            db.put(new byte[2], new byte[2], Durability.SYNC);
            plain.create(store);
        }

        var objects = new ObjectStore(bucket.client(), null, new ThreadScheduler("test-"));
        try (var repository = new Repository(objects)) {
            var tables =
                    repository.contents().backups().stream()
                            .map(backup -> backup.version().runs().getLast().tables().getFirst())
                            .toList();
            assertThat(tables).hasSize(2);
            assertThat(tables.getLast()).isSameAs(tables.getFirst());
        }
    }

    private void fill(LogKV db) throws IOException {
        plain.create(store);
        db.put(new byte[1], new byte[1]);
        db.compact();
        plain.create(store);
        addOldFiles();
        assertThat(plain.list().damaged()).isEmpty();
    }

    /** These have no content, and exist only in listings. */
    private static Stream<StoredFile> oldFiles() {
        return IntStream.range(1_000, 1_000 + FILES)
                .mapToObj(file ->
                        new StoredFile(
                                RepositoryFiles.logName(file, 1),
                                CHUNKS * BYTES,
                                0,
                                IntStream.range(0, CHUNKS)
                                        .mapToObj(i ->
                                                new Chunk(
                                                        i * (long) BYTES,
                                                        BYTES,
                                                        new UUID(file, i),
                                                        0))
                                        .toList()));
    }

    private void addOldFiles() throws IOException {
        try (var repository =
                new Repository(
                        new ObjectStore(bucket.client(), null, new ThreadScheduler("test-")))) {
            repository.claim(found -> found);
            StoredBackup first = repository.contents().backups().getFirst();
            repository.commit(first.withFiles(oldFiles().toList(), first.version().runs()));
        }
    }

    @SuppressWarnings("unchecked")
    private BackupStorage slowToList() {
        return Interception.of(
                BackupStorage.class,
                (ignored, method, arguments) -> {
                    if (method.getName().equals("list") && arguments[0].equals("")) {
                        listingBegan.release();
                        listingMayEnd.acquire();
                        var visitor = (ObjLongConsumer<String>) arguments[1];
                        oldFiles()
                                .forEach(file ->
                                        file.objects()
                                                .forEach(name -> visitor.accept(name, BYTES)));
                    } else if (method.getName().equals("delete")
                            && ((List<?>) arguments[0]).contains(GARBAGE)) {
                        swept.release();
                        assertThat((List<String>) arguments[0])
                                .allMatch(name -> RepositoryFiles.storeNumber(name) < 1_000);
                    }
                    synchronized (bucket) {
                        return Interception.call(bucket.client(), method, arguments);
                    }
                });
    }
}
