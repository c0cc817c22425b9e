package dev.logkv.cli.admin;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Repair;
import dev.logkv.cli.Cli;
import dev.logkv.engine.base.encoding.Envelope;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that read tables, on a store whose tables are compressed. */
@Tag("slow")
@Tag("portable")
class CompressedStoreTest {

    private static final int FOOTER_BYTES = 256;
    private static final int COMPRESSION = 192;

    @TempDir Path temp;

    private Path store;
    private Path table;

    @BeforeEach
    void write() throws IOException {
        store = temp.resolve("store");
        Options options =
                Options.builder()
                        .segmentBytes(1 << 20)
                        .freeSpaceFloor(0)
                        .compression(Compression.LZ4)
                        .build();
        try (LogKV db = LogKV.open(store, options)) {
            for (int i = 0; i < 1_000; i++) {
                db.put(bytes("key" + i), bytes("the value of key " + i));
            }
            db.flush();
        }
        try (Stream<Path> files = Files.list(store)) {
            table =
                    files.filter(file -> file.toString().endsWith(".table"))
                            .findFirst()
                            .orElseThrow();
        }
    }

    @Test
    void everyCommandThatReads_readsIt() {
        assertSays("the value of key 7", "get", store, "key7");
        assertSays("the value of key 999", "scan", store);
        assertSays("tables", "stats", store);
        assertSays("the value of key 999", "export", store);
        assertSays("intact", "verify", store);
        assertSays("compressed with LZ4", "dump", table);
        Path repaired = temp.resolve("repaired");
        assertSays("1,000", "repair", store, repaired);
        assertSays("the value of key 7", "get", repaired, "key7");
        assertSays("", "compact", store);
        assertSays("the value of key 7", "get", store, "key7");
    }

    @Test
    void everyCommandThatWritesTables_compressesThemAsThoseThatAreThere() throws IOException {
        Path repaired = temp.resolve("repaired");
        Cli.run("repair", store, repaired);
        assertTablesAreCompressed(repaired);

        Cli.run("put", store, "key1", "the new value of key 1, and again: the new value of key 1");
        Cli.run("flush", store);
        assertTablesAreCompressed(store);
        Cli.run("compact", store);
        assertTablesAreCompressed(store);
    }

    private static void assertTablesAreCompressed(Path store) throws IOException {
        List<Path> tables;
        try (Stream<Path> files = Files.list(store)) {
            tables = files.filter(file -> file.toString().endsWith(".table")).toList();
        }
        assertThat(tables).isNotEmpty();
        for (Path file : tables) {
            assertSays("compressed with LZ4", "dump", file);
        }
    }

    private static void assertSays(String expected, Object... arguments) {
        Cli.Result result = Cli.run(arguments);
        assertThat(result.exitCode()).as("%s: %s", List.of(arguments), result.err()).isZero();
        assertThat(result.out()).contains(expected);
    }

    /** The last block of the table lies far before the last kilobyte. */
    @Test
    void anyBitFlippedBehindTheData_repairLosesNothing() throws IOException {
        byte[] content = Files.readAllBytes(table);
        SplittableRandom random = new SplittableRandom(4);
        for (int i = 0; i < 10; i++) {
            byte[] damaged = content.clone();
            damaged[content.length - 1 - random.nextInt(i < 5 ? FOOTER_BYTES : 1_000)] ^= 4;
            Files.write(table, damaged);
            Path repaired = temp.resolve("repaired" + i);

            Repair repair = LogKV.repair(store, repaired);

            assertThat(repair.isComplete()).as("%s", repair).isTrue();
            assertThat(repair.operations()).isEqualTo(1_000);
        }
    }

    @Test
    void compressorMissing_isNamed_andNoDefect() throws IOException {
        byte[] content = Files.readAllBytes(table);
        MemorySegment footer =
                MemorySegment.ofArray(content).asSlice(content.length - FOOTER_BYTES, FOOTER_BYTES);
        content[content.length - FOOTER_BYTES + COMPRESSION] = 70;
        Envelope.seal(footer, FOOTER_BYTES);
        Files.write(table, content);

        for (Object[] command :
                new Object[][] {
                    {"get", store, "key7"},
                    {"verify", store},
                    {"repair", store, temp.resolve("repaired")},
                    {"dump", table}
                }) {
            Cli.Result result = Cli.run(command);
            assertThat(result.exitCode()).as("%s: %s", command[0], result.err()).isEqualTo(4);
            assertThat(result.err())
                    .contains(table.getFileName() + " is compressed with algorithm 70")
                    .contains("which this release does not know");
        }
    }
}
