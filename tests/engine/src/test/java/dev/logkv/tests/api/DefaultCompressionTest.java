package dev.logkv.tests.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.build.GoldenArchive;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which tables a store writes without options. */
@Tag("slow")
@Tag("portable")
class DefaultCompressionTest {
    private static final int RECORDS = 3_000;
    private static final int VERSION_OFFSET = 10;

    @TempDir Path store;

    @ParameterizedTest
    @EnumSource(Compression.class)
    void store_reopenedWithoutOptions_keepsItsChoice(Compression choice) {
        try (LogKV db = LogKV.open(store, Options.builder().compression(choice).build())) {
            fill(db, RECORDS);
        }
        try (LogKV db = LogKV.open(store)) {
            fill(db, RECORDS);

            assertThat(db.stats().tree().compressionRatio() > 2)
                    .isEqualTo(choice != Compression.NONE);
        }
        assertThat(LogKV.compressionOf(store))
                .isEqualTo(choice == Compression.AUTO ? Compression.LZ4 : choice);
    }

    @Test
    void oldTables_areRewrittenInTheBackground_afterTheStart() throws IOException {
        GoldenArchive.unpack("tables-v2.zip", store);
        assertThat(versions()).containsOnly(2);

        Options options = Options.builder().build();
        SimulatedStore reopened =
                SimulatedStore.open(
                        new DiskFileSystem(),
                        store,
                        options,
                        TreeShape.of(options.tableBytes()),
                        1,
                        new VirtualClock(),
                        Arena::allocate);
        try (LogKV db = reopened.db()) {
            reopened.scheduler().advance(9_000);
            assertThat(versions()).containsOnly(2);

            reopened.scheduler().advance(9_000);

            assertThat(versions()).containsOnly(5);
            assertThat(db.get(key(7))).isEqualTo(value(7));
        }
        assertThat(LogKV.verify(store).problems()).isEmpty();
    }

    @Test
    void erasedValue_isInNoDictionary() throws IOException {
        byte[] secret = "card 4929-1077-3355-8862".getBytes(UTF_8);
        try (LogKV db = LogKV.open(store)) {
            db.put(key(-1), secret); // among the first entries of a table, which are sampled
            fill(db, RECORDS);
            assertThat(hasText("4929-1077")).isTrue();

            db.delete(key(-1));
            db.compact();
        }

        assertThat(hasText("4929-1077")).isFalse();
    }

    @Test
    void anyByte_flippedWhileTheStoreIsOpen_givesNoWrongValue() throws IOException {
        int count = 30;
        try (LogKV db = LogKV.open(store)) {
            fill(db, count);
        }
        int errors = 0;
        try (LogKV db = LogKV.openReadOnly(store);
                var table = new RandomAccessFile(tables().getFirst().toFile(), "rw")) {
            for (long at = 0; at < table.length(); at++) {
                flip(table, at);
                errors += readAll(db, count);
                flip(table, at);
            }
        }
        assertThat(errors).isPositive();
    }

    /** Returns the number of reads that fail. */
    private static int readAll(LogKV db, int count) {
        int errors = 0;
        for (int i = 0; i < count; i++) {
            try {
                assertThat(db.get(key(i))).isEqualTo(value(i));
            } catch (LogKVException.Corruption expected) {
                errors++;
            }
        }
        int seen = 0;
        try (Cursor cursor = db.scan(Range.all())) {
            while (cursor.next()) {
                assertThat(cursor.value()).isEqualTo(value(seen++));
            }
            assertThat(seen).isEqualTo(count);
        } catch (LogKVException.Corruption expected) {
            errors++;
        }
        return errors;
    }

    private static void flip(RandomAccessFile file, long at) throws IOException {
        file.seek(at);
        int before = file.read();
        file.seek(at);
        file.write(before ^ 1 << at % 8);
    }

    private boolean hasText(String text) throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            for (Path file :
                    files.filter(Files::isRegularFile)
                            .filter(path -> !path.endsWith("LOCK"))
                            .toList()) {
                if (new String(Files.readAllBytes(file), UTF_8).contains(text)) {
                    return true;
                }
            }
        }
        return false;
    }

    private List<Path> tables() throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            return files.filter(file -> file.toString().endsWith(".table")).toList();
        }
    }

    private List<Integer> versions() throws IOException {
        var versions = new ArrayList<Integer>();
        for (Path table : tables()) {
            versions.add((int) Files.readAllBytes(table)[VERSION_OFFSET]);
        }
        return versions;
    }

    private static void fill(LogKV db, int count) {
        for (int i = 0; i < count; i++) {
            db.put(key(i), value(i));
        }
        db.compact();
    }

    private static byte[] key(int number) {
        return ("order/" + (100_000 + number)).getBytes(UTF_8);
    }

    private static byte[] value(int number) {
        return Compressed.record(number).getBytes(UTF_8);
    }
}
