package dev.logkv.engine.log.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the files that store holds, which pin log segments for a consumer: the golden format, name
 * escaping, corruption and failed updates.
 */
class HoldsTest {

    private static final String GOLDEN = "/golden/hold-v1.hold";

    /** The content of the golden file, which never changes after a release. */
    private static final Hold HOLD =
            new Hold(
                    "Nightly backup",
                    new UUID(0x0123456789abcdefL, 0xfedcba9876543210L),
                    new UUID(3, 4),
                    new LogPosition(7, 4_096, 123_456),
                    1 << 20,
                    60_000,
                    1_700_000_000_000L,
                    1_700_000_001_000L);

    private static final String FILE = "%4eightly%20backup.hold";

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final Directory directory = fs.openDirectory(SimulatedStore.PATH);
    private final Holds holds = new Holds(directory);

    @AfterEach
    void close() throws IOException {
        directory.close();
        fs.assertNothingLeaked();
    }

    private static byte[] golden() throws IOException {
        try (InputStream in = Objects.requireNonNull(HoldsTest.class.getResourceAsStream(GOLDEN))) {
            return in.readAllBytes();
        }
    }

    private void write(byte[] content) throws IOException {
        directory.deleteIfPresent(FILE);
        try (StoreFile file = directory.create(FILE)) {
            file.write(0, MemorySegment.ofArray(content));
        }
    }

    @Test
    void put_goldenHold_givesTheSameBytes() throws IOException {
        holds.put(HOLD);
        byte[] content = new byte[HoldFormat.BYTES];
        try (StoreFile file = directory.open(FILE)) {
            assertThat(file.size()).isEqualTo(HoldFormat.BYTES);
            file.read(0, MemorySegment.ofArray(content));
        }
        assertThat(content).isEqualTo(golden());
    }

    @Test
    void read_goldenFile_isWhatWasWritten() throws IOException {
        write(golden());
        assertThat(holds.names()).containsExactly("Nightly backup");
        assertThat(holds.read("Nightly backup")).isEqualTo(HOLD);
    }

    @Test
    void dump_goldenFile_saysItInWords() throws IOException {
        write(golden());
        StringBuilder out = new StringBuilder();
        try (StoreFile file = directory.open(FILE)) {
            HoldDump.dump(file, out);
        }
        assertThat(out)
                .contains("%4eightly%20backup.hold: hold on the log, format version 1\n")
                .contains("name            Nightly backup\n")
                .contains("sequence 123,456, at offset 4,096 of 000000000007.log\n")
                .contains("1,048,576 bytes at most, each file for PT1M at most\n");
    }

    @Test
    void read_anyByteFlippedOrMissing_isRefused() throws IOException {
        for (int i = 0; i < HoldFormat.BYTES; i++) {
            byte[] flipped = golden();
            flipped[i] ^= 4;
            write(flipped);
            assertThatExceptionOfType(LogKVException.Corruption.class)
                    .isThrownBy(() -> holds.read("Nightly backup"))
                    .matches(e -> e.file().equals(FILE));
            write(Arrays.copyOf(golden(), i));
            assertThatExceptionOfType(LogKVException.Corruption.class)
                    .isThrownBy(() -> holds.read("Nightly backup"));
        }
    }

    @Test
    void read_limitBelowZero_isRefused() throws IOException {
        for (long limit : new long[] {80, 88}) {
            MemorySegment bytes = MemorySegment.ofArray(golden());
            bytes.set(Layouts.U64, limit, -1);
            Envelope.seal(bytes, HoldFormat.BYTES);
            write((byte[]) bytes.heapBase().orElseThrow());
            assertThatExceptionOfType(LogKVException.Corruption.class)
                    .isThrownBy(() -> holds.read("Nightly backup"));
        }
    }

    @Test
    void read_newerVersion_saysSo() throws IOException {
        MemorySegment bytes = MemorySegment.ofArray(golden());
        bytes.set(Layouts.U16, 10, (short) 2);
        Envelope.seal(bytes, HoldFormat.BYTES);
        write((byte[]) bytes.heapBase().orElseThrow());
        assertThatExceptionOfType(LogKVException.UnsupportedFormat.class)
                .isThrownBy(() -> holds.read("Nightly backup"));
    }

    @Test
    void put_anyName_isFoundUnderIt() throws IOException {
        List<String> names =
                List.of(
                        "a",
                        "A",
                        "aux",
                        "con",
                        "com1",
                        ".",
                        "../x",
                        "a/b\\c:d*?",
                        "ä €",
                        "x%20",
                        " ");
        for (String name : names) {
            holds.put(Hold.create(name, HOLD.storeId(), Hold.NO_BRANCH, HOLD.from(), 5));
        }
        assertThat(holds.names()).containsExactlyInAnyOrderElementsOf(names);
        assertThat(directory.list()).allMatch(file -> file.matches("[a-z0-9_%-]+\\.hold"));
        assertThat(directory.list()).doesNotContain("aux.hold", "con.hold", "com1.hold");
        for (String name : names) {
            assertThat(Objects.requireNonNull(holds.read(name)).name()).isEqualTo(name);
            holds.drop(name);
            assertThat(holds.read(name)).isNull();
        }
        assertThat(directory.list()).isEmpty();
    }

    @Test
    void name_thatNoFileCanHave_isRefused() {
        for (String name : List.of("", "x".repeat(65), "\ud800")) {
            assertThatIllegalArgumentException().isThrownBy(() -> holds.read(name));
        }
    }

    @Test
    void put_thatFails_leavesTheHoldAsItWas() throws IOException {
        holds.put(HOLD);
        for (FileOperation operation :
                List.of(FileOperation.WRITE, FileOperation.FSYNC, FileOperation.RENAME)) {
            fs.faults().failOnce(Set.of(operation), ".*", 1, Faults.Kind.IO_ERROR);
            assertThatExceptionOfType(IOException.class)
                    .isThrownBy(() -> holds.put(HOLD.movedTo(new LogPosition(9, 96, 9), 9)));
            assertThat(holds.read(HOLD.name())).isEqualTo(HOLD);
            assertThat(directory.list()).containsExactly(FILE);
        }
    }
}
