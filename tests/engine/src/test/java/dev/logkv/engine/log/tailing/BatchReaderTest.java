package dev.logkv.engine.log.tailing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentImage;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.log.retention.LogGap;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests log tailing with {@link BatchReader}: only durable, complete batches are returned, and
 * corruption and deleted segments are reported.
 */
class BatchReaderTest {

    private static final LogPosition BEGINNING = LogPosition.at(LogAnchor.FIRST);

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final Directory directory = fs.openDirectory(SimulatedStore.PATH);
    private final LogFiles files = LogFiles.of(directory);

    private LogKV open() {
        return SimulatedStore.open(
                        fs,
                        Options.builder()
                                .segmentBytes(4 << 10)
                                .syncInterval(Duration.ZERO)
                                .freeSpaceFloor(0)
                                .build(),
                        1,
                        new VirtualClock())
                .db();
    }

    /** Puts {@code count} small values, one per batch. */
    private static void put(LogKV db, int count, Durability durability) {
        for (int i = 0; i < count; i++) {
            db.put(new byte[] {(byte) i}, new byte[20], durability);
        }
    }

    /** Writes a log of several segments, with a hold that retains them all. */
    private void writeLog(int count, Durability durability) throws IOException {
        try (LogKV db = open()) {
            new Holds(directory).put(StoreAccess.holdOnLog(db, "all"));
            put(db, count, durability);
        }
    }

    private UUID storeId(long segment) throws IOException {
        return Objects.requireNonNull(files.header(segment)).storeId();
    }

    private BatchReader reader(LogFiles files) throws IOException {
        return BatchReader.open(files, storeId(1), BEGINNING);
    }

    private void overwrite(long segment, long offset, byte[] bytes) throws IOException {
        try (StoreFile file = directory.open(SegmentFiles.name(segment))) {
            file.write(offset, MemorySegment.ofArray(bytes));
        }
    }

    private byte[] content(long segment) throws IOException {
        try (StoreFile file = directory.open(SegmentFiles.name(segment))) {
            byte[] bytes = new byte[(int) file.size()];
            file.read(0, MemorySegment.ofArray(bytes));
            return bytes;
        }
    }

    @Test
    void next_whatIsNotDurable_isNotThereYet() throws IOException {
        try (LogKV db = open();
                BatchReader reader = reader(files)) {
            put(db, 3, Durability.BUFFERED);
            assertThat(reader.next()).isFalse();
            assertThat(reader.position()).isEqualTo(BEGINNING);
            db.sync();
            assertThat(ReadBatch.all(reader)).hasSize(3);
            put(db, 1, Durability.BUFFERED);
            assertThat(reader.next()).isFalse();
            assertThat(reader.position().nextSequence()).isEqualTo(4);
        }
    }

    /**
     * A reader may see a record's bytes in any order, so they are written forwards and backwards.
     */
    @Test
    void next_recordHalfWritten_isNotThereYet() throws IOException {
        try (LogKV db = open()) {
            put(db, 5, Durability.SYNC);
        }
        byte[] whole = content(1);
        overwrite(1, SegmentHeader.BYTES, new byte[whole.length - SegmentHeader.BYTES]);
        try (BatchReader reader = reader(files)) {
            int end = whole.length;
            while (whole[end - 1] == 0) {
                end--;
            }
            int read = 0;
            boolean isBackwards = false;
            for (int from = SegmentHeader.BYTES; from < end; ) {
                int to =
                        from
                                + MemorySegment.ofArray(whole)
                                        .get(Layouts.U32, from + RecordFormat.LENGTH);
                for (int i = 0; i < to - from; i++) {
                    int at = isBackwards ? to - 1 - i : from + i;
                    overwrite(1, at, new byte[] {whole[at]});
                    read += ReadBatch.all(reader).size();
                }
                isBackwards = !isBackwards;
                from = to;
            }
            assertThat(read).isEqualTo(5);
        }
    }

    /** The writer stalls mid-record, then resumes while the reader searches for later records. */
    @Test
    void next_recordHalfWrittenTwice_isNoDamage() throws IOException {
        Options options = Compressed.never().segmentBytes(4L * SegmentImage.PIECE_BYTES).build();
        try (LogKV db = SimulatedStore.open(fs, options, 1, new VirtualClock()).db()) {
            byte[] value = new byte[200 << 10];
            Arrays.fill(value, (byte) 1);
            for (int i = 0; i < 5; i++) {
                db.put(new byte[] {(byte) i}, value, Durability.SYNC);
            }
        }
        byte[] whole = content(2);
        int written = 300 << 10; // inside the second of four records
        overwrite(2, written, new byte[whole.length - written]);
        boolean[] goesOn = {false};
        LogFiles busy =
                new LogFiles() {
                    @Override
                    public List<Long> numbers() throws IOException {
                        return files.numbers();
                    }

                    @Override
                    public @Nullable StoreFile open(long number) throws IOException {
                        return files.open(number);
                    }

                    @Override
                    public Arena newArena() {
                        return files.newArena();
                    }

                    @Override
                    public void load(long number, MemorySegment mapping, long from, long bytes) {
                        if (goesOn[0] && from > written) {
                            try {
                                overwrite(2, 0, whole);
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        }
                    }
                };
        try (BatchReader reader = reader(busy)) {
            assertThat(ReadBatch.all(reader)).hasSize(1);
            goesOn[0] = true;
            assertThat(ReadBatch.all(reader)).hasSize(4);
        }
    }

    @Test
    void next_durableBytesDamaged_saysWhere() throws IOException {
        writeLog(100, Durability.SYNC);
        for (long segment : List.of(1L, files.numbers().getLast())) {
            byte[] before = content(segment);
            overwrite(segment, SegmentHeader.BYTES + 30, new byte[] {99});
            try (BatchReader reader = reader(files)) {
                assertThatExceptionOfType(LogKVException.Corruption.class)
                        .isThrownBy(() -> {
                            ReadBatch.all(reader);
                            ReadBatch.all(reader); // the first read assumes a partial write
                        })
                        .matches(e -> e.file().equals(SegmentFiles.name(segment)))
                        .matches(e -> e.offset() == SegmentHeader.BYTES);
            }
            overwrite(segment, 0, before);
        }
    }

    @Test
    void next_logThatIsGone_saysWhatIsLeft() throws IOException {
        try (LogKV db = open();
                BatchReader reader = reader(files)) {
            put(db, 10, Durability.SYNC);
            assertThat(reader.next()).isTrue();
            UUID store = storeId(1);
            for (int i = 0; i < 5; i++) {
                put(db, 40, Durability.SYNC);
                db.flush();
            }
            LogPosition position = reader.position();
            LogGap gap = gapOf(() -> ReadBatch.all(reader));
            assertThat(gap.wanted().nextSequence()).isGreaterThan(1);
            LogPosition first = Objects.requireNonNull(gap.first());
            assertThat(gapOf(() -> BatchReader.open(files, store, position)).first())
                    .isEqualTo(first);

            put(db, 1, Durability.SYNC);
            db.sync();
            try (BatchReader rest = BatchReader.open(files, store, first)) {
                assertThat(ReadBatch.all(rest).getLast().firstSequence())
                        .isEqualTo(db.stats().sequence());
            }
        }
    }

    private interface Reading {
        void run() throws IOException;
    }

    private static LogGap gapOf(Reading reading) {
        try {
            reading.run();
        } catch (LogGap e) {
            return e;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        throw new AssertionError("nothing is gone");
    }

    @Test
    void open_atTheEndOfASegmentThatIsGone_goesOnInTheNext() throws IOException {
        writeLog(100, Durability.SYNC);
        UUID store = storeId(1);
        SegmentHeader next = Objects.requireNonNull(files.header(2));
        LogPosition end = new LogPosition(1, next.previousBytes(), next.firstSequence());
        directory.delete(SegmentFiles.name(1));
        try (BatchReader reader = BatchReader.open(files, store, end)) {
            assertThat(reader.next()).isTrue();
            assertThat(reader.firstSequence()).isEqualTo(next.firstSequence());
        }
        LogPosition before = new LogPosition(1, SegmentHeader.BYTES, 1);
        assertThat(gapOf(() -> BatchReader.open(files, store, before)).first())
                .isEqualTo(LogPosition.at(next));
    }

    /** A backup stores segments under other names, truncated after their last record. */
    @Test
    void next_overFilesCutAfterTheirRecords_readsAll() throws IOException {
        Directory backup = fs.openDirectory(Path.of("/backup"));
        writeLog(200, Durability.BUFFERED);
        List<Long> numbers = files.numbers();
        for (long number : numbers) {
            byte[] whole = content(number);
            SegmentHeader next = files.header(number + 1);
            int end = next == null ? whole.length : (int) next.previousBytes();
            try (StoreFile copy = backup.create("log " + number)) {
                copy.write(0, MemorySegment.ofArray(Arrays.copyOf(whole, end)));
            }
        }
        LogFiles copies =
                new LogFiles() {
                    @Override
                    public List<Long> numbers() {
                        return numbers;
                    }

                    @Override
                    public @Nullable StoreFile open(long number) throws IOException {
                        return backup.openIfPresent("log " + number);
                    }

                    @Override
                    public Arena newArena() {
                        return backup.newArena();
                    }
                };
        assertThat(numbers).hasSizeGreaterThan(2);
        try (BatchReader reader = reader(copies)) {
            reader.durableTo(Long.MAX_VALUE);
            assertThat(ReadBatch.all(reader)).hasSize(200);
            assertThat(reader.position().nextSequence()).isEqualTo(201);
        }
    }
}
