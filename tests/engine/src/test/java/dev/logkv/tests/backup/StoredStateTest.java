package dev.logkv.tests.backup;

import static java.util.Comparator.naturalOrder;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.logkv.Backup;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.store.checkpoint.StoredState;
import dev.logkv.engine.store.checkpoint.StoredState.LogPart;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.TreeStore;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@link StoredState}, a consistent point-in-time view of a store's files that is read from
 * outside the store, with a concurrent writer, a lost log header or a failing fsync.
 */
@Tag("slow")
@Tag("portable")
class StoredStateTest {

    /** Writes allowed per state that is read. */
    private static final int WRITES = 300;

    @TempDir private Path temp;

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** Reads all records of a log part, and checks them against its declared end. */
    private static void check(LogPart part) throws IOException {
        SegmentHeader header = part.header();
        try (Arena arena = Arena.ofConfined()) {
            RecordScanner records =
                    new RecordScanner(
                            part.file().map(part.file().size(), false, arena),
                            header,
                            part.usedBytes());
            while (records.next()) {
                assertThat(records.timeMillis()).isLessThanOrEqualTo(part.lastMillis());
            }
            assertThat(records.end()).isEqualTo(part.usedBytes());
            assertThat(records.nextSequence()).isEqualTo(part.nextSequence());
        }
    }

    @Test
    void open_besideAWriter_isOneStateWithAWholeLog() throws Exception {
        Semaphore writes = new Semaphore(0); // limits the writes if the reader is slow
        Path store = temp.resolve("store");
        try (LogKV db = TreeStore.open(store)) {
            Thread writer =
                    Thread.ofPlatform()
                            .start(() -> {
                                for (int i = 0; i < 40 * WRITES; i++) {
                                    writes.acquireUninterruptibly();
                                    db.put(key(i % 1_000), new byte[i % 300]);
                                    if (i % 500 == 0) {
                                        db.sync();
                                    }
                                }
                            });
            long before = 0;
            for (int i = 0; i < 40; i++) {
                writes.release(WRITES);
                long visible = db.stats().sequence();
                try (StoredState state = StoredState.open(new DiskFileSystem(), store, 1)) {
                    assertThat(state.nextSequence()).isGreaterThan(visible).isGreaterThan(before);
                    before = state.nextSequence() - 1;
                    List<LogPart> log = state.log();
                    for (int n = 0; n < log.size(); n++) {
                        check(log.get(n));
                        assertThat(log.get(n).header().number())
                                .isEqualTo(state.version().log().number() + n);
                    }
                    for (LogPart kept : state.kept()) {
                        check(kept);
                    }
                }
            }
            writer.join();
        }
        assertThat(LogKV.verify(store).problems()).isEmpty();
    }

    private static Path newestLog(Path store) throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            return files.filter(file -> file.toString().endsWith(".log")).max(naturalOrder()).get();
        }
    }

    /** Simulates a power loss before the log's header was durable. */
    @Test
    void copies_ofAStoreWithoutALogYet_goOnWithTheRightTimes() throws IOException {
        Path store = temp.resolve("store");
        try (LogKV db = LogKV.open(store)) {
            db.put(key(1), key(1));
            db.flush();
        }
        Path log = newestLog(store);
        Files.write(log, new byte[(int) Files.size(log)]);
        Backup original = Backup.in(temp.resolve("backups"));
        original.create(store);
        original.restore(temp.resolve("restored"));
        try (LogKV reader = LogKV.openReadOnly(store)) {
            reader.checkpoint(temp.resolve("copied"));
        }
        for (String name : List.of("restored", "copied")) {
            Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
            try (LogKV db = LogKV.open(temp.resolve(name))) {
                db.put(key(1), key(2));
            }
            Backup copy = Backup.in(temp.resolve("backups of " + name));
            assertThat(copy.create(temp.resolve(name)).time())
                    .isBetween(before, before.plusSeconds(3_600));
        }
    }

    /** Simulates SquashFS, where fsync fails. */
    @Test
    void open_whereNothingCanBeForced_hasWhatTheLogKnowsToBeDurable() throws IOException {
        SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
        Options options = Options.builder().syncInterval(Duration.ZERO).build();
        LogKV db = SimulatedStore.open(fs, options, 1, new VirtualClock()).db();
        db.put(key(1), key(1));
        fs.faults().failFrom(Set.of(FileOperation.FSYNC), ".*", 1, Faults.Kind.IO_ERROR);
        assertThatIOException().isThrownBy(() -> StoredState.open(fs, SimulatedStore.PATH, 1));
        fs.faults().clear();
        db.close();
        fs.faults().failFrom(Set.of(FileOperation.FSYNC), ".*", 1, Faults.Kind.IO_ERROR);
        try (StoredState state = StoredState.open(fs, SimulatedStore.PATH, 1)) {
            assertThat(state.nextSequence()).isEqualTo(2);
        }
        assertThat(fs.faults().injected()).isGreaterThan(1);
        fs.assertNothingLeaked();
    }
}
