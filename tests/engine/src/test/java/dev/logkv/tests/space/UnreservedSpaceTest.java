package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.DiskLocation;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests a full disk on copy-on-write file systems such as btrfs, where even a write to preallocated
 * space can fail. Writes must fail with {@code OutOfSpace}, lose nothing, and resume when space is
 * freed.
 */
@Tag("slow")
class UnreservedSpaceTest {

    private static final long SEGMENT_BYTES = 1 << 20;
    private static final int WRITERS = 24;
    private static final int WRITES = 6;

    @TempDir private Path temp;
    private final VirtualClock clock = new VirtualClock();
    private final SplittableRandom random = new SplittableRandom(1);

    /** The acknowledged writes: the value length by key. */
    private final TreeMap<Integer, Integer> model = new TreeMap<>();

    private int next;

    private final QuietLog quiet = new QuietLog();

    @AfterEach
    void logAgain() {
        quiet.close();
    }

    @ParameterizedTest
    @EnumSource
    void put_reservedSpaceIsRefused_isOutOfSpaceAndResumes(Durability durability)
            throws IOException {
        try (SmallDevice device = SmallDevice.mount(6 << 20)) {
            fillAndFree(UnreservedFileSystem.open(), device.root(), durability);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void put_onFullBtrfs_isOutOfSpaceAndResumes(Durability durability) throws IOException {
        try (SmallDevice device = SmallDevice.mountBtrfs(32 << 20)) {
            fillAndFree(new DiskFileSystem(), device.root(), durability);
        }
    }

    /** Fails each kind of call that can need space while the next segment is created. */
    @ParameterizedTest
    @EnumSource(names = {"CREATE", "EXTEND", "ALLOCATE", "FSYNC", "SYNC"})
    void put_anyCallForTheNextSegmentIsRefused_isOutOfSpaceAndResumes(FileOperation refused) {
        SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
        Options options =
                Options.builder().segmentBytes(Options.SEGMENT_BYTES_MIN).freeSpaceFloor(0).build();
        SimulatedStore store = SimulatedStore.open(fs, options, 1, clock);
        // Exclude the first segment, which already exists.
        String files = refused == FileOperation.SYNC ? "\\." : ".*[02-9]\\.log\\.tmp";
        fs.faults().failFrom(Set.of(refused), files, 1, Faults.Kind.NO_SPACE);
        int outOfSpace = 0;
        for (int i = 0; i < 200; i++) {
            try {
                store.db().put(key(i), new byte[1_000]);
            } catch (LogKVException.OutOfSpace e) {
                outOfSpace++;
            }
            store.scheduler().advance(20);
        }
        assertThat(outOfSpace).isPositive();
        fs.faults().clear();
        store.scheduler().advance(5_000);
        store.db().put(key(-1), new byte[1_000]);
        assertThat(store.db().stats().readOnlyReason()).isEmpty();
        store.db().close();
        fs.assertNothingLeaked();
    }

    /** The process is killed, and the disk fills up before the store is reopened. */
    @ParameterizedTest
    @EnumSource
    void open_onFullBtrfs_canBeRead(Durability durability) throws IOException {
        try (SmallDevice device = SmallDevice.mountBtrfs(48 << 20)) {
            Path path = device.root().resolve("store");
            Path killed = device.root().resolve("killed");
            try (LogKV store = open(new DiskFileSystem(), path, durability)) {
                for (int i = 0; i < 1_000; i++) {
                    store.put(key(i), new byte[3_000]);
                }
                copy(path, killed);
            }
            fillUp(device.root().resolve("filler"));
            try (LogKV store = open(new DiskFileSystem(), killed, durability)) {
                assertThat(store.get(key(999))).hasSize(3_000);
            }
        }
    }

    /** The group commit is larger than the free space, so it is partly written. */
    @Test
    @Tag("long")
    void put_manySyncedWritersOnFullBtrfs_isOutOfSpaceAndResumes() throws IOException {
        Options options =
                Options.builder()
                        .segmentBytes(8 << 20)
                        .freeSpaceFloor(0)
                        .durability(Durability.SYNC)
                        .build();
        for (int left = 100 << 10; left <= 600 << 10; left += 250 << 10) {
            try (SmallDevice device = SmallDevice.mountBtrfs(48 << 20)) {
                Path rest = device.root().resolve("rest");
                Path filler = device.root().resolve("filler");
                Path path = device.root().resolve("store");
                Files.write(rest, new byte[left]);
                Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
                try (LogKV store = LogKV.open(path, options)) {
                    store.put(key(-1), new byte[3_000]);
                    fillUp(filler);
                    Files.delete(rest);
                    device.sync();
                    putFromManyThreads(store, acknowledged);
                    assertThat(store.stats().readOnlyReason()).as("%s left", left).isEmpty();

                    Files.delete(filler);
                    device.sync();
                    putFromManyThreads(store, acknowledged);
                    assertThat(acknowledged).hasSize(WRITERS * WRITES);
                }
                try (LogKV store = LogKV.open(path, options)) {
                    assertThat(acknowledged)
                            .allSatisfy(key -> assertThat(store.get(key(key))).isNotNull());
                }
            }
        }
    }

    private static void putFromManyThreads(LogKV store, Set<Integer> acknowledged) {
        byte[] value = new byte[15_000];
        new SplittableRandom(1).nextBytes(value);
        List<Thread> threads = new ArrayList<>();
        for (int n = 0; n < WRITERS; n++) {
            int from = n * WRITES;
            threads.add(
                    Thread.ofPlatform()
                            .start(() -> {
                                for (int key = from; key < from + WRITES; key++) {
                                    try {
                                        store.put(key(key), value);
                                        acknowledged.add(key);
                                    } catch (LogKVException.OutOfSpace e) {
                                        // continue with the next key
                                    }
                                }
                            }));
        }
        threads.forEach(UnreservedSpaceTest::join);
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void fillAndFree(FileSystem fs, Path root, Durability durability) throws IOException {
        Path path = root.resolve("store");
        Path filler = root.resolve("filler");
        try (LogKV store = open(fs, path, durability)) {
            for (int round = 0; round < 3; round++) {
                for (int i = 0; i < 20; i++) {
                    assertThat(put(store)).as("there is space in round %d", round).isTrue();
                }
                store.sync(); // rewriting a synced page needs new space
                fillUp(filler);
                int refused = 0;
                for (int i = 0; i < 60; i++) {
                    refused += put(store) ? 0 : 1;
                }
                assertThat(refused).as("refused in round %d", round).isGreaterThan(30);
                assertThat(store.stats().readOnlyReason()).isEmpty();
                check(store);
                checkAfterKill(path, temp.resolve("killed" + round), durability);
                Files.delete(filler);
            }
            assertThat(put(store)).isTrue();
            store.sync();
        }
        try (LogKV store = open(fs, path, durability)) {
            check(store);
            assertThat(put(store)).isTrue();
        }
    }

    /** Checks a copy of the open store's files, which is what a restart after a kill would find. */
    private void checkAfterKill(Path path, Path copy, Durability durability) throws IOException {
        copy(path, copy);
        try (LogKV store = open(UnreservedFileSystem.open(), copy, durability)) {
            check(store);
        }
    }

    /** Copies a store and creates its lock file now, since there may be no space for it later. */
    private static void copy(Path path, Path copy) throws IOException {
        Files.createDirectory(copy);
        Files.createFile(copy.resolve(Directory.LOCK_FILE));
        DiskLocation.copy(path, copy);
    }

    /** Uses up all space, as another process would. */
    private static void fillUp(Path filler) throws IOException {
        try (OutputStream out = Files.newOutputStream(filler)) {
            while (true) {
                out.write(new byte[4 << 10]);
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left");
        }
    }

    /**
     * Puts one value and returns whether it fit. The value is mostly zeros, like an unwritten page.
     */
    private boolean put(LogKV store) {
        int key = next++;
        int length = random.nextInt(4, 12_000);
        try {
            store.put(key(key), value(key, length));
        } catch (LogKVException.OutOfSpace e) {
            assertThat(e).hasMessageContaining("free some disk space");
            return false;
        }
        model.put(key, length);
        return true;
    }

    private void check(LogKV store) {
        assertThat(store.stats().sequence()).isEqualTo(model.size());
        for (int key = 0; key < next; key++) {
            Integer length = model.get(key);
            byte[] expected = length == null ? null : value(key, length);
            assertThat(store.get(key(key))).as("key %d", key).isEqualTo(expected);
        }
    }

    private static byte[] key(int key) {
        return ByteBuffer.allocate(4).putInt(key).array();
    }

    private static byte[] value(int key, int length) {
        return ByteBuffer.allocate(length).putInt(key).array();
    }

    private LogKV open(FileSystem fs, Path path, Durability durability) {
        Environment environment =
                new Environment(
                        fs,
                        new SimulatedScheduler(1, clock),
                        clock,
                        new SplittableRandom(1),
                        Arena::allocate);
        Options options =
                Options.builder()
                        .segmentBytes(SEGMENT_BYTES)
                        .freeSpaceFloor(0)
                        .durability(durability)
                        .build();
        return StoreOpener.open(environment, path, options);
    }
}
