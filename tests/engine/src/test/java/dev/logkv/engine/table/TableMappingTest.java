package dev.logkv.engine.table;

import static dev.logkv.build.Needs.Capability.REPLACING_OPEN_FILES;
import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKVException.Corruption;
import dev.logkv.build.Needs;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.table.format.LocatorLines;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.write.TableWriter;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests memory-mapped tables on a real disk whose file is truncated or corrupted, also while the
 * table is open.
 */
class TableMappingTest {

    private static final int KEYS = 2_000;
    private static final String NAME = TableFiles.name(1);

    @TempDir private Path path;

    private final List<Entry> entries = new ArrayList<>();

    @BeforeEach
    void write() throws IOException {
        for (int i = 0; i < KEYS; i++) {
            byte[] key = bytes(String.format(Locale.ROOT, "xrp-eth/%06d", i));
            entries.add(Entry.put(1, key, 1, new byte[40]));
        }
        try (Directory directory = new DiskFileSystem().openDirectory(path);
                TableWriter writer =
                        TableWriter.create(directory, 1, TableFixture.settings(4096, null))) {
            for (Entry entry : entries) {
                try (Arena memory = Arena.ofConfined()) {
                    writer.add(entry.operation(memory), entry.sequence());
                }
            }
            writer.finish();
        }
    }

    @Test
    @Needs(REPLACING_OPEN_FILES)
    void fileCutUnderATable_isAFaultAndNotTheEndOfTheProcess() throws IOException {
        try (Arena arena = Arena.ofShared()) {
            Table touched = open(arena);
            BucketKey place = entries.getFirst().place();
            assertThat(TableFixture.find(touched, place, 1)).contains(entries.getFirst());
            Table untouched = open(arena);
            truncate();
            assertThatThrownBy(() -> TableFixture.find(touched, place, 1))
                    .isInstanceOf(InternalError.class);
            assertThatThrownBy(() -> touched.cursor(null, null, true).next())
                    .isInstanceOf(InternalError.class);
            assertThatThrownBy(() -> TableFixture.find(untouched, place, 1))
                    .isInstanceOf(InternalError.class);
            assertThatThrownBy(untouched::verify).isInstanceOf(InternalError.class);
        }
    }

    @Test
    void locatorLine_damaged_isCorruptionForItsKeysOnly() throws IOException {
        try (Arena arena = Arena.ofShared()) {
            long line = open(arena).footer().locatorOffset() + 3 * LocatorLines.LINE_BYTES;
            flip(line + 20);
            Table table = open(arena);

            assertThat(errors(table)).hasSizeBetween(1, 40).allMatch(e -> e.offset() == line);
            assertThat(TableFixture.all(table.cursor(null, null, false))).isEqualTo(entries);
            assertThatThrownBy(table::verify).isInstanceOf(Corruption.class);
        }
    }

    @Test
    void piece_damagedAfterItsFirstRead_isCorruptionForItsKeysOnly() throws IOException {
        try (Arena arena = Arena.ofShared()) {
            Table table = open(arena);
            assertThat(errors(table)).isEmpty();
            long piece = table.reader().offset(5);

            flip(piece + 30);

            assertThat(errors(table)).hasSizeBetween(1, 15).allMatch(e -> e.offset() == piece);
        }
    }

    /** Gets every key, and returns the failures. */
    private List<Corruption> errors(Table table) {
        List<Corruption> errors = new ArrayList<>();
        for (Entry entry : entries) {
            try {
                assertThat(TableFixture.find(table, entry.place(), 1)).contains(entry);
            } catch (Corruption e) {
                errors.add(e);
            }
        }
        return errors;
    }

    private Table open(Arena arena) throws IOException {
        try (Directory directory = new DiskFileSystem().openDirectory(path)) {
            return Table.open(directory, 1, TableFixture.STORE_ID, arena, null);
        }
    }

    private void truncate() throws IOException {
        try (FileChannel file = FileChannel.open(path.resolve(NAME), StandardOpenOption.WRITE)) {
            file.truncate(0);
        }
    }

    private void flip(long at) throws IOException {
        try (FileChannel file =
                        FileChannel.open(
                                path.resolve(NAME),
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE);
                Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = file.map(FileChannel.MapMode.READ_WRITE, 0, file.size(), arena);
            bytes.set(Layouts.U8, at, (byte) ~bytes.get(Layouts.U8, at));
        }
    }
}
